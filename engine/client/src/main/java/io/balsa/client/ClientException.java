package io.balsa.client;

import java.util.Objects;

import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reports why a call of a {@link BalsaClient} failed. Programs decide by its {@link #kind}, as messages may change. */
@NullMarked
public class ClientException extends RaftException {
    private static final long serialVersionUID = 1L;

    private final Kind kind;

    /**
     * Classifies failures by what the caller should do about them. A port is the {@code ClientPort} through which a
     * node serves clients.
     */
    public enum Kind {
        /** A port or the client itself has too much work. Pause, and ask less often. */
        OVERLOADED,
        /** The time ran out: the ports are silent or lack the key, the group has no leader, or the call is slow. */
        TIMEOUT,
        /** The client's key lacks the right or is for other groups, or the port's check refuses it the command. */
        FORBIDDEN,
        /** The client is closed, or has stopped by itself. Open another. */
        CLOSED,
        /** The calling thread was interrupted, and its interrupt flag is still set. */
        INTERRUPTED,
        /** The ports lack the group, the query or the call; or the group was restored or deleted. */
        NOT_SERVED,
        /** Any other failure, such as a message that is unreadable or too long, or a query that throws. */
        FAILED
    }

    /** Creates an exception whose {@code message} says in one line what happened, and what to do. */
    public ClientException(Kind kind, String message) {
        super(message);
        this.kind = Objects.requireNonNull(kind, "kind");
    }

    /** Creates an exception with a cause. {@code message} says in one line what happened, and what to do. */
    public ClientException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = Objects.requireNonNull(kind, "kind");
    }

    /** Returns the kind of the failure. */
    public Kind kind() {
        return kind;
    }
}
