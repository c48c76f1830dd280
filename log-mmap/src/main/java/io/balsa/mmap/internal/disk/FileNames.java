package io.balsa.mmap.internal.disk;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Pattern;

import io.balsa.mmap.shared.Presence;

/**
 * Converts the digits in file names to 0 to 9. Earlier versions wrote the digits of the locale they ran under, such as
 * Arabic or Burmese ones, and such names remain valid.
 */
public final class FileNames {
    private FileNames() {
    }

    /** Returns the last element of {@code file}, with the digits 0 to 9 in place of others. */
    public static String of(Path file) {
        final String name = file.getFileName().toString();
        return isAscii(name) ? name : withPlainDigits(decoded(file));
    }

    private static boolean isAscii(String name) {
        return name.chars().allMatch(c -> c < 128);
    }

    /**
     * Returns the last element of {@code file}, decoded as UTF-8 from its URI. The path's own text loses the characters
     * that the JVM's locale lacks.
     */
    private static String decoded(Path file) {
        final String[] names = file.toUri().getRawPath().split("/");
        return URLDecoder.decode(names[names.length - 1].replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static String withPlainDigits(String name) {
        final StringBuilder plain = new StringBuilder(name);
        for (int i = 0; i < plain.length(); i++) {
            if (Character.isDigit(plain.charAt(i))) {
                plain.setCharAt(i, Character.forDigit(Character.digit(plain.charAt(i), 10), 10));
            }
        }
        return plain.toString();
    }

    /**
     * Renames the entries of {@code directory} whose names have other digits than 0 to 9, unless the new name is taken.
     * A missing directory is no error. The new names are durable once the directory is forced.
     *
     * @param names the pattern that the new name must match; other entries stay as they are
     */
    public static void makePlain(Path directory, Pattern names, Disk disk) throws IOException {
        if (!Presence.isDirectory(directory)) {
            return;
        }
        for (final Path file : disk.list(directory, "*")) {
            final String plain = of(file);
            final Path target = directory.resolve(plain);
            if (!plain.equals(file.getFileName().toString()) && names.matcher(plain).matches()
                && !Presence.exists(target)) {
                disk.rename(file, target);
            }
        }
    }
}
