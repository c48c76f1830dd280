package io.balsa.mmap.internal.disk;

import java.io.FileDescriptor;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

import jnr.ffi.LibraryLoader;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.core.Jvm;
import net.openhft.chronicle.core.OS;
import net.openhft.chronicle.core.io.BackgroundResourceReleaser;
import net.openhft.chronicle.core.shutdown.PriorityHook;
import net.openhft.chronicle.core.threads.CleaningThreadLocal;
import net.openhft.chronicle.threads.DiskSpaceMonitor;
import net.openhft.posix.MAdviseFlag;
import net.openhft.posix.PosixAPI;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;

/**
 * Wraps the system calls and the cleanup of Chronicle's libraries that need no queue. Loading this class leaves theirs
 * uninitialised. A parameter {@code mapping} is the address of a mapping's first byte, and {@code from} and {@code to}
 * are byte offsets.
 */
public final class ChronicleLibrary {
    private static final int POSIX_FADV_DONTNEED = 4;
    private static final int MADV_POPULATE_WRITE = 23;
    private static final int EFAULT = 14;
    private static final int F_SETSIG = 10;
    private static final int F_SETLEASE = 1024;
    private static final int F_WRLCK = 1;
    private static final int F_UNLCK = 2;
    private static final int SIGURG = 23;
    /** The bytes requested by one {@code madvise}, which reads at most the device's read-ahead: 128 KiB by default. */
    private static final int LOAD_STEP = 128 << 10;

    /** Defers the query of the page size until its first use, because the query initialises Chronicle. */
    private static final class Page {
        /** The kernel's page size, which is 16 or 64 KiB on some hosts. Advice must begin at a page boundary. */
        static final int BYTES;

        static {
            ChronicleStart.start();
            BYTES = OS.pageSize();
        }
    }

    /** Binds the calls that Chronicle lacks. It is public so that JNR can generate its implementation. */
    public interface FileAdvice {
        FileAdvice LIBC = LibraryLoader.create(FileAdvice.class)
            .load(jnr.ffi.Platform.getNativePlatform().getStandardCLibraryName());

        int posix_fadvise(int descriptor, long offset, long length, int advice);

        int fcntl(int descriptor, int command, long argument);
    }

    private ChronicleLibrary() {
    }

    /** Returns Chronicle's modules that use the JDK's internals, with Chronicle Core first. */
    static List<Module> modules() {
        return List.of(Jvm.class.getModule(), Bytes.class.getModule(), PosixAPI.class.getModule());
    }

    /**
     * Makes Chronicle drop its references to threads that have ended. With assertions on, it would keep those threads,
     * and so their class loaders.
     */
    public static void forgetEndedThreads() {
        CleaningThreadLocal.cleanupNonCleaningThreads();
    }

    /** Initialises Chronicle, and returns whether it can make native calls on this host. */
    static boolean hasNativePart() {
        ChronicleStart.start(); // the first use of the library, which binds SLF4J
        return !PosixAPI.posix().getClass().getSimpleName().startsWith("NoOp");
    }

    /**
     * Faults the pages of a range in and makes them writable; see {@link Disk#mapPages}.
     *
     * @return false if the system refuses the advice, as all do but Linux 5.14 and later
     * @throws IOException when a page cannot be read or has no disk space
     */
    static boolean mapPages(long mapping, int from, int to) throws IOException {
        if (advise(mapping, from, to, MADV_POPULATE_WRITE)) {
            return true;
        }
        if (Platform.CURRENT == Platform.LINUX && PosixAPI.posix().lastError() == EFAULT) {
            throw new IOException("a page between " + from + " and " + to + " cannot be read, or has no space");
        }
        return false;
    }

    /** Returns whether the kernel takes the advice of {@link #mapPages}. */
    public static boolean canMapPages() {
        return canMapPages(Page.BYTES);
    }

    /**
     * Returns whether the kernel takes the advice of {@link #mapPages} for two adjacent pages of {@code pageBytes}. If
     * the kernel's pages are larger, it refuses at least one.
     */
    public static boolean canMapPages(int pageBytes) {
        final ByteBuffer memory = ByteBuffer.allocateDirect(3 * pageBytes);
        try {
            final long first = BitUtil.align(BufferUtil.address(memory), (long) pageBytes);
            return advise(first, 0, 1, MADV_POPULATE_WRITE) && advise(first + pageBytes, 0, 1, MADV_POPULATE_WRITE);
        } finally {
            Reference.reachabilityFence(memory);
        }
    }

    /**
     * Calls {@code madvise} with Linux's constant {@code advice}, from the start of the page that holds {@code from} up
     * to {@code to}, and returns whether it succeeded. On other systems it returns false.
     */
    public static boolean advise(long mapping, int from, int to, int advice) {
        final int start = from / Page.BYTES * Page.BYTES;
        return Platform.CURRENT == Platform.LINUX
            && PosixAPI.posix().madvise(mapping + start, to - start, advice) == 0;
    }

    /** Runs Chronicle's pending releases on the calling thread, which unmaps the segments that it no longer uses. */
    static void releaseSegments() {
        ChronicleStart.start();
        BackgroundResourceReleaser.releasePendingResources();
    }

    /** Stops Chronicle's background threads and removes its shutdown hook. */
    static void stopThreads() {
        BackgroundResourceReleaser.stop();
        DiskSpaceMonitor.INSTANCE.close();
        PriorityHook.clear();
    }

    /** Returns whether the page cache holds the byte at the offset {@code at}, or false if the query is refused. */
    static boolean isCached(MappedByteBuffer mapped, int at) {
        try {
            return mapped.slice(at, 1).isLoaded();
        } catch (Exception refused) { // the JDK throws an undeclared IOException where a sandbox forbids mincore
            return false;
        }
    }

    /**
     * Drops the clean pages of a range from the page cache, as a best effort. It first removes them from
     * {@code mapping}, because the cache keeps a page while it is mapped. If that fails, as on every system but Linux,
     * nothing is dropped.
     */
    static void dropPages(Path file, long mapping, int from, int to) {
        if (advise(mapping, from, to, MAdviseFlag.MADV_DONTNEED.value())) {
            dropCache(file, from, to - from);
        }
    }

    /** Asks the kernel to read the pages of a range into the page cache, as a best effort. */
    static void loadPages(long mapping, int from, int to) {
        for (int at = from / LOAD_STEP * LOAD_STEP; at < to; at += LOAD_STEP) {
            advise(mapping, Math.max(at, from), Math.min(at + LOAD_STEP, to), MAdviseFlag.MADV_WILLNEED.value());
        }
    }

    /** Drops the clean, unmapped pages of a range of {@code file} from the page cache, as a best effort. */
    static void dropCache(Path file, long from, long length) {
        try (FileChannel channel = open(file)) {
            dropCache(channel, from, length);
        } catch (IOException unavailable) {
            // forces then write more than they need to
        }
    }

    /** Drops the clean, unmapped pages of a range of an open file from the page cache, as a best effort. */
    static void dropCache(FileChannel channel, long from, long length) {
        try {
            FileAdvice.LIBC.posix_fadvise(descriptorOf(channel), from, length, POSIX_FADV_DONTNEED);
        } catch (RuntimeException | LinkageError | AssertionError unavailable) {
            // Chronicle throws an AssertionError for a channel that hides its descriptor. The pages then stay.
        }
    }

    /**
     * Calls {@code fallocate} with {@code mode} on a range of {@code file}. Returns false if the call fails or is
     * missing.
     *
     * @throws IOException when the file cannot be opened
     */
    static boolean fallocate(Path file, int mode, long from, long length) throws IOException {
        try (FileChannel channel = open(file)) {
            final int descriptor = descriptorOf(channel);
            return PosixAPI.posix().fallocate(descriptor, mode, from, length) == 0;
        } catch (UnsatisfiedLinkError absent) {
            return false;
        }
    }

    /**
     * Returns whether only {@code channel} can reach its file: the file has no name left, and no process has it open or
     * mapped otherwise. Linux grants a write lease only in the latter case. Any doubt gives false.
     */
    public static boolean isLastReference(FileChannel channel) {
        try {
            final int descriptor = descriptorOf(channel);
            return (int) Files.getAttribute(Path.of("/proc/self/fd/" + descriptor), "unix:nlink") == 0
                // A broken lease sends SIGIO by default, which would end the process. SIGURG is ignored.
                && FileAdvice.LIBC.fcntl(descriptor, F_SETSIG, SIGURG) == 0
                && FileAdvice.LIBC.fcntl(descriptor, F_SETLEASE, F_WRLCK) == 0
                && FileAdvice.LIBC.fcntl(descriptor, F_SETLEASE, F_UNLCK) == 0;
        } catch (IOException | RuntimeException | LinkageError | AssertionError unknown) {
            return false; // Chronicle throws an AssertionError for a channel that hides its descriptor
        }
    }

    /**
     * Opens a file for native calls. A native {@code open} would encode the path by {@code file.encoding}, whereas the
     * JDK uses the locale. A file system that wraps the default one is bypassed, since its channels hide their
     * descriptors.
     */
    private static FileChannel open(Path file) throws IOException {
        return FileChannel.open(Path.of(file.toString()), StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    private static int descriptorOf(FileChannel channel) {
        ChronicleStart.start();
        final FileDescriptor descriptor = Jvm.getValue(channel, "fd");
        return Jvm.<Integer>getValue(descriptor, "fd");
    }
}
