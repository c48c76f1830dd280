package io.balsa.mmap.internal.log;

import io.balsa.mmap.internal.segment.IndexMap;
import io.balsa.mmap.internal.tail.Tail;
import org.agrona.BitUtil;

/**
 * Where entries lie: the newest, called hot, in the {@link Tail}, older ones on the disk, where the {@link IndexMap}
 * leads to them. A hot entry that is durable lies in both. Belongs to the loop thread.
 */
final class EntryPlaces {
    private final Tail tail;
    private final IndexMap indexMap;
    // Where the items of the hot entries begin in the tail, by the low bits of their index.
    private long[] positions;
    private int positionMask;
    private long firstHot;

    EntryPlaces(Tail tail, IndexMap indexMap, long firstHot) {
        this.tail = tail;
        this.indexMap = indexMap;
        this.positions = positionsFor(tail.capacity());
        this.positionMask = positions.length - 1;
        this.firstHot = firstHot;
    }

    /** Allocates the positions for a tail of this length. Any thread. */
    static long[] positionsFor(int tailBytes) {
        return new long[BitUtil.findNextPositivePowerOfTwo(Tail.maxEntries(tailBytes))];
    }

    /** Makes room for the entries of a larger tail. The positions are repeated, so that the new mask finds them. */
    void widenTo(long[] wider) {
        for (int at = 0; at < wider.length; at += positions.length) {
            System.arraycopy(positions, 0, wider, at, positions.length);
        }
        positions = wider;
        positionMask = wider.length - 1;
    }

    /** Follows a tail that has shrunk, and so has no hot entries. */
    void narrow() {
        positions = positionsFor(tail.capacity());
        positionMask = positions.length - 1;
    }

    long firstHot() {
        return firstHot;
    }

    /** The position in the tail of the item that holds a hot entry. */
    long position(long hotIndex) {
        return positions[(int) hotIndex & positionMask];
    }

    void add(long index, long position) {
        positions[(int) index & positionMask] = position;
    }

    /** The tail gives the item at {@code position} free; a truncation or a compaction may have taken its entries. */
    void evict(long first, long last, long lastOfLog, long position) {
        final long location = tail.location(position);
        for (long index = first; index <= last; index++) {
            if (index >= firstHot && index <= lastOfLog && position(index) == position) {
                indexMap.add(index, location);
                firstHot = index + 1;
            } else {
                indexMap.breakRun();
            }
        }
    }

    /** The tail gives something else free than an entry of the log. */
    void evictOther() {
        indexMap.breakRun();
    }

    void truncateFrom(long index) {
        if (index < firstHot) {
            firstHot = index;
            indexMap.truncateFrom(index);
        }
    }

    void dropBefore(long index) {
        firstHot = Math.max(firstHot, index);
        indexMap.dropBefore(index);
    }

    /** Forgets all entries; the next is {@code index}. */
    void restartAt(long index) {
        indexMap.truncateFrom(1);
        firstHot = index;
    }

    /** Whether an entry of the log lies before a position in the tail up to which all is durable. */
    boolean isDurable(long index, long durable) {
        return index < firstHot || position(index) < durable;
    }

    /** The place on the disk of a durable entry, or a known one shortly before it. */
    long placeBefore(long index) {
        return index < firstHot ? indexMap.anchorLocation(indexMap.anchorBefore(index)) : location(index);
    }

    /**
     * The last entry that is known to lie at or before a place, or else the next one behind it.
     *
     * @param durableIndex an entry that lies behind it
     */
    long firstAt(long place, long durableIndex) {
        final boolean hot = firstHot <= durableIndex && (location(firstHot) <= place || indexMap.isEmpty());
        return hot ? firstHotAt(place, durableIndex) : firstColdAt(place);
    }

    private long firstHotAt(long place, long durableIndex) {
        long low = firstHot;
        long high = durableIndex;
        while (low < high) {
            final long middle = (low + high + 1) >>> 1;
            if (location(middle) <= place) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private long firstColdAt(long place) {
        final int anchor = indexMap.anchorAt(place);
        final boolean inSegment = anchor >= indexMap.firstAnchor()
            && IndexMap.segment(indexMap.anchorLocation(anchor)) == IndexMap.segment(place);
        final int next = inSegment ? anchor : anchor + 1;
        return next < indexMap.size() ? indexMap.anchorIndex(next) : firstHot;
    }

    private long location(long hotIndex) {
        return tail.location(position(hotIndex));
    }
}
