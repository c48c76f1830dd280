package io.balsa.raft.shared;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;

/**
 * Simplifies paths and keeps the meaning that they have for the operating system. {@link Path#normalize} changes it:
 * it takes {@code link/..} for the folder of the link, while the system goes to the parent of the link's target.
 */
public final class SystemPaths {
    private SystemPaths() {
    }

    /**
     * Returns the absolute path of the same place, without {@code .} and {@code ..}. Links keep their names, unless a
     * {@code ..} leaves one. A missing name counts as a folder that is yet to be made, as for {@code mkdir -p}.
     *
     * @throws IllegalArgumentException when a {@code ..} cannot be followed, as behind a dangling link
     */
    public static Path absolute(Path path) {
        final Path whole = path.toAbsolutePath();
        Path place = Objects.requireNonNull(whole.getRoot());
        for (final Path name : whole) {
            final Path next = place.resolve(name);
            try {
                place = name.toString().equals("..") && isLink(place) ? next.toRealPath() : next.normalize();
            } catch (final IOException e) {
                throw new IllegalArgumentException(path + " cannot be followed beyond " + place + " (" + Causes.of(e)
                    + "); check that link or folder, or give a path without '..'", e);
            }
        }
        return place;
    }

    /** {@link Files#isSymbolicLink} answers false after any failure, which would lead to the wrong folder. */
    private static boolean isLink(Path path) throws IOException {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS).isSymbolicLink();
        } catch (final NoSuchFileException e) {
            return false;
        }
    }
}
