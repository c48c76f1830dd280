package limits;

import java.io.DataInput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.IntSummaryStatistics;

import io.balsa.raft.spi.StateHash;
import io.balsa.raft.spi.StateMachine;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongLongConsumer;

/**
 * Maps longs to longs in place, and freezes in constant time. The keys are spread over many small maps, so a write
 * copies or rehashes only one of them: 8 KiB with a million keys, and 64 KiB with ten million.
 *
 * <p>Invariant: {@code maps[i]} changes only while {@code owned[i]} is true, and no view holds an owned map. So a view
 * needs no lock, and outlasts any later freeze or restore.
 */
final class CopyOnWriteTable {
    /** Stands for an absent key, so it is the one value that {@link #put} must never get. */
    static final long MISSING = -1;

    private static final int INDEX_BITS = 12;
    private static final int FORMAT = 1;

    private final Long2LongHashMap[] maps = new Long2LongHashMap[1 << INDEX_BITS];
    private final boolean[] owned = new boolean[maps.length];
    private int size;
    /** The sum of the entries' digests, which is the same in any order of insertion. */
    private long digests;

    CopyOnWriteTable() {
        clear();
        freeze(); // a JVM's first call links the view's code, for milliseconds in which commands would wait
    }

    long get(long key) {
        return maps[indexOf(key)].get(key);
    }

    void put(long key, long value) {
        final long old = writable(key).put(key, value);
        if (old == MISSING) {
            size++;
        } else {
            digests -= StateHash.of(key, old);
        }
        digests += StateHash.of(key, value);
    }

    /** Removes a key, and returns whether it was present. */
    boolean remove(long key) {
        if (get(key) == MISSING) {
            return false;
        }
        digests -= StateHash.of(key, writable(key).remove(key));
        size--;
        return true;
    }

    int size() {
        return size;
    }

    long hash() {
        return StateHash.of(size, digests);
    }

    StateMachine.View freeze() {
        Arrays.fill(owned, false);
        final Long2LongHashMap[] frozen = maps.clone();
        return (OutputStream out) -> write(frozen, new DataOutputStream(out));
    }

    /**
     * Replaces the entries by those that a view wrote. It drops the old ones first, so that the heap holds one set. It
     * reads only the view's bytes, so a snapshot may hold more behind them, such as a second table.
     */
    void restore(DataInput in) throws IOException {
        final int format = in.readInt();
        if (format != FORMAT) {
            throw new IOException("the snapshot has the unknown format " + format + "; run the release that wrote it");
        }
        clear();
        for (int left = in.readInt(); left > 0; left--) {
            put(in.readLong(), in.readLong());
        }
    }

    /**
     * Chooses a key's map by a hash that is unrelated to Agrona's. With the low bits of Agrona's own, all keys of a map
     * would compete for one slot.
     */
    static int indexOf(long key) {
        return (int) (StateHash.of(key, 0) >>> (Long.SIZE - INDEX_BITS));
    }

    private Long2LongHashMap writable(long key) {
        final int index = indexOf(key);
        if (!owned[index]) {
            maps[index] = new Long2LongHashMap(maps[index]); // only reads the original, as a view's writer does
            owned[index] = true;
        }
        return maps[index];
    }

    private void clear() {
        Arrays.fill(maps, new Long2LongHashMap(MISSING)); // one will do, since a write copies it first
        Arrays.fill(owned, false);
        size = 0;
        digests = 0;
    }

    /** Writes each map in the order of its keys, since its own order depends on its history. */
    private static void write(Long2LongHashMap[] frozen, DataOutputStream out) throws IOException {
        final IntSummaryStatistics sizes = Arrays.stream(frozen).mapToInt(Long2LongHashMap::size).summaryStatistics();
        final LongBuffer keys = LongBuffer.allocate(sizes.getMax());
        final LongLongConsumer collect = (key, value) -> keys.put(key);
        out.writeInt(FORMAT);
        out.writeInt(Math.toIntExact(sizes.getSum()));
        for (final Long2LongHashMap map : frozen) {
            keys.clear();
            map.forEachLong(collect); // Agrona reuses a map's iterator, so two views would share it
            Arrays.sort(keys.array(), 0, map.size());
            for (int i = 0; i < map.size(); i++) {
                out.writeLong(keys.get(i));
                out.writeLong(map.get(keys.get(i)));
            }
        }
    }
}
