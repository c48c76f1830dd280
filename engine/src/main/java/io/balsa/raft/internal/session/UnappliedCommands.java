package io.balsa.raft.internal.session;

import io.balsa.raft.CommandId;
import io.balsa.raft.spi.StateHash;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongArrayQueue;

/**
 * Remembers the ids of the commands that this leader has appended in its term and not applied yet, so that it appends
 * no copy of them. It keeps hashes: a command that is taken for a copy by mistake is sent again, like a lost one.
 */
final class UnappliedCommands {
    private static final long ABSENT = 0;

    private final Long2LongHashMap indexes = new Long2LongHashMap(ABSENT);
    /** The keys of {@link #indexes}, by rising index. */
    private final LongArrayQueue keys = new LongArrayQueue();
    private long term;

    /** Returns the hash of a command's session and sequence. It is odd, unlike the empty value of Agrona's queue. */
    static long keyOf(CommandId id) {
        return StateHash.of(id.session(), id.sequence()) | 1;
    }

    /** Notes that a command is about to be appended at this index. Returns false if its original waits already. */
    boolean add(CommandId id, long index, long itsTerm, long appliedIndex) {
        if (itsTerm != term) { // another leader may have replaced the entries
            term = itsTerm;
            indexes.clear();
            keys.clear();
        }
        while (!keys.isEmpty() && indexes.get(keys.peekLong()) <= appliedIndex) {
            indexes.remove(keys.removeLong());
        }
        final long key = keyOf(id);
        return indexes.putIfAbsent(key, index) == ABSENT && keys.offerLong(key);
    }
}
