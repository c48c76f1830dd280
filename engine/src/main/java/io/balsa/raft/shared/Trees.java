package io.balsa.raft.shared;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Deletes folders with all that is in them, and follows no symbolic link. Each entry is named relative to its open
 * folder, so a link that replaces a folder meanwhile is not followed either. Where the JDK cannot do that, as on macOS,
 * each entry is checked just before it is opened.
 */
public final class Trees {
    /** Bounds the recursion, since each level takes stack and file descriptors. */
    private static final int MAX_DEPTH = 256;
    /**
     * A path with this suffix opens only if it is a folder. Opening a pipe that has taken the folder's place would wait
     * for ever.
     */
    private static final String ITSELF = ".";
    private static final Path PROCESS = Path.of("/proc/self");

    private Trees() {
    }

    /** Deletes one entry of a folder. */
    @FunctionalInterface
    private interface Deletion {
        void delete(Path entry) throws IOException;
    }

    /**
     * Deletes a folder, a file or a link, if it exists. Links above it are followed, since the caller has named them.
     *
     * @throws IOException the first failure; all that could be deleted is gone
     */
    public static void delete(Path tree) throws IOException {
        try {
            final BasicFileAttributes seen = Files.readAttributes(tree, BasicFileAttributes.class, NOFOLLOW_LINKS);
            if (seen.isDirectory()) {
                deleteEntries(tree, seen, any -> true);
            }
            Files.delete(tree);
        } catch (NoSuchFileException gone) {
            // another process may delete it as well
        }
    }

    /**
     * Deletes one entry of a folder as {@link #delete} does, where the folder must be no link either. A missing entry
     * is no failure.
     *
     * @throws IOException also when the folder is missing, or is a link or a file
     */
    public static void deleteIn(Path folder, String name) throws IOException {
        final BasicFileAttributes seen = Files.readAttributes(folder, BasicFileAttributes.class, NOFOLLOW_LINKS);
        if (!seen.isDirectory()) {
            throw new FileSystemException(folder.toString(), null, "it is a link or a file, and no folder");
        }
        deleteEntries(folder, seen, entry -> entry.getFileName().toString().equals(name));
    }

    /** Deletes what it can of a tree, for a clean-up whose failure must not hide the result of the work before it. */
    public static void deleteQuietly(Path tree) {
        try {
            delete(tree);
        } catch (IOException left) {
            // the rest only takes space
        }
    }

    /**
     * Returns whether an entry exists and belongs to this account, which may have no name in a container. Unless the
     * entry has the owner of {@code /proc/self}, this creates and deletes a probe file beside it. An I/O failure gives
     * false. For a symbolic link, the owner of the link itself counts.
     */
    public static boolean isOwn(Path entry) {
        try {
            final UserPrincipal owner = Files.getOwner(entry, NOFOLLOW_LINKS);
            final Path folder = entry.toAbsolutePath().getParent();
            return (Files.exists(PROCESS) && owner.equals(Files.getOwner(PROCESS)))
                || (folder != null && owner.equals(ownerOfNewFilesIn(folder)));
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Serves systems without {@code /proc}, and file systems that map accounts. It needs room for an empty file. */
    private static UserPrincipal ownerOfNewFilesIn(Path folder) throws IOException {
        final Path probe = Files.createTempFile(folder, ".balsa-owner-", "");
        try {
            return Files.getOwner(probe, NOFOLLOW_LINKS);
        } finally {
            Files.delete(probe);
        }
    }

    /**
     * Throws if the folder was replaced since its attributes {@code seen} were read. Where the JDK has no
     * {@code SecureDirectoryStream}, it deletes by path, and checks neither {@code seen} nor {@code MAX_DEPTH}.
     */
    private static void deleteEntries(Path folder, BasicFileAttributes seen, DirectoryStream.Filter<Path> which)
        throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder.resolve(ITSELF), which)) {
            if (entries instanceof SecureDirectoryStream<Path> open) {
                deleteEntries(open, folder, seen, 0);
            } else {
                deleteEach(entries, entry -> delete(folder.resolve(entry.getFileName())));
            }
        }
    }

    private static void deleteEntries(SecureDirectoryStream<Path> open, Path folder, BasicFileAttributes seen,
                                      int depth)
        throws IOException {
        if (!Objects.equals(seen.fileKey(),
            open.getFileAttributeView(BasicFileAttributeView.class).readAttributes().fileKey())) {
            throw new FileSystemException(folder.toString(), null, "it was replaced while it was being deleted");
        }
        if (depth > MAX_DEPTH) {
            throw new FileSystemException(folder.toString(), null, "it lies more than " + MAX_DEPTH + " folders deep");
        }
        deleteEach(open, entry -> {
            final Path name = entry.getFileName();
            try {
                delete(open, folder.resolve(name), depth);
            } catch (FileSystemException e) {
                final boolean isRelative =
                    name.toString().equals(e.getFile()) || name.resolve(ITSELF).toString().equals(e.getFile());
                throw isRelative ? withPath(e, folder.resolve(name).toString()) : e;
            }
        });
    }

    private static void delete(SecureDirectoryStream<Path> open, Path entry, int depth) throws IOException {
        final Path name = entry.getFileName();
        final BasicFileAttributes found =
            open.getFileAttributeView(name, BasicFileAttributeView.class, NOFOLLOW_LINKS).readAttributes();
        if (found.isDirectory()) {
            try (SecureDirectoryStream<Path> inner = open.newDirectoryStream(name.resolve(ITSELF))) {
                deleteEntries(inner, entry, found, depth + 1);
            }
            open.deleteDirectory(name);
        } else {
            open.deleteFile(name);
        }
    }

    /**
     * Returns a copy of {@code failure} with the full {@code path}, since an open folder reports only the entry's name.
     */
    private static FileSystemException withPath(FileSystemException failure, String path) {
        final FileSystemException named = switch (failure) {
            case NoSuchFileException e -> new NoSuchFileException(path);
            case AccessDeniedException e -> new AccessDeniedException(path);
            case DirectoryNotEmptyException e -> new DirectoryNotEmptyException(path);
            case NotDirectoryException e -> new NotDirectoryException(path);
            default -> new FileSystemException(path, null, failure.getReason());
        };
        named.initCause(failure);
        return named;
    }

    /** Tries every entry before it throws the first failure. */
    private static void deleteEach(DirectoryStream<Path> folder, Deletion deletion) throws IOException {
        final List<Path> entries = new ArrayList<>();
        try {
            folder.forEach(entries::add); // first, since some file systems skip entries of a folder that changes
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        IOException first = null;
        for (final Path entry : entries) {
            try {
                deletion.delete(entry);
            } catch (NoSuchFileException gone) {
                // another process may delete it as well
            } catch (IOException e) {
                first = first == null ? e : first;
            }
        }
        if (first != null) {
            throw first;
        }
    }
}
