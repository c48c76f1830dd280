package io.balsa.raft.internal.session;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;

import io.balsa.raft.RaftMetrics;
import io.balsa.raft.shared.MemoryBudget;

/**
 * Bounds the bytes of the replies that one member keeps, in its {@link SessionTable} and in the views of it that are
 * frozen for snapshots. It drops bytes only, so the replicated state and its digest do not depend on it.
 *
 * <p>Replies that only a view holds go first. Of the others, the one with the greatest product of length and age goes:
 * a busy client gives up its replies early, so old ones are most likely abandoned. Replies whose lengths have the same
 * highest bit share a ring, in the order of arrival, and only the oldest of each ring is considered.
 *
 * <p>Belongs to the thread that calls the state machine, except where it says otherwise.
 */
final class ReplyBudget {
    /** Replies up to this length are bounded by their number alone, since their bookkeeping outweighs them. */
    private static final int MAX_UNCOUNTED_BYTES = 16;

    /** The configured bound on the held bytes. The host's {@code share} may allow less. */
    private final long maxBytes;
    /** Holds the sentinel of each ring, a circular list. A sentinel's {@code newer} is the ring's oldest reply. */
    private final Reply[] rings = new Reply[Integer.SIZE];
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private MemoryBudget.Share share = MemoryBudget.UNBOUNDED;
    /** The highest log index of a reply that has entered a ring. Ages are measured from it. */
    private long newestIndex;
    /** No frozen view holds a counted reply with a higher index. */
    private long frozenIndex;
    private int views;
    /** Null while there is no view. */
    private volatile Leftovers leftovers;

    /** The replies that have left the table while a view may hold them. */
    private static final class Leftovers {
        private final Queue<Reply> replies = new ArrayDeque<>();
        private final AtomicLong bytes = new AtomicLong();

        void add(Reply reply) {
            replies.add(reply);
            bytes.addAndGet(reply.bytes().length);
        }

        /** Does not count in {@code dropped}. */
        void dropOne() {
            final Reply reply = replies.remove();
            bytes.addAndGet(-reply.bytes().length);
            reply.dropBytes();
        }
    }

    ReplyBudget(long maxBytes) {
        this.maxBytes = maxBytes;
        for (int ring = 0; ring < rings.length; ring++) {
            final Reply ends = new Reply(0, 0, null);
            ends.older = ends;
            ends.newer = ends;
            rings[ring] = ends;
        }
    }

    /** Lowers the bound to what {@code hostShare} allows at each time. */
    void borrowFrom(MemoryBudget.Share hostShare) {
        share = hostShare;
    }

    /** Reports the held bytes to the host, and gives up those that the host has recalled. */
    void settle() {
        share.hold(heldBytes());
        if (share.isRecalled()) {
            makeRoom(share.allowance());
        }
    }

    /**
     * Counts a reply that has entered the table, which may cost it or others their bytes. One that exceeds the bound by
     * itself displaces no other.
     */
    void add(Reply reply) {
        final int length = reply.bytes() == null ? 0 : reply.bytes().length;
        if (length <= MAX_UNCOUNTED_BYTES) {
            return;
        }
        final long allowedBytes = Math.min(maxBytes, share.allowance());
        if (length > allowedBytes) {
            drop(reply);
            return;
        }
        newestIndex = Math.max(newestIndex, reply.index());
        final Reply ends = rings[Integer.numberOfLeadingZeros(length)];
        reply.older = ends.older;
        reply.newer = ends;
        ends.older.newer = reply;
        ends.older = reply;
        bytes.setRelease(bytes.getPlain() + length);
        makeRoom(allowedBytes);
    }

    private void makeRoom(long allowedBytes) {
        final Leftovers ofViews = leftovers;
        while (ofViews != null && !ofViews.replies.isEmpty() && ofViews.bytes.get() + bytes.getPlain() > allowedBytes) {
            ofViews.dropOne();
        }
        while (bytes.getPlain() > allowedBytes) {
            final Reply reply = nextToDrop();
            unlink(reply);
            drop(reply);
        }
        share.hold(heldBytes());
    }

    /** Returns null if all rings are empty. */
    private Reply nextToDrop() {
        Reply chosen = null;
        for (final Reply ends : rings) {
            if (ends.newer != ends && (chosen == null || burden(ends.newer) > burden(chosen))) {
                chosen = ends.newer;
            }
        }
        return chosen;
    }

    private double burden(Reply reply) {
        return reply.bytes().length * (1.0 + (newestIndex - reply.index()));
    }

    /** The reply must be in no ring. */
    private void drop(Reply reply) {
        reply.dropBytes();
        dropped.setRelease(dropped.getPlain() + 1);
    }

    /**
     * Stops counting a reply that has left the table. If a view may hold it, its bytes go on counting among the
     * {@code leftovers}. Does nothing for a reply that is in no ring, such as a short or dropped one.
     */
    void remove(Reply reply) {
        if (reply.newer == null) {
            return;
        }
        unlink(reply);
        final Leftovers ofViews = leftovers;
        if (ofViews != null && reply.index() <= frozenIndex) {
            ofViews.add(reply);
        }
    }

    /** Stops counting the table's replies, except those that a view may hold. */
    void clear() {
        for (final Reply ends : rings) {
            while (ends.newer != ends) {
                remove(ends.newer);
            }
        }
    }

    private void unlink(Reply reply) {
        reply.older.newer = reply.newer;
        reply.newer.older = reply.older;
        reply.older = null;
        reply.newer = null;
        bytes.setRelease(bytes.getPlain() - reply.bytes().length);
    }

    /** Notes a view that holds the replies of the table until {@link #onReleased}. */
    synchronized void onFrozen() {
        frozenIndex = newestIndex;
        if (views++ == 0) {
            leftovers = new Leftovers();
        }
    }

    /** Notes the end of a view. Any thread may call it. The {@code leftovers} count until the last view has ended. */
    synchronized void onReleased() {
        if (--views == 0) {
            leftovers = null;
        }
    }

    /**
     * Returns the held bytes, their bound and the number of dropped replies. Any thread may call it. The bound is
     * {@code maxBytes}, even where the host allows less.
     */
    RaftMetrics.Replies read() {
        return new RaftMetrics.Replies(heldBytes(), maxBytes, dropped.get());
    }

    private long heldBytes() {
        final Leftovers ofViews = leftovers;
        return bytes.get() + (ofViews == null ? 0 : ofViews.bytes.get());
    }
}
