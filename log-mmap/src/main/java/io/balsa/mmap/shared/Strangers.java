package io.balsa.mmap.shared;

import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Tells what systems and tools leave in any directory: {@code mkfs} makes {@code lost+found}, NFS {@code .nfs} files,
 * others hidden files, snapshots of a volume, recycle bins and copies of edited files. It says nothing about whose
 * directory it is, and is left alone.
 */
public final class Strangers {
    private static final Pattern NAME = Pattern.compile("\\..*|lost\\+found|[#@].*|.*~|.*\\.bak|a?quota\\.(user|group)"
        + "|System Volume Information|\\$RECYCLE\\.BIN|Thumbs\\.db|desktop\\.ini");

    private Strangers() {
    }

    /** Whether a file or directory of this name is none of Balsa's. */
    public static boolean isStranger(Path file) {
        return NAME.matcher(file.getFileName().toString()).matches();
    }
}
