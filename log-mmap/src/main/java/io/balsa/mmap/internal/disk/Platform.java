package io.balsa.mmap.internal.disk;

import java.util.Locale;

import io.balsa.raft.spi.RaftException;

/** Tells the operating systems apart as far as the log depends on them. */
public enum Platform {
    /** Has {@code fallocate}; {@code O_DSYNC} and {@code msync} empty the drive's cache. */
    LINUX,
    /**
     * Has no {@code fallocate}, and only {@code F_FULLFSYNC} empties the drive's cache. The JDK calls that in
     * {@code FileChannel.force} alone (macosx/native/libnio/ch/FileDispatcherImpl.c). Other Unixes are treated alike.
     */
    MACOS,
    /** Can neither force a directory nor cut a file that is mapped. */
    WINDOWS;

    public static final Platform CURRENT = of(System.getProperty("os.name"));

    /** Every system but Linux and Windows gives {@code MACOS}. */
    static Platform of(String osName) {
        final String name = osName.toLowerCase(Locale.ROOT);
        return name.startsWith("linux") ? LINUX : name.startsWith("windows") ? WINDOWS : MACOS;
    }

    public void requireSupported() {
        if (this == WINDOWS) {
            throw new RaftException("Balsa does not run on Windows itself; use WSL 2, with the directory on its Linux "
                + "file system");
        }
    }
}
