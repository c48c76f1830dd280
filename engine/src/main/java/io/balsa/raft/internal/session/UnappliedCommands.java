package io.balsa.raft.internal.session;

import java.util.Arrays;

import io.balsa.raft.CommandId;
import io.balsa.raft.spi.StateHash;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongArrayQueue;

/**
 * Remembers the ids of the commands that this leader has appended in its term and not applied yet, so that it appends
 * no copy of them. It keeps hashes: a command that is taken for a copy by mistake is sent again, like a lost one.
 *
 * <p>A command whose sequence exceeds all that wait in its session is an original. Such commands only join a queue, and
 * enter the hash table when a possible copy has to be looked up.
 */
final class UnappliedCommands {
    private static final long ABSENT = 0;
    /**
     * The number of slots over which sessions are spread by id. Sessions that share a slot only cause more look-ups.
     */
    private static final int SLOTS = 64;

    private final Long2LongHashMap indexByKey = new Long2LongHashMap(ABSENT);
    /** The keys of {@link #indexByKey}, by rising index. */
    private final LongArrayQueue keys = new LongArrayQueue();
    /**
     * Holds pairs of index and key for the commands that are newer than {@link #keys} and not in the hash table yet.
     */
    private final LongArrayQueue unhashed = new LongArrayQueue();
    /** These two arrays bound the sequences and indexes of the unapplied commands of each slot's sessions. */
    private final long[] highestSequences = new long[SLOTS];
    private final long[] highestIndexes = new long[SLOTS];
    private long term;

    /** Returns the hash of a command's session and sequence. It is odd, unlike the empty value of Agrona's queue. */
    static long keyOf(CommandId id) {
        return keyOf(id.session(), id.sequence());
    }

    private static long keyOf(long session, long sequence) {
        return StateHash.of(session, sequence) | 1;
    }

    /**
     * Records a command that is about to be appended at {@code index}, and returns true. Returns false instead if a
     * command with the same key is still unapplied. It first forgets the commands up to {@code appliedIndex}, or all
     * commands if {@code itsTerm} differs from the term of the last call.
     */
    boolean add(long session, long sequence, long index, long itsTerm, long appliedIndex) {
        if (itsTerm != term) { // another leader may have replaced the entries
            term = itsTerm;
            indexByKey.clear();
            keys.clear();
            unhashed.clear();
            Arrays.fill(highestIndexes, 0);
        }
        forgetUpTo(appliedIndex);
        final int slot = (int) (session >>> 1) & (SLOTS - 1); // nearly all ids are odd
        final boolean isHighest = highestIndexes[slot] <= appliedIndex || sequence > highestSequences[slot];
        highestIndexes[slot] = index;
        if (isHighest) {
            highestSequences[slot] = sequence;
            unhashed.addLong(index);
            unhashed.addLong(keyOf(session, sequence));
            return true;
        }
        while (!unhashed.isEmpty()) {
            final long itsIndex = unhashed.removeLong();
            putIfAbsent(unhashed.removeLong(), itsIndex);
        }
        return putIfAbsent(keyOf(session, sequence), index);
    }

    private void forgetUpTo(long appliedIndex) {
        while (!keys.isEmpty() && indexByKey.get(keys.peekLong()) <= appliedIndex) {
            indexByKey.remove(keys.removeLong());
        }
        while (!unhashed.isEmpty() && unhashed.peekLong() <= appliedIndex) {
            unhashed.removeLong();
            unhashed.removeLong();
        }
    }

    /** Adds {@code key} to the hash table and its queue, and returns true. Returns false if it is there already. */
    private boolean putIfAbsent(long key, long index) {
        return indexByKey.putIfAbsent(key, index) == ABSENT && keys.offerLong(key);
    }
}
