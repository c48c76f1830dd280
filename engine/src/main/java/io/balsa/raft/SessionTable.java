package io.balsa.raft;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

import io.balsa.raft.spi.StateHash;
import io.balsa.raft.spi.StateMachine;

/**
 * Holds the open sessions and their replies. Every change follows from the log alone. A snapshot has, big endian:
 *
 * <pre>
 *  | version 1 | limit of sessions 4 | limit of replies 4 | count 4 | sessions, least recently used first |
 *  session   | id 8 | opener 8 | index of last use 8 | firstUnanswered 8 | count 4 | replies, by sequence |
 *  reply     | sequence 8 | index 8 | length 4, -1 for null, -2 for lost | bytes |
 * </pre>
 *
 * The digest leaves out the bytes of replies: a newer version of a program may encode more in them.
 */
final class SessionTable {
    /** In place of the bytes of a reply that could not be encoded; compared by identity. */
    static final byte[] LOST = new byte[0];

    private static final int VERSION = 1;
    private static final int NULL = -1;
    private static final int LOST_LENGTH = -2;

    /** Least recently used first. */
    private final LinkedHashMap<Long, Session> sessions = new LinkedHashMap<>();
    private final Map<Long, Long> idByOpener = new HashMap<>();
    private SessionLimits limits = SessionLimits.DEFAULT;
    private int replyCount;
    private long sum;

    /** The reply to the command that was applied at {@code index}; {@code bytes} is null where the reply was. */
    record Reply(long sequence, long index, byte[] bytes) {
        private long digest(long session) {
            return StateHash.of(session, StateHash.of(sequence, index));
        }
    }

    /** One client's session, opened by the request that {@code opener} names. Only the table changes its replies. */
    record Session(long id, long opener, long usedIndex, long firstUnanswered, NavigableMap<Long, Reply> replies) {
        private long digest() {
            return StateHash.of(StateHash.of(id, usedIndex), firstUnanswered);
        }
    }

    boolean isEmpty() {
        return sessions.isEmpty();
    }

    /**
     * Returns the positive id of this request's session, and opens it if needed. The id depends on the index, so a late
     * copy of the request cannot revive a session that has expired.
     */
    long open(long index, long origin, long ticket, SessionLimits newLimits) {
        final long opener = StateHash.of(origin, ticket);
        if (idByOpener.containsKey(opener)) {
            return idByOpener.get(opener);
        }
        long id = StateHash.of(origin, index) >>> 2 | 1;
        while (sessions.containsKey(id)) {
            id++;
        }
        limits = newLimits;
        add(new Session(id, opener, index, 1, new TreeMap<>()));
        expire();
        return id;
    }

    /** Marks the command's session as used and discards the replies that it gives up. Null: there is no session. */
    Session use(CommandId id, long index) {
        final Session before = sessions.remove(id.session());
        if (before == null) {
            return null;
        }
        sum -= before.digest();
        final Session session =
            new Session(before.id, before.opener, index,
                Math.max(before.firstUnanswered, id.firstUnanswered()), before.replies);
        add(session);
        discard(session, session.replies.headMap(session.firstUnanswered));
        return session;
    }

    /** Keeps a reply. Sessions may expire for it, its own too. */
    void keep(Session session, Reply reply) {
        session.replies.put(reply.sequence, reply);
        sum += reply.digest(session.id);
        replyCount++;
        expire();
    }

    private void add(Session session) {
        sessions.put(session.id, session);
        idByOpener.put(session.opener, session.id);
        sum += session.digest();
    }

    private void expire() {
        while (sessions.size() > limits.sessions()) {
            remove(sessions.firstEntry().getValue());
        }
        while (replyCount > limits.replies()) {
            remove(Collections.max(sessions.values(),
                Comparator.<Session>comparingInt(one -> one.replies.size()).thenComparingLong(one -> -one.usedIndex)));
        }
    }

    private void remove(Session session) {
        sessions.remove(session.id);
        idByOpener.remove(session.opener);
        sum -= session.digest();
        discard(session, session.replies);
    }

    private void discard(Session session, Map<Long, Reply> replies) {
        for (final Reply reply : replies.values()) {
            sum -= reply.digest(session.id);
            replyCount--;
        }
        replies.clear();
    }

    long digest() {
        return StateHash.of(sum, StateHash.of(limits.sessions(), limits.replies()));
    }

    /** Copies the references to all sessions and replies, whose number the limits bound. */
    StateMachine.View freeze() {
        final SessionLimits frozenLimits = limits;
        final List<Session> frozen = List.copyOf(sessions.values());
        final List<List<Reply>> replies = frozen.stream().map(one -> List.copyOf(one.replies.values())).toList();
        return stream -> {
            final DataOutputStream out = new DataOutputStream(stream);
            out.writeByte(VERSION);
            out.writeInt(frozenLimits.sessions());
            out.writeInt(frozenLimits.replies());
            out.writeInt(frozen.size());
            for (int i = 0; i < frozen.size(); i++) {
                write(frozen.get(i), replies.get(i), out);
            }
        };
    }

    private static void write(Session session, List<Reply> replies, DataOutputStream out) throws IOException {
        out.writeLong(session.id);
        out.writeLong(session.opener);
        out.writeLong(session.usedIndex);
        out.writeLong(session.firstUnanswered);
        out.writeInt(replies.size());
        for (final Reply reply : replies) {
            out.writeLong(reply.sequence);
            out.writeLong(reply.index);
            out.writeInt(reply.bytes == null ? NULL : reply.bytes == LOST ? LOST_LENGTH : reply.bytes.length);
            if (reply.bytes != null) {
                out.write(reply.bytes);
            }
        }
    }

    static SessionTable read(DataInputStream in) throws IOException {
        final int version = in.readUnsignedByte();
        if (version != VERSION) {
            throw new IOException("its sessions are of version " + version + ", this program reads " + VERSION);
        }
        final SessionTable table = new SessionTable();
        table.limits = new SessionLimits(in.readInt(), in.readInt());
        for (int sessionsLeft = in.readInt(); sessionsLeft > 0; sessionsLeft--) {
            final Session session =
                new Session(in.readLong(), in.readLong(), in.readLong(), in.readLong(), new TreeMap<>());
            table.add(session);
            for (int repliesLeft = in.readInt(); repliesLeft > 0; repliesLeft--) {
                table.keep(session, new Reply(in.readLong(), in.readLong(), readBytes(in)));
            }
        }
        return table;
    }

    private static byte[] readBytes(DataInputStream in) throws IOException {
        final int length = in.readInt();
        if (length == NULL) {
            return null;
        }
        if (length == LOST_LENGTH) {
            return LOST;
        }
        final byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("it ends within a reply");
        }
        return bytes;
    }
}
