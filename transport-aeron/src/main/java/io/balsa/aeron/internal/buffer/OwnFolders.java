package io.balsa.aeron.internal.buffer;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

import io.balsa.raft.shared.Trees;

/** Makes and deletes this account's folders in a place where all accounts may write, such as {@code /dev/shm}. */
public final class OwnFolders {
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    private OwnFolders() {
    }

    /**
     * Makes a folder that only this account can enter, or closes the one that the account has.
     *
     * @throws IOException also when the name is another account's, or no folder
     */
    static void make(Path folder) throws IOException {
        if (!folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.createDirectories(folder);
            return;
        }
        Files.createDirectories(folder.toAbsolutePath().getParent());
        try {
            Files.createDirectory(folder, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
        } catch (FileAlreadyExistsException e) {
            if (!Trees.isOwn(folder) || !Files.isDirectory(folder, NOFOLLOW_LINKS)) {
                throw new FileSystemException(folder.toString(), null, "that name is another account's, or no folder");
            }
            Files.setPosixFilePermissions(folder, OWNER_ONLY);
        }
    }

    /** Deletes what it can of a folder, file or link of this account, and leaves one of another account alone. */
    public static void delete(Path tree) {
        if (Trees.isOwn(tree)) {
            Trees.deleteQuietly(tree);
        }
    }
}
