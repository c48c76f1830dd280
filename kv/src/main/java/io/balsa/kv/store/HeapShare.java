package io.balsa.kv.store;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;

import io.balsa.kv.data.HeapCost;

/**
 * Says how much of the heap the state may take. The rest is for requests and replies in flight, snapshots, and the
 * garbage collector.
 *
 * @param growth       the size in bytes beyond which a command that grows the state is refused before the log
 * @param capacity     the size in bytes beyond which the node stops; a node with less heap than others may reach it
 * @param withSnapshot the size in bytes that the state and a snapshot may take together, at most {@code capacity}
 */
public record HeapShare(long growth, long capacity, long withSnapshot) {
    /** A generous estimate of the heap that an empty node takes. */
    private static final long EMPTY_NODE_BYTES = 16 << 20;
    /** The smallest allowance is enough to rewrite the longest string. */
    private static final long MIN_ALLOWANCE = 3 << 20;
    /** The size that the launcher gives G1's regions on a small machine. */
    private static final long LARGE_REGION_BYTES = 8 << 20;
    private static final int ENOUGH_REGIONS = 256;

    public static final HeapShare UNLIMITED = new HeapShare(Long.MAX_VALUE, Long.MAX_VALUE);

    /** Creates a share in which a snapshot may fill the whole capacity. */
    public HeapShare(long growth, long capacity) {
        this(growth, capacity, capacity);
    }

    /** Returns the share of this JVM's heap. */
    public static HeapShare ofThisJvm() {
        final long heap = Runtime.getRuntime().maxMemory();
        final long old = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP).mapToLong(pool -> pool.getUsage().getMax()).max()
            .orElse(heap);
        return old > 0 && old < heap ? of(heap, old) : inRegions(heap, HeapCost.HERE.regionBytes());
    }

    /**
     * Returns the share of a heap that lasting objects may fill whole. Long values leave gaps in large regions, and G1
     * needs some empty ones. So in few such regions, growth and snapshots have the serial collector's limits. The
     * capacity stays, since a state that is stored already must open.
     */
    static HeapShare inRegions(long heap, long regionBytes) {
        final HeapShare whole = of(heap, heap);
        if (regionBytes < LARGE_REGION_BYTES || heap / regionBytes >= ENOUGH_REGIONS) {
            return whole;
        }
        final HeapShare serial = of(heap, heap / 3 * 2);
        return new HeapShare(serial.growth, whole.capacity, serial.capacity);
    }

    /**
     * Returns the share of a heap: 10/16 of it as {@code growth}, and 13/16 as {@code capacity}. Both are lowered to
     * leave room for the node itself in the old generation, but never below a quarter of the heap.
     *
     * @param heap the most that the JVM may take
     * @param old  the maximum size of the old generation, which is two thirds of {@code heap} with some collectors
     */
    static HeapShare of(long heap, long old) {
        return new HeapShare(Math.max(heap / 4, Math.min(heap / 16 * 10, old - 2 * EMPTY_NODE_BYTES)),
            Math.max(heap / 4, Math.min(heap / 16 * 13, old - EMPTY_NODE_BYTES)));
    }

    /**
     * Returns the memory that one request may take beside the state. A log entry and a read may each take that much at
     * the same time. The replies that sessions keep may take half as much. The result grows with both parameters, and
     * is at least {@code MIN_ALLOWANCE}.
     *
     * @param room by how many bytes the state may still grow
     */
    public static long allowance(long stateBytes, long room) {
        return Math.max(MIN_ALLOWANCE, stateBytes / 10 + room / 10 + room / 3);
    }

    /**
     * Throws if a state of so many bytes exceeds {@code capacity}.
     *
     * @throws OutOfMemoryError before the JVM has to throw one, wherever that may be
     */
    void require(long bytes) {
        if (bytes > capacity) {
            throw new OutOfMemoryError(
                "the state takes more than the " + mebibytes(capacity) + " that this node's heap has "
                    + "for it");
        }
    }

    /** Formats a size in whole MiB, rounded down, such as "3 MiB". */
    public static String mebibytes(long bytes) {
        return (bytes >> 20) + " MiB";
    }
}
