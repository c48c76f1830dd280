package io.balsa.mmap.internal.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.balsa.mmap.shared.Mounts;
import io.balsa.mmap.shared.OwnerOnly;
import io.balsa.raft.shared.Trees;

/**
 * Performs the log's file operations, so that tests can make them fail. Chronicle Queue's own operations bypass it:
 * mapping a segment that was allocated here, naming it, and storing into it.
 */
public interface Disk {
    /** The copy-on-write file systems, which never overwrite a file's blocks in place. */
    Set<String> COPYING = Set.of("btrfs", "zfs", "bcachefs", "f2fs", "nilfs2", "apfs");

    void force(FileChannel channel, boolean metaData) throws IOException;

    /** Maps the first {@code bytes} bytes of a file for reading and writing. */
    default MappedByteBuffer map(FileChannel channel, long bytes) throws IOException {
        return channel.map(FileChannel.MapMode.READ_WRITE, 0, bytes);
    }

    /**
     * Makes the pages that cover the offsets {@code from} to {@code to} durable, however they were written. The
     * guarantee is that of {@link #force} without metadata.
     */
    default void forcePart(FileChannel channel, MappedByteBuffer mapped, int from, int to) throws IOException {
        try {
            mapped.force(from, to - from);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /**
     * Makes pages of a mapped file writable by a call, in place of a fault for each. The call reports a page that
     * cannot be read or has no space, where a fault may end the process. The default does nothing and returns false.
     *
     * @param mapping the address of the file's first byte
     * @return false where the system has no such call, so that nothing is known of the pages
     * @throws IOException where a store would fault
     */
    default boolean mapPages(FileChannel channel, long mapping, int from, int to) throws IOException {
        return false;
    }

    /** Returns true if the page cache cannot be queried with {@link #isCached}, although {@link #dropPages} works. */
    default boolean isCacheHidden() {
        return false;
    }

    /**
     * Returns whether the page cache holds the offset {@code at} of a mapped file. It is false where {@code dropPages}
     * does nothing, as by default.
     */
    default boolean isCached(MappedByteBuffer mapped, int at) {
        return false;
    }

    /**
     * Advises the kernel to take the clean pages of a range out of a mapping and out of the page cache. The default
     * does nothing.
     */
    default void dropPages(Path file, long mapping, int from, int to) {
    }

    /**
     * Advises the kernel to take the clean pages between the offsets {@code from} and {@code to} of a file that nobody
     * maps out of the page cache. The default does nothing.
     */
    default void dropCache(FileChannel channel, long from, long to) {
    }

    /**
     * Advises the kernel to read the missing pages of a range in the background, each as a folio of its own. The
     * default does nothing.
     */
    default void loadPages(long mapping, int from, int to) {
    }

    /**
     * Returns whether a file may be written over: it has one name only, and this process does not map it. The default
     * is false for every file.
     */
    default boolean isUnshared(Path file) throws IOException {
        return false;
    }

    /**
     * As {@link #preallocate}, for a file that keeps its blocks and their bytes. None of it is cached afterwards. The
     * default always throws.
     *
     * @throws IOException where the file cannot have all that space for itself
     */
    default void reallocate(Path file, long bytes) throws IOException {
        throw new IOException(file + ": cannot be allocated again on this disk");
    }

    /**
     * Makes {@code file} occupy {@code bytes} bytes, so that writing to them cannot fail for lack of space. Where the
     * system cannot promise that, it only checks that they are free.
     */
    void preallocate(Path file, long bytes) throws IOException;

    /**
     * Returns the usable bytes of the file system that holds {@code file}. It asks the parent directory, so the file
     * need not exist.
     */
    default long usableBytes(Path file) throws IOException {
        final Path directory = file.toAbsolutePath().getParent();
        // A FileStore opens the table of mounts each time. File does not, but answers 0 for a failure too.
        final long usable = directory.toFile().getUsableSpace();
        return usable > 0 || directory.toFile().getTotalSpace() > 0 ? usable
            : Files.getFileStore(directory).getUsableSpace();
    }

    /**
     * Preallocates {@code bytes} for {@code file}, but throws without trying if fewer are free. A failing attempt would
     * briefly take all free space, also from work that could make room.
     */
    default void preallocateIfRoom(Path file, long bytes) throws IOException {
        requireFree(file, bytes);
        preallocate(file, bytes);
    }

    /** Throws unless {@code bytes} are free for {@code file}, which need not exist. */
    default void requireFree(Path file, long bytes) throws IOException {
        final long usable = usableBytes(file);
        if (usable < bytes) {
            throw new IOException(file + ": cannot allocate " + bytes + " bytes, " + usable + " are free");
        }
    }

    /** Opens {@code file}. If that creates the file, only its owner has access. */
    default FileChannel open(Path file, OpenOption... options) throws IOException {
        return OwnerOnly.open(file, options);
    }

    /** As {@link FileChannel#read(ByteBuffer, long)}. */
    default int read(FileChannel channel, ByteBuffer target, long position) throws IOException {
        return channel.read(target, position);
    }

    /** As {@link FileChannel#write(ByteBuffer, long)}: may write a part only. */
    default int write(FileChannel channel, ByteBuffer source, long position) throws IOException {
        return channel.write(source, position);
    }

    /**
     * Writes at {@code position} as durably as {@link #force} without metadata would make it, and returns the number of
     * bytes written, which may be only a part. The default is a plain write that relies on the channel's mode. After a
     * failure the bytes may be lost or durable, even if they can be read back.
     *
     * @param channel opened with {@link StandardOpenOption#DSYNC}
     */
    default int writeForced(FileChannel channel, ByteBuffer source, long position) throws IOException {
        return channel.write(source, position);
    }

    /**
     * Writes all remaining bytes of {@code zeros} where a record is to come later. The caller chooses how many pages
     * one call covers. The page cache may put the pages of one call into one large folio (see {@code PagesAhead}), and
     * each force of a record in that folio would then write all of it.
     *
     * @param position the file offset that corresponds to index 0 of the buffer
     */
    default void zero(FileChannel channel, ByteBuffer zeros, long position) throws IOException {
        while (zeros.hasRemaining()) {
            channel.write(zeros, position + zeros.position());
        }
    }

    /** Returns the type of the file system that a directory lies on, as the mount table names it. */
    default String fileSystem(Path directory) throws IOException {
        return Mounts.typeOf(directory);
    }

    /**
     * Returns whether overwriting a file in {@code directory} needs no new space, which is false with copy-on-write.
     */
    default boolean writesInPlace(Path directory) throws IOException {
        return !COPYING.contains(fileSystem(directory));
    }

    /** As {@link FileChannel#truncate(long)}. */
    default void truncate(FileChannel channel, long length) throws IOException {
        channel.truncate(length);
    }

    /** Gives a file another name in one step; durable once the directory is forced. */
    default void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * Punches a hole: frees the whole pages between the offsets {@code from} and {@code to}, which then read as zeros.
     * It does nothing if the system cannot punch holes, or the file has another hard link.
     */
    void giveBack(Path file, long from, long to) throws IOException;

    /** Deletes a file or an empty directory, and returns whether there was one. */
    default boolean delete(Path file) throws IOException {
        return Files.deleteIfExists(file);
    }

    /**
     * Deletes a file, a link, or a directory with all that is in it. Follows no link. A missing {@code tree} is no
     * error.
     */
    default void deleteTree(Path tree) throws IOException {
        Trees.delete(tree);
    }

    /**
     * Makes a directory that must not be there yet; durable once the one it lies in is forced. Only its owner has
     * access.
     */
    default void createDirectory(Path directory) throws IOException {
        OwnerOnly.createDirectory(directory);
    }

    /** Creates a directory and its parents where they are missing, for their owner only. Nothing is forced. */
    default void createDirectories(Path directory) throws IOException {
        OwnerOnly.createDirectories(directory);
    }

    /** Returns the entries of {@code directory} whose names match {@code glob}, in no particular order. */
    default List<Path> list(Path directory, String glob) throws IOException {
        return filesIn(directory, glob);
    }

    /** Lists {@code directory} as {@link #list} does, but always from the real file system. */
    static List<Path> filesIn(Path directory, String glob) throws IOException {
        final List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
            files.forEach(found::add);
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return found;
    }

    /** Forces a directory, which makes the creation, renaming and deletion of its entries durable. */
    default void forceDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
