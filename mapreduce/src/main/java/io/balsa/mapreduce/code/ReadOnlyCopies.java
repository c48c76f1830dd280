package io.balsa.mapreduce.code;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Makes the {@linkplain Copies#sideFile copies of side files} read-only, and finds those that a task has changed.
 * Root can write to them, and any task can replace a file in a side folder. Both show in the file's time.
 */
public final class ReadOnlyCopies {
    private static final long PROTECTED_MS = Instant.parse("2000-01-01T00:00:00Z").toEpochMilli();
    private static final String END_OF_NAME = "\0";

    private ReadOnlyCopies() {
    }

    /**
     * Protects the copy of a side file, or the files in that of a folder, and lists them. Folders stay writable, so
     * that they can be removed. A file system without times refuses, and its files stay off the list.
     */
    public static void protect(Path copy) throws IOException {
        final StringBuilder names = new StringBuilder();
        try (Stream<Path> all = Files.walk(copy)) {
            for (final Path path : all.filter(each -> Files.isRegularFile(each) && !isCache(each)).toList()) {
                final File file = path.toFile();
                if (file.setLastModified(PROTECTED_MS) && file.lastModified() == PROTECTED_MS) {
                    final boolean unused = file.setReadOnly();
                    names.append(copy.getParent().relativize(path)).append(END_OF_NAME);
                }
            }
        }
        Copies.openToAll(Files.createDirectories(listOf(copy).getParent()));
        Copies.openToAll(Files.writeString(listOf(copy), names));
    }

    /** Returns the name of a protected file that has been changed, replaced or removed. */
    public static Optional<String> firstChanged(Path copy) throws IOException {
        final List<String> names;
        try {
            names = List.of(Files.readString(listOf(copy)).split(END_OF_NAME, 0));
        } catch (final NoSuchFileException neverProtected) {
            return Optional.empty();
        }
        return names.stream()
            .filter(name -> !name.isEmpty() && copy.resolveSibling(name).toFile().lastModified() != PROTECTED_MS)
            .findFirst();
    }

    /** Python replaces these files by itself, since the sources beside them have another time now. */
    private static boolean isCache(Path file) {
        return file.getParent().endsWith("__pycache__");
    }

    private static Path listOf(Path copy) {
        return copy.getParent().resolveSibling("seals").resolve(copy.getFileName());
    }
}
