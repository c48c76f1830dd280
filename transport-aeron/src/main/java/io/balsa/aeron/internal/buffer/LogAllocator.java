package io.balsa.aeron.internal.buffer;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.aeron.logbuffer.LogBufferDescriptor;

/**
 * Allocates the pages of a sparse log, a long one beside the loop. Aeron would touch them on the loop, which for the
 * longest log can outlast an election timeout. The terms are overwritten, so the log must stay unused meanwhile.
 */
public final class LogAllocator {
    /** No profile begins with longer terms. */
    private static final int LONGEST_ON_LOOP = ProfileSizes.BULK.maxAppendTerm();

    private final BufferDirectory directory;
    private final Executor offLoop;

    public LogAllocator(BufferDirectory directory, Executor offLoop) {
        this.directory = directory;
        this.offLoop = offLoop;
    }

    /** Returns whether images are made sparse, as they are wherever a sender may lengthen its terms. */
    public boolean hasSparseImages() {
        return !directory.plan().loopback();
    }

    /** Completes with whether the image has all its pages. */
    public CompletableFuture<Boolean> image(long registrationId, int term) {
        return hasSparseImages() ? allocate("images", registrationId, term) : CompletableFuture.completedFuture(true);
    }

    /** Completes with whether the publication has all its pages. */
    public CompletableFuture<Boolean> publication(long registrationId, int term) {
        return allocate("publications", registrationId, term);
    }

    private CompletableFuture<Boolean> allocate(String folder, long registrationId, int term) {
        final Path log = directory.ofDriver().resolve(folder).resolve(registrationId + ".logbuffer");
        return CompletableFuture.supplyAsync(() -> fill(log, term), term > LONGEST_ON_LOOP ? offLoop : Runnable::run);
    }

    private static boolean fill(Path log, int term) {
        final byte[] zeros = new byte[LogBufferDescriptor.TERM_MIN_LENGTH];
        try (OutputStream out = Files.newOutputStream(log, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            for (int i = 0; i < term / zeros.length * LogBufferDescriptor.PARTITION_COUNT; i++) {
                out.write(zeros);
            }
            return true;
        } catch (IOException e) {
            return false; // the log is closed already, or the room is gone that Aeron saw; its next check says so
        }
    }
}
