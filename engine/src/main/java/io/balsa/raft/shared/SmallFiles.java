package io.balsa.raft.shared;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.regex.Pattern;

import org.jspecify.annotations.NullMarked;

/**
 * Reads the small text files that users write: settings, options, keys, passwords and certificates. Every failure is an
 * {@link IllegalArgumentException} of one line, which quotes nothing of the file.
 */
@NullMarked
public final class SmallFiles {
    private static final int MAX_BYTES = 4 << 20;
    private static final String UNDECODABLE = "\uFFFD";
    /** Joined files have a byte order mark on later lines too. */
    private static final Pattern MARKS = Pattern.compile("(?m)^\\uFEFF+");

    private SmallFiles() {
    }

    /** Reads a file of at most 4 MiB, as {@link #read(Path, String, int)} does. */
    public static String read(Path file) {
        return read(file, file.toString(), MAX_BYTES);
    }

    /**
     * Reads a file or pipe of UTF-8 text, without byte order marks. Throws if it is unreadable, too long or in UTF-16.
     * Other bytes that are not UTF-8 are harmless in a comment, so the caller gives each value to
     * {@link #requireDecoded}.
     *
     * @param name what messages call the file
     */
    public static String read(Path file, String name, int maxBytes) {
        try (InputStream in = Files.newInputStream(file)) {
            final byte[] bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw new IllegalArgumentException(name + " is longer than " + maxBytes + " bytes; check its path");
            }
            final String text = new String(bytes, UTF_8);
            if (isUtf16(text)) {
                throw new IllegalArgumentException(name + " is binary or in UTF-16; save it as UTF-8");
            }
            return MARKS.matcher(text).replaceAll("");
        } catch (IOException e) {
            throw unreadable(name, e);
        }
    }

    /** An ASCII character has a zero byte in UTF-16, and neither byte of the mark is UTF-8. */
    private static boolean isUtf16(String text) {
        final int zero = text.indexOf('\0');
        return zero >= 0 && (zero < Character.BYTES || text.startsWith(UNDECODABLE + UNDECODABLE));
    }

    /**
     * Throws if {@code value} was read from bytes that are not UTF-8, since it would name another path or secret.
     *
     * @param place the file and the line or setting, with which the message begins
     */
    public static void requireDecoded(String value, String place) {
        if (value.contains(UNDECODABLE)) {
            throw new IllegalArgumentException(
                place + ": a value has bytes that are not UTF-8; save the file as UTF-8");
        }
    }

    /** Reads as {@link #read(Path)} does, but throws for a regular file that every user may read. */
    public static String readSecret(Path file) {
        try {
            if (file.getFileSystem().supportedFileAttributeViews().contains("posix") && Files.isRegularFile(file)
                && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
                throw new IllegalArgumentException(file + " holds a secret and every user can read it; run chmod 600 "
                    + file);
            }
        } catch (IOException e) {
            throw unreadable(file.toString(), e);
        }
        return read(file);
    }

    private static IllegalArgumentException unreadable(String name, IOException e) {
        return new IllegalArgumentException(name + " cannot be read (" + switch (e) {
            case NoSuchFileException absent -> "no such file";
            case AccessDeniedException denied -> "permission denied";
            default -> Causes.of(e);
        } + "); check its path and rights", e);
    }
}
