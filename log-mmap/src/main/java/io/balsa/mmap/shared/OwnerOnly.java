package io.balsa.mmap.shared;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Makes files and directories that only their owner may read, from their first moment on. What is there already
 * keeps the rights it has. File systems without owners are left to their own rules.
 */
public final class OwnerOnly {
    private static final FileAttribute<?> FILE =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    private static final FileAttribute<?> DIRECTORY =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    private OwnerOnly() {
    }

    /** As {@link FileChannel#open(Path, OpenOption...)}. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), where(file, FILE));
    }

    /** As {@link Files#createFile}. */
    public static Path createFile(Path file) throws IOException {
        return Files.createFile(file, where(file, FILE));
    }

    /** As {@link Files#createDirectory}. */
    public static Path createDirectory(Path directory) throws IOException {
        return Files.createDirectory(directory, where(directory, DIRECTORY));
    }

    /** As {@link Files#createDirectories}. */
    public static Path createDirectories(Path directory) throws IOException {
        // The JDK reports a failed look at an existing directory as "exists already".
        return Presence.isDirectory(directory) ? directory
            : Files.createDirectories(directory, where(directory, DIRECTORY));
    }

    private static FileAttribute<?>[] where(Path place, FileAttribute<?> rights) {
        return place.getFileSystem().supportedFileAttributeViews().contains("posix")
            ? new FileAttribute<?>[] {rights} : new FileAttribute<?>[0];
    }
}
