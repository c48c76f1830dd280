package io.balsa.aeron.internal.buffer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.buffer.LogFactory;
import io.aeron.driver.buffer.RawLog;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.shared.Trees;

/**
 * Makes a driver's logs from files whose pages are reserved. Aeron's own factory knows one folder, and gets its pages
 * by touching the mapping.
 *
 * <p>A long sparse log gets its pages beside the loop, since that can outlast an election timeout. Its terms are
 * overwritten, so the log must stay unused meanwhile.
 */
public final class LogAllocator implements LogFactory {
    /** No profile begins with longer terms. */
    private static final int MAX_ON_LOOP = ProfileSizes.BULK.maxAppendTerm();

    private final LogFiles files;
    private final boolean hasSparseImages;
    private final Executor offLoop;
    private MediaDriver.Context driver;

    public LogAllocator(LogFiles files, BufferPlan plan, Executor offLoop) {
        this.files = files;
        this.offLoop = offLoop;
        hasSparseImages = !plan.loopback();
    }

    /** Becomes the factory of a driver. Aeron publishes the interface, but keeps the setter to its package. */
    public void installIn(MediaDriver.Context context) {
        driver = context.termBufferSparseFile(hasSparseImages);
        try {
            final Method setter = MediaDriver.Context.class.getDeclaredMethod("logFactory", LogFactory.class);
            setter.setAccessible(true);
            setter.invoke(context, this);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this release of Aeron takes no LogFactory", e);
        }
    }

    @Override
    public RawLog newImage(long registrationId, int term, boolean isSparse) {
        // A link that listens on loopback gets answers from other hosts too, and their senders lengthen the terms.
        return map(name(BufferDirectory.IMAGES, registrationId), term, isSparse || term > MAX_ON_LOOP);
    }

    @Override
    public RawLog newPublication(long registrationId, int term, boolean isSparse) {
        return map(name(BufferDirectory.PUBLICATIONS, registrationId), term, isSparse);
    }

    /** Completes with whether the image has all its pages. */
    public CompletableFuture<Boolean> image(long registrationId, int term) {
        return complete(name(BufferDirectory.IMAGES, registrationId), term, true);
    }

    /** Completes with whether the sparse publication has all its pages. */
    public CompletableFuture<Boolean> publication(long registrationId, int term) {
        return complete(name(BufferDirectory.PUBLICATIONS, registrationId), term, true);
    }

    @Override
    public void close() {
        // the driver frees each log
    }

    private RawLog map(Path name, int term, boolean isSparse) {
        if (BufferPlan.log(term) > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("terms of " + term + " bytes are too long for one mapping");
        }
        final Path file = files.create(name, term, isReservedAtOnce(term, isSparse));
        try {
            final MappedLog log =
                new MappedLog(file, term, driver.systemCounters().get(SystemCounterDescriptor.BYTES_CURRENTLY_MAPPED));
            if (!isSparse) {
                log.touchPages();
            }
            return log;
        } catch (IOException e) {
            Trees.deleteQuietly(file);
            throw new UncheckedIOException(e);
        }
    }

    private CompletableFuture<Boolean> complete(Path name, int term, boolean isSparse) {
        if (isReservedAtOnce(term, isSparse)) {
            return CompletableFuture.completedFuture(true);
        }
        final Path file = files.find(name);
        final CompletableFuture<Boolean> filled = new CompletableFuture<>();
        offLoop.execute(
            ThreadGuard.resuming(() -> filled.complete(files.fill(file, term)), filled::completeExceptionally));
        return filled;
    }

    private static boolean isReservedAtOnce(int term, boolean isSparse) {
        return !isSparse || term <= MAX_ON_LOOP;
    }

    private static Path name(String folder, long registrationId) {
        return Path.of(folder, registrationId + ".logbuffer");
    }
}
