package io.balsa.mmap.internal.disk;

import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.file.Path;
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

/** Makes the calls of Chronicle's libraries that need no queue. Loading it leaves their classes uninitialised. */
public final class ChronicleLibrary {
    private static final int O_RDWR = 2;
    private static final int POSIX_FADV_DONTNEED = 4;
    private static final int MADV_POPULATE_WRITE = 23;
    private static final int EFAULT = 14;
    /** One advice reads no more than the device's read-ahead, which has this size by default. */
    private static final int LOAD_STEP = 128 << 10;

    /** Asks for the page size at its first use, since that starts the library. */
    private static final class Page {
        /** The kernel's page size, which is 16 or 64 KiB on some machines. Advice must begin at such a page. */
        static final int BYTES;

        static {
            ChronicleStart.start();
            BYTES = OS.pageSize();
        }
    }

    /** The one call that the library's binding lacks. Public, since its implementation is generated elsewhere. */
    public interface FileAdvice {
        FileAdvice LIBC = LibraryLoader.create(FileAdvice.class)
            .load(jnr.ffi.Platform.getNativePlatform().getStandardCLibraryName());

        int posix_fadvise(int descriptor, long offset, long length, int advice);
    }

    private ChronicleLibrary() {
    }

    /** Returns the modules that use the JDK's internals, the library's core first. */
    static List<Module> modules() {
        return List.of(Jvm.class.getModule(), Bytes.class.getModule(), PosixAPI.class.getModule());
    }

    /** With assertions on, Chronicle keeps the threads that have used it, and so their class loaders. */
    public static void forgetEndedThreads() {
        CleaningThreadLocal.cleanupNonCleaningThreads();
    }

    static boolean hasNativePart() {
        ChronicleStart.start(); // the first use of the library, which binds SLF4J
        return !PosixAPI.posix().getClass().getSimpleName().startsWith("NoOp");
    }

    /** As {@link Disk#mapPages}. The advice is unknown before Linux 5.14. */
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

    /** Tries the advice on two adjacent pages of this size: if the kernel's are larger, it refuses at least one. */
    public static boolean canMapPages(int pageBytes) {
        final ByteBuffer memory = ByteBuffer.allocateDirect(3 * pageBytes);
        try {
            final long first = BitUtil.align(BufferUtil.address(memory), (long) pageBytes);
            return advise(first, 0, 1, MADV_POPULATE_WRITE) && advise(first + pageBytes, 0, 1, MADV_POPULATE_WRITE);
        } finally {
            Reference.reachabilityFence(memory);
        }
    }

    /** Returns whether the advice was taken. Its numbers are Linux's. */
    public static boolean advise(long mapping, int from, int to, int advice) {
        final int start = from / Page.BYTES * Page.BYTES;
        return Platform.CURRENT == Platform.LINUX
            && PosixAPI.posix().madvise(mapping + start, to - start, advice) == 0;
    }

    /** Lets the library unmap the segments that it has left, which it does on a thread of its own otherwise. */
    static void releaseSegments() {
        ChronicleStart.start();
        BackgroundResourceReleaser.releasePendingResources();
    }

    /** Ends the library's threads and removes its shutdown hook. */
    static void stopThreads() {
        BackgroundResourceReleaser.stop();
        DiskSpaceMonitor.INSTANCE.close();
        PriorityHook.clear();
    }

    /** As {@link Disk#isCached}. */
    static boolean isCached(MappedByteBuffer mapped, int at) {
        try {
            return mapped.slice(at, 1).isLoaded();
        } catch (Exception refused) { // the JDK throws an undeclared IOException where a sandbox forbids mincore
            return false;
        }
    }

    /** As {@link Disk#dropPages}. The cache keeps a page while it is mapped. */
    static void dropPages(Path file, long mapping, int from, int to) {
        if (advise(mapping, from, to, MAdviseFlag.MADV_DONTNEED.value())) {
            dropCache(file, from, to - from);
        }
    }

    /** As {@link Disk#loadPages}. */
    static void loadPages(long mapping, int from, int to) {
        for (int at = from / LOAD_STEP * LOAD_STEP; at < to; at += LOAD_STEP) {
            advise(mapping, Math.max(at, from), Math.min(at + LOAD_STEP, to), MAdviseFlag.MADV_WILLNEED.value());
        }
    }

    /** Takes the forced pages of a range out of the page cache. Best effort. */
    static void dropCache(Path file, long from, long length) {
        final PosixAPI posix = PosixAPI.posix();
        final int descriptor = posix.open(file.toString(), O_RDWR, 0);
        if (descriptor >= 0) {
            try {
                FileAdvice.LIBC.posix_fadvise(descriptor, from, length, POSIX_FADV_DONTNEED);
            } catch (LinkageError absent) {
                // forces then write more than they need to
            } finally {
                posix.close(descriptor);
            }
        }
    }

    /** Makes the call of this name, and returns whether it worked. */
    static boolean fallocate(Path file, int mode, long from, long length) throws IOException {
        final PosixAPI posix = PosixAPI.posix();
        final int descriptor = posix.open(file.toString(), O_RDWR, 0);
        if (descriptor < 0) {
            throw new IOException(file + ": " + posix.lastErrorStr());
        }
        try {
            return posix.fallocate(descriptor, mode, from, length) == 0;
        } catch (UnsatisfiedLinkError absent) {
            return false;
        } finally {
            posix.close(descriptor);
        }
    }
}
