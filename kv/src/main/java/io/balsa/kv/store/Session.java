package io.balsa.kv.store;

import io.balsa.kv.data.Digest;
import io.balsa.kv.data.KvReply;

/** Holds one client's last executed sequence number, and the replies that its retries may still need. */
final class Session {
    private static final int INITIAL_SLOTS = 2;
    /** An empty ring buffer with more slots than this shrinks, since most sessions are idle. */
    private static final int KEPT_SLOTS = 64;
    /** The overhead that is charged for each kept reply, so that many small replies count too. */
    private static final int SLOT_BYTES = 24;

    final long client;
    /** The user that opened the session; see {@link Caller#owner}. */
    final long owner;
    /**
     * How often the sessions had been frozen, that is captured for a snapshot, when this object was made. After a later
     * freeze, a snapshot shares the object, so changes go to a copy.
     */
    final long freezes;
    /**
     * The neighbours in the order of last use. They change even when frozen, so a snapshot sorts by {@link #lastUse}.
     */
    Session older;
    Session newer;
    /** A counter value above that of all sessions used earlier. It is local: members need not agree on it. */
    long lastUse;
    private long lastSequence;
    /** A ring buffer of the replies {@code firstKept..lastSequence}. Its length is a power of two. */
    private KvReply[] replies;
    /**
     * The digest of each reply with its sequence number, indexed like {@code replies}; {@code keptDigest} is their sum.
     */
    private long[] replyDigests;
    private long keptDigest;
    private long firstKept;
    private long keptBytes;

    /** Makes a session that has executed up to {@code lastSequence}, 0 if it is new, and keeps no reply. */
    Session(long client, long owner, long lastSequence, long freezes) {
        this.client = client;
        this.owner = owner;
        this.freezes = freezes;
        this.lastSequence = lastSequence;
        this.firstKept = lastSequence + 1;
        this.replies = new KvReply[INITIAL_SLOTS];
        this.replyDigests = new long[INITIAL_SLOTS];
    }

    /**
     * Copies a session that a snapshot holds. The copy takes over {@code replyDigests}, which snapshots do not read.
     */
    Session(Session frozen, long freezes) {
        this.client = frozen.client;
        this.owner = frozen.owner;
        this.freezes = freezes;
        this.older = frozen.older;
        this.newer = frozen.newer;
        this.lastUse = frozen.lastUse;
        this.lastSequence = frozen.lastSequence;
        this.replies = frozen.replies.clone();
        this.replyDigests = frozen.replyDigests;
        this.keptDigest = frozen.keptDigest;
        this.firstKept = frozen.firstKept;
        this.keptBytes = frozen.keptBytes;
    }

    long lastSequence() {
        return lastSequence;
    }

    /** Returns the lowest sequence number whose reply is kept, or {@code lastSequence + 1} if there is none. */
    long firstKept() {
        return firstKept;
    }

    /** Returns the estimated heap bytes of the kept replies, including {@code SLOT_BYTES} for each. */
    long keptBytes() {
        return keptBytes;
    }

    /** Returns a hash of the id, the sequence numbers and the kept replies, and of {@code owner} unless that is 0. */
    long digest() {
        final long digest = Digest.of(Digest.of(client, lastSequence), Digest.of(firstKept, keptDigest));
        return owner == 0 ? digest : Digest.of(digest, owner);
    }

    /** Returns the reply of an executed sequence number, or null if it is no longer kept. */
    KvReply reply(long sequence) {
        return sequence < firstKept ? null : replies[slot(sequence)];
    }

    /**
     * Advances {@code lastSequence} and stores its {@code reply}, whatever the size. It then drops the oldest replies,
     * but never the new one, while the kept ones together exceed {@code maxReplies} or {@code maxBytes}.
     */
    void executed(KvReply reply, int maxReplies, long maxBytes) {
        lastSequence++;
        if (lastSequence - firstKept == replies.length) {
            grow();
        }
        replies[slot(lastSequence)] = reply;
        replyDigests[slot(lastSequence)] = Digest.of(lastSequence, Digest.of(reply));
        keptDigest += replyDigests[slot(lastSequence)];
        keptBytes += SLOT_BYTES + reply.keptBytes();
        while (firstKept < lastSequence && (lastSequence - firstKept >= maxReplies || keptBytes > maxBytes)) {
            dropOldest();
        }
    }

    /**
     * Drops the replies up to and including {@code acknowledged}, which the client has received. A ring buffer that is
     * then empty shrinks if it has more than {@code KEPT_SLOTS} slots.
     */
    void acknowledge(long acknowledged) {
        while (firstKept <= lastSequence && firstKept <= acknowledged) {
            dropOldest();
        }
        if (firstKept > lastSequence && replies.length > KEPT_SLOTS) {
            replies = new KvReply[INITIAL_SLOTS];
            replyDigests = new long[INITIAL_SLOTS];
        }
    }

    private void dropOldest() {
        final int slot = slot(firstKept);
        keptBytes -= SLOT_BYTES + replies[slot].keptBytes();
        replies[slot] = null;
        keptDigest -= replyDigests[slot];
        firstKept++;
    }

    /** Doubles the ring buffers. The caller has advanced {@code lastSequence}, and has yet to store its reply. */
    private void grow() {
        final KvReply[] oldReplies = replies;
        final long[] oldDigests = replyDigests;
        replies = new KvReply[oldReplies.length * 2];
        replyDigests = new long[replies.length];
        for (long sequence = firstKept; sequence < lastSequence; sequence++) {
            final int old = (int) sequence & oldReplies.length - 1;
            replies[slot(sequence)] = oldReplies[old];
            replyDigests[slot(sequence)] = oldDigests[old];
        }
    }

    private int slot(long sequence) {
        return (int) sequence & replies.length - 1;
    }
}
