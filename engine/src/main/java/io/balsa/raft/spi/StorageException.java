package io.balsa.raft.spi;

import org.jspecify.annotations.Nullable;

/**
 * Reports that a disk operation failed. After a failed write or force the log is poisoned: nothing it accepted since
 * counts as durable, nothing is tried again, and the node must stop.
 */
public final class StorageException extends RaftException {
    private static final long serialVersionUID = 1L;

    /** Takes one line that says what failed, and what to do. */
    public StorageException(String message) {
        super(message);
    }

    /**
     * Takes the cause, and one line of the form "what failed; what to do". If the cause is a lack of file descriptors,
     * advice on that replaces the part after the last semicolon, or is appended if there is none.
     */
    public StorageException(String message, @Nullable Throwable cause) {
        super(lacksDescriptors(cause) ? withAdviceOnDescriptors(message) : message, cause);
    }

    /** The JDK reveals a lack of file descriptors only in the message, in the words of glibc or musl. */
    private static boolean lacksDescriptors(@Nullable Throwable cause) {
        return cause != null && (String.valueOf(cause.getMessage()).contains("Too many open files")
            || String.valueOf(cause.getMessage()).contains("No file descriptors available")
            || lacksDescriptors(cause.getCause()));
    }

    /** Replaces the part after the last semicolon, which would blame the disk. */
    private static String withAdviceOnDescriptors(String message) {
        return message.replaceFirst("; [^;]*$", "")
            + "; the process is out of file descriptors: raise its limit (ulimit -n) and start it again";
    }
}
