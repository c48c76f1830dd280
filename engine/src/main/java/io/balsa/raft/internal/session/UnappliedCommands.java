package io.balsa.raft.internal.session;

import java.util.ArrayDeque;
import java.util.Arrays;

import io.balsa.raft.spi.StateHash;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongArrayQueue;

/**
 * Remembers the ids of the commands that this leader has appended in its term and not applied yet, so that it appends
 * no copy of them. It keeps hashes: a command that is taken for a copy by mistake is sent again, like a lost one.
 *
 * <p>A member that is ahead of this leader's state machine may have applied the original already, so only a new entry
 * can answer its copy. That entry then counts as the original.
 *
 * <p>A command whose sequence exceeds all that wait in its session is an original. Such commands are noted as runs, and
 * enter the hash table when a possible copy has to be looked up.
 */
final class UnappliedCommands {
    /** Only this many of the log's last entries are remembered, since the log grows on beside a hung machine. */
    static final int MAX_ENTRIES = 1 << 17;
    private static final long ABSENT = 0;
    /**
     * The number of slots over which sessions are spread by id. Sessions that share a slot only cause more look-ups.
     */
    private static final int SLOTS = 64;

    private final Long2LongHashMap indexByKey = new Long2LongHashMap(ABSENT);
    /** The keys of {@link #indexByKey}, once for each of their entries, whose rising indexes are beside them. */
    private final LongArrayQueue keys = new LongArrayQueue();
    private final LongArrayQueue indexes = new LongArrayQueue();
    /** Holds the commands that are newer than {@link #keys} and not in the hash table yet. */
    private final ArrayDeque<Run> unhashed = new ArrayDeque<>();
    /** These two arrays bound the sequences and indexes of the unapplied commands of each slot's sessions. */
    private final long[] highestSequences = new long[SLOTS];
    private final long[] highestIndexes = new long[SLOTS];
    private long term;

    /** Stands for commands of one session with consecutive sequences at consecutive indexes. */
    private static final class Run {
        private final long session;
        private final long firstSequence;
        private final long firstIndex;
        private long lastIndex;

        Run(long session, long sequence, long index) {
            this.session = session;
            firstSequence = sequence;
            firstIndex = index;
            lastIndex = index;
        }

        long sequenceAt(long index) {
            return firstSequence + (index - firstIndex);
        }

        boolean goesOnWith(long itsSession, long sequence, long index) {
            return itsSession == session && index == lastIndex + 1 && sequence == sequenceAt(index);
        }
    }

    /** The key is odd, unlike the empty value of Agrona's queue. */
    private static long keyOf(long session, long sequence) {
        return StateHash.of(session, sequence) | 1;
    }

    /**
     * Records a command that is about to be appended at {@code index}, and returns true. Returns false instead if a
     * command with the same key lies beyond both applied indexes, this leader's and the sender's. All commands are
     * forgotten if {@code itsTerm} differs from the term of the last call.
     */
    boolean add(long session, long sequence, long index, long itsTerm, long leaderApplied, long senderApplied) {
        final long forgottenIndex = Math.max(leaderApplied, index - 1 - MAX_ENTRIES);
        if (itsTerm != term) { // another leader may have replaced the entries
            term = itsTerm;
            indexByKey.clear();
            keys.clear();
            indexes.clear();
            unhashed.clear();
            Arrays.fill(highestIndexes, 0);
        }
        final int slot = (int) (session >>> 1) & (SLOTS - 1); // nearly all ids are odd
        final boolean isHighest = highestIndexes[slot] <= forgottenIndex || sequence > highestSequences[slot];
        highestIndexes[slot] = index;
        if (isHighest) {
            highestSequences[slot] = sequence;
            final Run newest = unhashed.peekLast();
            if (newest != null && newest.goesOnWith(session, sequence, index)) {
                newest.lastIndex = index;
            } else {
                forgetUpTo(forgottenIndex);
                unhashed.add(new Run(session, sequence, index));
            }
            return true;
        }
        forgetUpTo(forgottenIndex);
        for (Run run = unhashed.poll(); run != null; run = unhashed.poll()) {
            for (long at = Math.max(run.firstIndex, forgottenIndex + 1); at <= run.lastIndex; at++) {
                put(keyOf(run.session, run.sequenceAt(at)), at);
            }
        }
        final long key = keyOf(session, sequence);
        final long originalIndex = indexByKey.get(key);
        if (originalIndex != ABSENT && originalIndex > senderApplied) {
            return false;
        }
        put(key, index);
        return true;
    }

    private void forgetUpTo(long index) {
        while (!indexes.isEmpty() && indexes.peekLong() <= index) {
            indexByKey.remove(keys.removeLong(), indexes.removeLong()); // a key with a later entry stays
        }
        while (!unhashed.isEmpty() && unhashed.element().lastIndex <= index) {
            unhashed.remove();
        }
    }

    private void put(long key, long index) {
        indexByKey.put(key, index);
        keys.addLong(key);
        indexes.addLong(index);
    }
}
