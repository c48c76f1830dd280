package io.balsa.raft.shared;

import java.io.EOFException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Locale;
import java.util.concurrent.TimeoutException;

import org.jspecify.annotations.Nullable;

/** Puts the cause of a failure into words for an operator, who knows files and sockets but no Java classes. */
public final class Causes {
    /** Bounds the walk along a chain of causes, which may be cyclic. */
    private static final int MAX_DEPTH = 16;

    private Causes() {
    }

    /**
     * Returns the cause in one line, such as "/data/vote: permission denied". Only a defect of a program, such as a
     * null pointer, keeps the name of its class, which its report needs. Wrappers without a message of their own are
     * skipped; the first exception that has one is described, or else the innermost. Null gives "no reason was given".
     */
    public static String of(@Nullable Throwable thrown) {
        if (thrown == null) {
            return "no reason was given";
        }
        Throwable cause = thrown;
        for (int depth = 0; depth < MAX_DEPTH; depth++) {
            final Throwable inner = cause.getCause();
            if (inner == null || !(cause.getMessage() == null || cause.getMessage().equals(inner.toString()))) {
                break;
            }
            cause = inner;
        }
        return text(cause).strip().lines().findFirst().orElse("");
    }

    private static String text(Throwable cause) {
        if (isDefect(cause)) {
            return cause.toString();
        }
        final String message = cause.getMessage();
        if (message == null || message.isBlank()) {
            return kind(cause);
        }
        final boolean isOnlyAName = (cause instanceof FileSystemException failure && failure.getReason() == null)
            || (cause instanceof UnknownHostException && !message.contains(" "));
        return isOnlyAName ? message + ": " + kind(cause)
            : cause instanceof OutOfMemoryError ? "out of memory: " + message : message;
    }

    /**
     * Returns whether the type of {@code cause} points to a bug in a program rather than to its surroundings.
     * {@code IllegalArgumentException} and {@code IllegalStateException} do not count as bugs.
     */
    private static boolean isDefect(Throwable cause) {
        return cause instanceof NullPointerException || cause instanceof IndexOutOfBoundsException
            || cause instanceof ClassCastException || cause instanceof ArithmeticException
            || cause instanceof AssertionError || cause instanceof LinkageError
            || cause instanceof ReflectiveOperationException;
    }

    private static String kind(Throwable cause) {
        return switch (cause) {
            case NoSuchFileException missing -> "no such file or directory";
            case AccessDeniedException denied -> "permission denied";
            case FileAlreadyExistsException taken -> "it exists already";
            case NotDirectoryException file -> "not a directory";
            case DirectoryNotEmptyException full -> "directory not empty";
            case EOFException ended -> "it ended early";
            case CharacterCodingException garbled -> "it is not text in the expected encoding";
            case UnknownHostException unknown -> "unknown host";
            case UnresolvedAddressException unknown -> "unknown host";
            case ConnectException refused -> "no connection";
            case SocketTimeoutException late -> "timed out";
            case TimeoutException late -> "timed out";
            case ClosedByInterruptException interrupted -> "interrupted";
            case InterruptedIOException interrupted -> "interrupted";
            case ClosedChannelException closed -> "it was closed";
            default -> inWords(cause.getClass().getSimpleName());
        };
    }

    /**
     * Turns a simple class name into lower-case words without its suffix, such as "read only file system" for
     * {@code ReadOnlyFileSystemException}.
     */
    private static String inWords(String type) {
        final String words = type.replaceFirst("(IO)?(Exception|Error)$", "").replaceAll("(?<=[a-z])(?=[A-Z])", " ");
        return words.isEmpty() ? "no reason was given" : words.toLowerCase(Locale.ROOT);
    }
}
