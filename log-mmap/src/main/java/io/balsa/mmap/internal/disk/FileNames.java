package io.balsa.mmap.internal.disk;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Reads the numbers in names of files. They are written with the digits 0 to 9. Earlier versions wrote the digits of
 * the locale they ran under, such as Arabic or Burmese ones, and what is named so is as good as the rest.
 */
public final class FileNames {
    private FileNames() {
    }

    /** The last name of a path, with the digits 0 to 9 in place of others. */
    public static String of(Path file) {
        final String name = file.getFileName().toString();
        return isAscii(name) ? name : withPlainDigits(decoded(file));
    }

    private static boolean isAscii(String name) {
        return name.chars().allMatch(c -> c < 128);
    }

    /** Where the JVM runs under a locale without other letters, the text of a path has lost them; its URI has not. */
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
     * Gives files and directories that have other digits in their names the plain ones; durable once the directory is
     * forced.
     *
     * @param names what the plain names look like that are meant; others stay as they are
     */
    public static void makePlain(Path directory, Pattern names, Disk disk) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        for (final Path file : disk.list(directory, "*")) {
            final String plain = of(file);
            final Path target = directory.resolve(plain);
            if (!plain.equals(file.getFileName().toString()) && names.matcher(plain).matches()
                && !Files.exists(target)) {
                disk.rename(file, target);
            }
        }
    }
}
