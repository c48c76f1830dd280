package io.balsa.raft.shared;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileLockInterruptionException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

import io.balsa.raft.spi.LogCorruptException;
import org.jspecify.annotations.NullMarked;

/**
 * Tells damage to a file from a failure of the process that reads it.
 *
 * <p>Java reports most error numbers only as text, and this class knows the English texts. So some failures fit
 * neither kind, as most do in a locale that translates them. Code that moves, cuts, deletes or ignores a file therefore
 * asks {@link #isDamage}, which needs evidence. Every other failure ends the call.
 *
 * <p>All predicates look through the chain of causes.
 */
@NullMarked
public final class FileFailures {
    /** Follows the path in the message of a backup that could not be written, by which callers recognize that. */
    public static final String CANNOT_BE_WRITTEN = " cannot be written: ";

    /** Bounds the walk along a chain of causes, which may be cyclic. */
    private static final int MAX_DEPTH = 16;
    /** EIO in glibc and musl, the errors of a bad medium, checksum or inode, and those of a file of the wrong type. */
    private static final List<String> DAMAGE = List.of("Input/output error", "I/O error", "No data available",
        "Bad message", "Structure needs cleaning", "Is a directory", "Not a directory");
    private static final List<String> NO_DESCRIPTORS =
        List.of("Too many open files", "Too many open files in system", "No file descriptors available");
    private static final List<String> NO_MEMORY = List.of("Cannot allocate memory", "Out of memory");
    private static final List<String> STALE = List.of("Stale file handle", "Stale NFS file handle");
    /** What the JDK appends to ELOOP in every locale, and the errors of a dead FUSE or SMB mount. */
    private static final List<String> UNREACHABLE =
        List.of("unable to access attributes of symbolic link", "Transport endpoint is not connected", "Host is down");

    private FileFailures() {
    }

    /** Returns whether {@code failure} proves that a file is missing, has wrong bytes, or lies on a failing device. */
    public static boolean isDamage(Throwable failure) {
        return !isOfProcess(failure) && chain(failure).anyMatch(FileFailures::showsDamage);
    }

    /** Throws {@code failure} unless it {@linkplain #isDamage is damage}. */
    public static <T extends Throwable> void rethrowUnlessDamage(T failure) throws T {
        if (!isDamage(failure)) {
            throw failure;
        }
    }

    /**
     * Returns whether {@code failure} is known to be an interrupt, or a lack of descriptors, memory or mappings. False
     * proves nothing about the file.
     */
    public static boolean isOfProcess(Throwable failure) {
        return chain(failure).anyMatch(cause -> cure(cause).isPresent());
    }

    /**
     * Returns whether a file could not be opened for lack of descriptors, so that the open may be repeated. It is false
     * for a failed write or force whatever its text, since the JDK names no file in those exceptions.
     */
    public static boolean lacksDescriptors(Throwable failure) {
        return chain(failure)
            .filter(cause -> cause instanceof FileSystemException || cause instanceof FileNotFoundException)
            .anyMatch(cause -> hasReason(cause, NO_DESCRIPTORS));
    }

    /** Returns the system's words for a lack of descriptors, if this failure's own message quotes them. */
    public static Optional<String> quotedShortage(Throwable failure) {
        return NO_DESCRIPTORS.stream().filter(String.valueOf(failure.getMessage())::contains).findFirst();
    }

    /** Throws {@code failure} unless it is an open that {@linkplain #lacksDescriptors lacks descriptors}. */
    public static <T extends Throwable> void rethrowUnlessShortage(T failure) throws T {
        if (!lacksDescriptors(failure)) {
            throw failure;
        }
    }

    /** Returns whether a file server no longer knows the file, as after its deletion by another machine. */
    public static boolean isStale(Throwable failure) {
        return chain(failure).anyMatch(cause -> hasReason(cause, STALE));
    }

    /** Returns whether the path leads to no file, because of a loop of links or a mount that has lost its server. */
    public static boolean isUnreachable(Throwable failure) {
        return isStale(failure) || chain(failure).anyMatch(cause -> hasReason(cause, UNREACHABLE));
    }

    /** Returns what to do about a failure of the process, or {@code otherwise} for any other failure. */
    public static String advice(Throwable failure, String otherwise) {
        return chain(failure).flatMap(cause -> cure(cause).stream()).findFirst().orElse(otherwise);
    }

    /** Returns the end of a message: the cause in words, a semicolon, and the {@link #advice}. */
    public static String explain(Throwable failure, String otherwise) {
        return Causes.of(failure) + "; " + advice(failure, otherwise);
    }

    private static Stream<Throwable> chain(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_DEPTH);
    }

    private static Optional<String> cure(Throwable cause) {
        if (isInterrupt(cause)) {
            return Optional.of("try again on a thread that is not interrupted");
        }
        if (hasReason(cause, NO_DESCRIPTORS)) {
            return Optional.of("raise the limit of open files (ulimit -n), and try again");
        }
        if (hasReason(cause, List.of("Map failed"))) {
            return Optional.of("raise the limits of mappings (vm.max_map_count, ulimit -v), and try again");
        }
        return cause instanceof OutOfMemoryError || hasReason(cause, NO_MEMORY)
            ? Optional.of("give the process more memory, and try again") : Optional.empty();
    }

    private static boolean isInterrupt(Throwable cause) {
        return cause instanceof ClosedByInterruptException || cause instanceof FileLockInterruptionException
            || cause instanceof InterruptedException
            || (cause instanceof InterruptedIOException && !(cause instanceof SocketTimeoutException));
    }

    private static boolean showsDamage(Throwable cause) {
        return cause instanceof LogCorruptException || cause instanceof NoSuchFileException
            || cause instanceof NotDirectoryException || cause instanceof EOFException
            || cause instanceof CharacterCodingException || hasReason(cause, DAMAGE);
    }

    /** Compares the end of the text only, since a path may precede it. {@code java.io} adds parentheses. */
    private static boolean hasReason(Throwable cause, List<String> reasons) {
        final String text = cause instanceof FileSystemException named ? named.getReason() : cause.getMessage();
        if (!(cause instanceof IOException) || text == null) {
            return false;
        }
        final int end = text.length() - (text.endsWith(")") ? 1 : 0);
        return reasons.stream()
            .anyMatch(reason -> text.regionMatches(true, end - reason.length(), reason, 0, reason.length()));
    }
}
