package io.balsa.mmap.internal.disk;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import io.balsa.raft.shared.GuardedLogger;
import org.agrona.BitUtil;

/** Allocates and frees the disk space of files, for which the JDK has no calls. */
public final class FileSpace {
    /** The unit in which space is taken and returned. */
    public static final int PAGE = 4096;

    // FALLOC_FL_PUNCH_HOLE and FALLOC_FL_KEEP_SIZE
    private static final int PUNCH_HOLE = 3;
    private static final int UNSHARE_RANGE = 0x40;
    private static final Path MAPPINGS = Path.of("/proc/self/maps");
    private static final Set<String> RESERVING = Set.of("ext4", "xfs", "tmpfs");
    private static final System.Logger LOGGER = GuardedLogger.of(FileSpace.class);
    private static final AtomicBoolean WARNED = new AtomicBoolean();

    private FileSpace() {
    }

    /** Tells whether {@code fallocate} can be called, which needs Linux and Chronicle's native library. */
    public static boolean canAllocate() {
        return Platform.CURRENT == Platform.LINUX && ChronicleLibrary.hasNativePart();
    }

    /** Tells whether this is Linux without Chronicle's native library, so that an allocation writes zeros. */
    public static boolean lacksNativeCalls() {
        return Platform.CURRENT == Platform.LINUX && !ChronicleLibrary.hasNativePart();
    }

    /** Warns once in a process that {@linkplain #lacksNativeCalls lacks the native calls}. */
    public static void warnWithoutNativeCalls() {
        if (lacksNativeCalls() && !WARNED.getAndSet(true)) {
            LOGGER.log(System.Logger.Level.WARNING, "Chronicle's native library did not load, so the log is slower "
                + "and frees disk space later; set java.io.tmpdir (now " + System.getProperty("java.io.tmpdir")
                + ") to a folder that is writable and not mounted noexec");
        }
    }

    /** Returns whether this type of file system is known to reserve the space of a file that was allocated. */
    public static boolean isReservedOn(String fileSystem) {
        return RESERVING.contains(fileSystem);
    }

    /** Tells whether {@code file} is missing or shorter than {@code bytes}. Any other I/O error gives false. */
    public static boolean isLost(Path file, long bytes) {
        try {
            return Files.size(file) < bytes;
        } catch (IOException e) {
            return e instanceof NoSuchFileException;
        }
    }

    /**
     * Makes an empty file occupy {@code bytes} bytes, by {@code fallocate} or else by writing zeros. Throws if the
     * space is not free.
     */
    static void allocate(Path file, long bytes) throws IOException {
        if (canAllocate() && ChronicleLibrary.fallocate(file, 0, 0, bytes) && Files.size(file) >= bytes) {
            return;
        }
        // The library tries several calls and keeps the error of the last, which is not the one that matters.
        final long free = freeSpace(file);
        if (free < bytes) {
            throw new IOException(file + ": cannot allocate " + bytes + " bytes, " + free + " are free");
        }
        // The native library, the C library or the file system lacks the call. Zeros take the space as surely.
        try (RandomAccessFile zeroed = new RandomAccessFile(file.toFile(), "rw")) {
            final byte[] page = new byte[PAGE];
            for (long at = 0; at < bytes; at += PAGE) {
                zeroed.write(page, 0, (int) Math.min(PAGE, bytes - at));
            }
        }
    }

    /**
     * Tells whether {@code file} is a regular file with one hard link that this process does not map. Returns false if
     * {@code MAPPINGS} is unreadable.
     */
    static boolean isUnshared(Path file) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) || !Files.isReadable(MAPPINGS) || !hasOneLink(file)) {
            return false;
        }
        ChronicleLibrary.releaseSegments();
        final String inode = " " + Long.toUnsignedString((long) Files.getAttribute(file, "unix:ino")) + " ";
        final String name = "/" + file.getFileName();
        try (Stream<String> mappings = Files.lines(MAPPINGS, StandardCharsets.ISO_8859_1)) {
            return mappings.noneMatch(mapping -> mapping.endsWith(name) && mapping.contains(inode));
        }
    }

    private static boolean hasOneLink(Path file) throws IOException {
        return (int) Files.getAttribute(file, "unix:nlink") == 1;
    }

    /**
     * Allocates the first {@code bytes} bytes of an existing file and keeps their content, or throws. It then drops
     * them from the page cache, which may hold large folios that a force would write whole.
     *
     * @param mayShareBlocks whether a copy by reflink may hold the file's blocks too; it then gets blocks of its own
     */
    static void reallocate(Path file, long bytes, boolean mayShareBlocks) throws IOException {
        if (!ChronicleLibrary.fallocate(file, 0, 0, bytes) || Files.size(file) < bytes
            || (mayShareBlocks && !ChronicleLibrary.fallocate(file, UNSHARE_RANGE, 0, bytes))) {
            throw new IOException(file + ": cannot allocate " + bytes + " bytes, " + freeSpace(file) + " are free");
        }
        ChronicleLibrary.dropCache(file, 0, bytes);
    }

    /**
     * Punches a hole over the whole pages between the offsets {@code from} and {@code to}. It does nothing if the
     * system cannot punch holes, or the file has another hard link.
     */
    static void giveBack(Path file, long from, long to) throws IOException {
        final long start = BitUtil.align(from, (long) PAGE);
        final long length = to / PAGE * PAGE - start;
        if (length > 0 && hasOneLink(file)) {
            ChronicleLibrary.fallocate(file, PUNCH_HOLE, start, length);
        }
    }

    /** Makes an empty file a sparse one of {@code bytes} bytes. Throws unless {@code needed} bytes are free. */
    static void makeSparse(Path file, long bytes, long needed) throws IOException {
        final long free = freeSpace(file);
        if (free < needed) {
            throw new IOException(file + ": " + free + " bytes free, " + needed + " needed");
        }
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(bytes);
        }
    }

    private static long freeSpace(Path file) throws IOException {
        return Files.getFileStore(file.toAbsolutePath().getParent()).getUsableSpace();
    }
}
