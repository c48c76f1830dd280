package io.balsa.mmap.shared;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.StorageException;

/**
 * Tells whether a file is there, and throws {@link StorageException} if that cannot be found out. The methods of
 * {@link Files} answer false after any failure, so a lack of memory or rights would pass for a lost file, and a
 * failing device for an empty directory.
 */
public final class Presence {
    private Presence() {
    }

    public static boolean exists(Path file, LinkOption... options) {
        return attributes(file, options).isPresent();
    }

    public static boolean isDirectory(Path file, LinkOption... options) {
        return attributes(file, options).filter(BasicFileAttributes::isDirectory).isPresent();
    }

    public static boolean isSymbolicLink(Path file) {
        return attributes(file, LinkOption.NOFOLLOW_LINKS).filter(BasicFileAttributes::isSymbolicLink).isPresent();
    }

    /** Returns whether a regular file is known to stand where {@code path} needs a folder. */
    public static boolean liesBelowAFile(Path path) {
        // A stream's lambdas would be linked at the first loss, which may meet a full heap.
        for (Path folder = path.getParent(); folder != null; folder = folder.getParent()) {
            if (Files.isRegularFile(folder)) {
                return true;
            }
        }
        return false;
    }

    private static Optional<BasicFileAttributes> attributes(Path file, LinkOption... options) {
        try {
            return Optional.of(Files.readAttributes(file, BasicFileAttributes.class, options));
        } catch (IOException e) {
            // The JDK has no exception of its own for ENOTDIR.
            if (e instanceof NoSuchFileException || liesBelowAFile(file)) {
                return Optional.empty();
            }
            throw new StorageException(file + " cannot be read: "
                + FileFailures.explain(e, "check its path and rights, and the disk's health"), e);
        }
    }
}
