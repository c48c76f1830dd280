package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;

import io.balsa.raft.shared.Causes;

/** Reads certificates, secrets and settings. Every failure is an {@link IllegalArgumentException} of one line. */
public final class SmallFiles {
    private static final int MAX_BYTES = 4 << 20;

    private SmallFiles() {
    }

    /**
     * Reads a file of UTF-8 text, without the byte order mark that some editors put first. Throws if the file is
     * unreadable, is longer than 4 MiB, or is recognised as UTF-16.
     */
    public static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            final byte[] bytes = in.readNBytes(MAX_BYTES);
            if (in.read() >= 0) {
                throw new IllegalArgumentException(file + " is longer than " + MAX_BYTES + " bytes; check its path");
            }
            final String text = new String(bytes, UTF_8);
            if (text.startsWith("\uFFFD\uFFFD") && text.indexOf('\0') >= 0) {
                throw new IllegalArgumentException(file + " is in UTF-16; save it as UTF-8");
            }
            return text.startsWith("\uFEFF") ? text.substring(1) : text;
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    /** Reads as {@link #read} does, but throws for a regular file whose POSIX permissions let every user read it. */
    public static String readSecret(Path file) {
        try {
            if (file.getFileSystem().supportedFileAttributeViews().contains("posix") && Files.isRegularFile(file)
                && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
                throw new IllegalArgumentException(file + " holds a secret and every user can read it; run chmod 600 "
                    + file);
            }
        } catch (IOException e) {
            throw unreadable(file, e);
        }
        return read(file);
    }

    private static IllegalArgumentException unreadable(Path file, IOException e) {
        return new IllegalArgumentException(file + " cannot be read (" + switch (e) {
            case NoSuchFileException absent -> "no such file";
            case AccessDeniedException denied -> "permission denied";
            default -> Causes.of(e);
        } + "); check its path and rights", e);
    }
}
