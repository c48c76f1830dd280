package io.balsa.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.balsa.mmap.shared.OwnerOnly;
import io.balsa.raft.spi.RaftException;

/**
 * Lists the files that a restore is about to move out of its unfinished directory, so that the next restore can delete
 * them after a crash. A file is identified by its name, length and modification time, so one that a node has written
 * never matches. The journal is locked while its restore runs.
 */
final class RestoreJournal implements AutoCloseable {
    static final String NAME = ".journal";
    /**
     * The journals that this process has locked. It must not open one of them again, since closing any descriptor of a
     * file drops the process's lock.
     */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Path file;
    private final FileChannel channel;

    private RestoreJournal(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /**
     * Opens or creates the journal in the directory {@code unfinished}, and locks it until {@code close}. Throws
     * {@link RaftException} at once if this or another process holds the lock.
     */
    static RestoreJournal lock(Path unfinished) throws IOException {
        final Path file = unfinished.toRealPath().resolve(NAME);
        if (HELD.add(file)) {
            FileChannel channel = null;
            boolean isLocked = false;
            try {
                channel = OwnerOnly.open(file, CREATE, READ, WRITE, NOFOLLOW_LINKS);
                isLocked = channel.tryLock() != null;
                if (isLocked) {
                    return new RestoreJournal(file, channel);
                }
            } finally {
                if (!isLocked) {
                    HELD.remove(file);
                    if (channel != null) {
                        channel.close();
                    }
                }
            }
        }
        throw new RaftException("directory " + unfinished.getParent() + " is in use by another restore; wait for it");
    }

    /** Forces the file {@code tree}, or the folder and all that is in it, and durably appends a line for each. */
    void add(Path tree) throws IOException {
        for (final Path entry : entriesOf(tree)) {
            try (FileChannel written = FileChannel.open(entry, READ)) {
                written.force(true); // its time must outlast a power cut
            }
            Channels.newOutputStream(channel).write((lineOf(entry) + "\n").getBytes(UTF_8));
        }
        channel.force(true);
    }

    /**
     * Returns whether the journal has a matching line for {@code tree} and, if that is a folder, for all that is in it
     * now. Files that were deleted from the folder since {@code add} do not matter.
     */
    boolean lists(Path tree) throws IOException {
        final List<String> lines =
            new String(Channels.newInputStream(channel.position(0)).readAllBytes(), UTF_8).lines().toList();
        if (!lines.contains(lineOf(tree))) {
            return false; // the folders of others may be large or unreadable
        }
        for (final Path entry : entriesOf(tree)) {
            if (!lines.contains(lineOf(entry))) {
                return false;
            }
        }
        return true;
    }

    private static List<Path> entriesOf(Path tree) throws IOException {
        try (Stream<Path> entries = Files.walk(tree)) {
            return entries.toList();
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Leaves out the parent's path, so that the line still matches after a move. */
    private static String lineOf(Path entry) throws IOException {
        final BasicFileAttributes found = Files.readAttributes(entry, BasicFileAttributes.class, NOFOLLOW_LINKS);
        return entry.getFileName()
            + (found.isRegularFile() ? " " + found.size() + " " + found.lastModifiedTime().toMillis() : "/");
    }

    /** Releases the lock, and leaves the journal's file in place. */
    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } finally {
            HELD.remove(file);
        }
    }
}
