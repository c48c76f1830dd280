package io.balsa.raft.internal.session;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * Holds the header of the latest command of any session. An entry of operation {@code NEXT} directly behind it has the
 * same header, with the next ticket and sequence. The leader keeps one as it appends, and each member as it applies.
 *
 * <p><b>Invariant: every member gives a {@code NEXT} entry exactly the header that its leader left out.</b> The rules
 * of sessions then see the whole header, so no command reaches another session or is applied twice. It holds because:
 * <ol>
 *   <li>Only the leader writes {@code NEXT}, and it accepts none from a peer.
 *   <li>It compares with the entry that it has appended at the index before, in the same term. A dropped copy is never
 *       noted, and an entry of another kind or a new term ends the run. By log matching, every log with the entry has
 *       that predecessor, whatever was truncated.
 *   <li>A member notes every command's header, even if it is a repeat, is passed over, or has lost its session.
 *   <li>Snapshots and marks of states on disk hold that header from {@code Levels.RUNS} on, and the leader begins runs
 *       only once that level is committed.
 * </ol>
 *
 * Stored, big endian:
 *
 * <pre>
 *  | index 8 | ordered 1 | origin 8 | ticket 8 | session 8 | sequence 8 | firstUnanswered 8 |
 * </pre>
 */
final class LastHeader {
    private static final long NONE = -1;

    private long index = NONE;
    private boolean isOrdered;
    private long origin;
    private long ticket;
    private long session;
    private long sequence;
    private long firstUnanswered;

    boolean isEmpty() {
        return index == NONE;
    }

    void clear() {
        index = NONE;
    }

    void note(long itsIndex, SessionEntry command) {
        index = itsIndex;
        isOrdered = command.isOrdered();
        origin = command.origin();
        ticket = command.ticket();
        session = command.session();
        sequence = command.sequence();
        firstUnanswered = command.firstUnanswered();
    }

    /** Returns whether {@code NEXT} at {@code nextIndex} would stand for the header of {@code command}. */
    boolean implies(long nextIndex, SessionEntry command) {
        return nextIndex == index + 1
            && command.session() == session
            && command.sequence() == sequence + 1
            && command.firstUnanswered() == firstUnanswered && command.isOrdered() == isOrdered
            && command.origin() == origin && command.ticket() == ticket + 1;
    }

    /**
     * Gives the {@code NEXT} entry at {@code nextIndex} its header.
     *
     * @throws BrokenRunException if no command precedes it
     */
    void complete(long nextIndex, SessionEntry next) {
        if (nextIndex != index + 1) {
            throw new BrokenRunException(nextIndex);
        }
        next.setHeader(isOrdered, origin, ticket + 1, session, sequence + 1, firstUnanswered);
    }

    LastHeader copy() {
        final LastHeader copy = new LastHeader();
        copy.note(index, new SessionEntry().setHeader(isOrdered, origin, ticket, session, sequence, firstUnanswered));
        return copy;
    }

    void writeTo(DataOutputStream out) throws IOException {
        out.writeLong(index);
        out.writeBoolean(isOrdered);
        out.writeLong(origin);
        out.writeLong(ticket);
        out.writeLong(session);
        out.writeLong(sequence);
        out.writeLong(firstUnanswered);
    }

    void readFrom(DataInputStream in) throws IOException {
        index = in.readLong();
        isOrdered = in.readBoolean();
        origin = in.readLong();
        ticket = in.readLong();
        session = in.readLong();
        sequence = in.readLong();
        firstUnanswered = in.readLong();
    }
}
