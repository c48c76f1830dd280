package io.balsa.raft;

import java.util.NavigableSet;
import java.util.TreeSet;

import org.jspecify.annotations.NullMarked;

/**
 * Numbers the commands that several threads submit in one session, at members or through remote clients. It keeps
 * {@link CommandId#firstUnanswered} at the oldest unfinished command, so commands may overtake each other.
 *
 * <pre>{@code
 * CommandId id = shared.next();
 * try {
 *     return node.submit(id, command, timeout); // and any retries with the same id
 * } finally {
 *     shared.finish(id);
 * }
 * }</pre>
 *
 * <p>All methods are thread-safe. The numbers live in this object, so a session has one such object, and a restarted
 * program opens a new session.
 */
@NullMarked
public final class SharedSession {
    private final long session;
    private final NavigableSet<Long> unfinished = new TreeSet<>();
    private long last;

    /** Takes over a new session, from {@link RaftNode#openSession} or a client's, and numbers its commands from 1. */
    public SharedSession(long session) {
        this.session = session;
    }

    /** Returns the session's id, as {@link RaftNode#closeSession} needs it. */
    public long session() {
        return session;
    }

    /** Returns the id for a new command. Pass it to {@link #finish} in the end, also after an exception. */
    public synchronized CommandId next() {
        unfinished.add(++last);
        return new CommandId(session, last, unfinished.first());
    }

    /**
     * Ends a command after its last attempt, so that the group may discard its reply. Until then the group keeps all
     * later replies too, and the session can expire by {@link SessionLimits#replies}. A command whose outcome is still
     * unknown may yet be applied. A second call for an id does nothing.
     *
     * @throws IllegalArgumentException if {@link #next} has not returned that id
     */
    public synchronized void finish(CommandId id) {
        if (id.session() != session || id.sequence() > last) {
            throw new IllegalArgumentException(
                "finish: " + id + " is not from this SharedSession, which is at sequence "
                    + last + " of session " + session + "; pass an id that next() has returned");
        }
        unfinished.remove(id.sequence());
    }
}
