package io.balsa.raft.spi;

import org.jspecify.annotations.Nullable;

/**
 * Reports a failure that needs an operator. The message is one line: what happened, where, and what to do about it, fit
 * to be shown without the stack trace.
 */
public class RaftException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Takes one line that says what failed, and what to do. */
    public RaftException(String message) {
        super(message);
    }

    /** Takes the cause, and one line that says what failed and what to do. */
    public RaftException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
