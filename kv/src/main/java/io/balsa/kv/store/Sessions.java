package io.balsa.kv.store;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

import io.balsa.kv.data.Digest;
import io.balsa.kv.data.HeapCost;
import io.balsa.kv.data.KvReply;
import org.agrona.collections.Long2ObjectHashMap;
import org.pcollections.TreePMap;

/**
 * Keeps the session table for exactly-once execution (thesis §6.3). The table is part of the replicated state: every
 * decision follows from log entries alone, so all replicas expire the same sessions and give the same replies. A
 * session's id is called {@code client}, and its {@code owner} is the user that opened it.
 *
 * <p>Everything is bounded: the sessions by number, the kept replies by number and bytes for each session and by bytes
 * for all. What does not fit any more is dropped oldest first, in the order of last use in the log. An entry may carry
 * an <em>allowance</em>, the memory that its command may take beside the state. For such an entry, sessions with many
 * reply bytes lose their replies first.
 *
 * <p>A snapshot freezes the table in constant time. Sessions are copy-on-write: a session is changed in place until the
 * table is frozen, and is then copied by the first command that changes it. The snapshot keeps the old object.
 */
public final class Sessions {
    /**
     * Bounds what the table keeps.
     *
     * @param sessions        how many sessions are open at once
     * @param replies         how many replies one session keeps; at least what a client has under way at once
     * @param replyBytes      the bytes of one session's replies; the newest reply is kept whatever its size
     * @param totalReplyBytes the bytes of the replies of all sessions
     */
    public record Bounds(int sessions, int replies, long replyBytes, long totalReplyBytes) {
        /** The bounds must be the same on every node, since they decide which commands are executed. */
        public static final Bounds DEFAULT = new Bounds(16_384, 1_024, 1 << 20, 64 << 20);
    }

    /**
     * A session that keeps more reply bytes than this loses its replies before the others do. That holds only for
     * entries with a memory allowance.
     */
    private static final int LONG_BYTES = 16 << 10;
    /** {@code strings} is rebuilt after it has grown by this much plus {@code heapBytes() / STALE_PART}. */
    private static final int STALE_BYTES = 256 << 10;
    private static final int STALE_PART = 16;

    private final Bounds bounds;
    private final Long2ObjectHashMap<Session> byClient = new Long2ObjectHashMap<>();
    /**
     * A persistent copy of {@code byClient} for snapshots. It changes only when a session is added, removed or copied.
     */
    private TreePMap<Long, Session> all = TreePMap.empty();
    private long freezes;
    /** The last value that was given to a {@code Session.lastUse}. */
    private long uses;
    /** The sentinel of a circular list of all sessions in the order of last use; {@code ends.newer} is the oldest. */
    final Session ends = new Session(0, 0, 0, 0);
    /** The session at which the search for replies to drop begins. No older session keeps any. */
    private Session oldestKeeping = ends;
    private long totalReplyBytes;
    /** How many sessions keep more than {@link #LONG_BYTES}. */
    private int keepingLong;
    /** The sum of the sessions' digests, and of those of each two neighbours in the ring, which give the order. */
    private long digest;
    /** The session whose command {@code admit} accepted last, in which {@code executed} stores the reply. */
    private Session executing;
    /** Interns the strings of kept replies. It is null while entries have an allowance, which bounds the copies. */
    private KeptStrings strings;
    /** The size of {@code strings} right after it was last rebuilt, or 0 if it is new. */
    private long collectedBytes;

    Sessions(Bounds bounds) {
        this.bounds = bounds;
        ends.older = ends;
        ends.newer = ends;
        digest = order(ends, ends);
    }

    long digest() {
        return digest;
    }

    int size() {
        return byClient.size();
    }

    /** Estimates the heap bytes of all sessions and their replies. */
    long heapBytes() {
        return HeapCost.sessions(byClient.size()) + totalReplyBytes;
    }

    /**
     * Opens a session, and replies with its id. If the table is full, the least recently used session expires.
     *
     * @param index the index of the log entry, which becomes the id, so that no id is used twice
     */
    KvReply open(long index, long owner) {
        if (byClient.size() == bounds.sessions) {
            remove(ends.newer);
        }
        add(new Session(index, owner, 0, freezes));
        return new KvReply.Int(index);
    }

    /**
     * Adds a session from a snapshot as the most recently used one. {@code kept} holds the replies of consecutive
     * commands, the last of which has {@code lastSequence}.
     */
    void restore(long client, long owner, long lastSequence, List<KvReply> kept) {
        final Session session = new Session(client, owner, lastSequence - kept.size(), freezes);
        for (final KvReply reply : kept) {
            session.executed(reply, Integer.MAX_VALUE, Long.MAX_VALUE); // the bounds were kept when it was executed
        }
        add(session);
    }

    /** Captures all sessions for a snapshot, in constant time. */
    Frozen freeze() {
        freezes++;
        return new Frozen(all);
    }

    /** Holds the sessions of one moment. Only their {@code older} and {@code newer} links may still change. */
    record Frozen(TreePMap<Long, Session> sessions) {
        /** Returns the sessions from the least to the most recently used. */
        List<Session> inOrderOfUse() {
            final List<Session> sorted = new ArrayList<>(sessions.values());
            sorted.sort(Comparator.comparingLong(session -> session.lastUse));
            return sorted;
        }
    }

    /** Forgets a session. Answers 1 if it was known, else 0. Another user's session counts as unknown, and stays. */
    KvReply close(long client, long owner) {
        final Session session = byClient.get(client);
        if (session == null || session.owner != owner) {
            return KvReply.Int.ZERO;
        }
        remove(session);
        return KvReply.Int.ONE;
    }

    /**
     * Decides whether a command is to be executed now, and drops the replies up to {@code acknowledged}. Another user's
     * session counts as unknown. A known session becomes the most recently used one, even if the command is refused. A
     * gap in the numbers gives SEQUENCE and drops no reply; a duplicate whose reply is gone gives STALE.
     *
     * @return null if the caller has to execute the command and then call {@link #executed}; otherwise the stored reply
     *         of a duplicate, or an error
     */
    KvReply admit(long client, long owner, long sequence, long acknowledged) {
        final Session known = byClient.get(client);
        if (known == null || known.owner != owner) {
            return new KvReply.Failure(KvReply.Code.SESSIONEXPIRED, "session " + client
                + " is not known, it expired or was closed; not executed this time");
        }
        final Session session = changeable(known);
        use(session);
        if (sequence > session.lastSequence() + 1) {
            return new KvReply.Failure(KvReply.Code.SEQUENCE, "session " + client + " expects "
                + (session.lastSequence() + 1) + ", not " + sequence + "; not executed");
        }
        adjustTotals(session, -1);
        // An acknowledgement counts only up to the last executed sequence number.
        session.acknowledge(acknowledged);
        adjustTotals(session, 1);
        if (sequence == session.lastSequence() + 1) {
            executing = session;
            return null;
        }
        final KvReply kept = session.reply(sequence);
        return kept != null ? kept : new KvReply.Failure(KvReply.Code.STALE, "session " + client + " executed "
            + sequence + " before, its reply is no longer kept; the last is " + session.lastSequence());
    }

    /**
     * Returns an equal reply whose short strings are interned in {@code strings}, and creates that table if it is null.
     * It serves entries without an allowance.
     */
    KvReply sharing(KvReply reply) {
        if (strings == null) {
            strings = new KeptStrings();
            collectedBytes = 0;
        }
        return strings.intern(reply);
    }

    /** Rebuilds {@code strings} from the kept replies, which frees the strings of dropped ones. */
    private void collectStrings() {
        strings = new KeptStrings();
        for (Session at = oldestKeeping; at != ends; at = at.newer) {
            for (long sequence = at.firstKept(); sequence <= at.lastSequence(); sequence++) {
                strings.add(at.reply(sequence));
            }
        }
        collectedBytes = strings.bytes();
    }

    /**
     * Stores the reply of the command that was admitted last, and drops older replies that exceed the bounds. An
     * allowance also discards {@code strings}; without one, that table is rebuilt once it has grown enough.
     *
     * @param allowance the entry's memory allowance, of which earlier replies may take half; 0 if it has none
     */
    void executed(KvReply reply, long allowance) {
        final long maxBytes =
            Math.min(allowance == 0 ? Long.MAX_VALUE : allowance / 2 + reply.keptBytes(), bounds.totalReplyBytes);
        adjustTotals(executing, -1);
        executing.executed(reply, bounds.replies, bounds.replyBytes);
        adjustTotals(executing, 1);
        if (oldestKeeping == ends) {
            oldestKeeping = executing;
        }
        if (allowance > 0) {
            dropLongReplies(maxBytes);
        }
        while (totalReplyBytes > maxBytes && oldestKeeping != executing) {
            oldestKeeping = changeable(oldestKeeping);
            dropReplies(oldestKeeping);
            oldestKeeping = oldestKeeping.newer;
        }
        if (allowance > 0) {
            strings = null;
        } else if (strings != null && strings.bytes() - collectedBytes > STALE_BYTES + heapBytes() / STALE_PART) {
            collectStrings();
        }
    }

    /**
     * Drops all replies of sessions that keep more than {@code LONG_BYTES}, the least recently used first. It spares
     * {@code executing}, and stops once {@code totalReplyBytes} fits {@code maxBytes} or no such session is left.
     */
    private void dropLongReplies(long maxBytes) {
        final int own = executing.keptBytes() > LONG_BYTES ? 1 : 0;
        Session at = oldestKeeping;
        while (totalReplyBytes > maxBytes && keepingLong > own) {
            if (at.keptBytes() > LONG_BYTES) {
                at = changeable(at);
                dropReplies(at);
            }
            at = at.newer;
        }
    }

    /** Drops all replies of a session, and updates the totals. The session must come from {@code changeable}. */
    private void dropReplies(Session session) {
        adjustTotals(session, -1);
        session.acknowledge(session.lastSequence());
        adjustTotals(session, 1);
    }

    /** Adds a session to both maps and the totals, as the most recently used one. */
    private void add(Session session) {
        byClient.put(session.client, session);
        all = all.plus(session.client, session);
        adjustTotals(session, 1);
        linkNewest(session);
    }

    /** Returns {@code session} for changing. If a snapshot may hold it, replaces it by a copy and returns the copy. */
    private Session changeable(Session session) {
        if (session.freezes == freezes) {
            return session;
        }
        final Session copy = new Session(session, freezes);
        copy.older.newer = copy;
        copy.newer.older = copy;
        if (oldestKeeping == session) {
            oldestKeeping = copy;
        }
        byClient.put(copy.client, copy);
        all = all.plus(copy.client, copy);
        return copy;
    }

    /** Makes {@code session} the most recently used one. */
    private void use(Session session) {
        if (session.newer != ends) {
            unlink(session);
            linkNewest(session);
        }
    }

    private void remove(Session session) {
        unlink(session);
        byClient.remove(session.client);
        all = all.minus(session.client);
        adjustTotals(session, -1);
    }

    /**
     * Subtracts {@code session} from the totals before it changes ({@code sign} -1), or adds it afterwards
     * ({@code sign} 1).
     */
    private void adjustTotals(Session session, int sign) {
        totalReplyBytes += sign * session.keptBytes();
        keepingLong += session.keptBytes() > LONG_BYTES ? sign : 0;
        digest += sign * session.digest();
    }

    /**
     * Takes the session out of the order of use, and updates {@code digest} and {@code oldestKeeping}. It stays in the
     * maps.
     */
    private void unlink(Session session) {
        if (oldestKeeping == session) {
            oldestKeeping = session.newer;
        }
        digest += order(session.older, session.newer) - order(session.older, session) - order(session, session.newer);
        session.older.newer = session.newer;
        session.newer.older = session.older;
    }

    /**
     * Appends the session to the order of use, and updates its {@code lastUse}, {@code digest} and
     * {@code oldestKeeping}.
     */
    private void linkNewest(Session session) {
        digest += order(ends.older, session) + order(session, ends) - order(ends.older, ends);
        session.older = ends.older;
        session.newer = ends;
        ends.older.newer = session;
        ends.older = session;
        session.lastUse = ++uses;
        if (oldestKeeping == ends) {
            oldestKeeping = session;
        }
    }

    /** Returns the digest of two neighbours in the list, by which the table's digest covers their order. */
    private static long order(Session older, Session newer) {
        return Digest.of(older.client, newer.client);
    }
}
