package io.balsa.raft.spi;

import org.jspecify.annotations.Nullable;

/** Reports that this node's transport cannot work at all: a port in use, no memory for buffers, a dead media driver. */
public final class TransportException extends RaftException {
    private static final long serialVersionUID = 1L;

    /** Takes one line that says what failed, and what to do. */
    public TransportException(String message) {
        super(message);
    }

    /** Takes the cause, and one line that says what failed and what to do. */
    public TransportException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
