package io.balsa.client;

import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.NullMarked;

/** Reports that the ports refused a call of {@link Admin}, or did not answer it in time. */
@NullMarked
public final class AdminException extends RaftException {
    private static final long serialVersionUID = 1L;

    private final boolean refusal;

    /** Takes one line that says what happened, and what to do. */
    public AdminException(String message, boolean refusal) {
        super(message);
        this.refusal = refusal;
    }

    /** Returns whether the key lacks the right, or the ports serve another group; else the time ran out. */
    public boolean isRefusal() {
        return refusal;
    }
}
