package io.balsa.kv.store;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import io.balsa.kv.data.Digest;
import io.balsa.kv.data.HeapCost;
import io.balsa.kv.data.TableValue;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.StorageException;

/**
 * Holds a frozen state until it is written as a snapshot, and estimates the heap that this costs: the frozen state
 * keeps alive the values that commands replace meanwhile. If they would fill the heap, the store calls {@link #giveUp},
 * and another snapshot is written later.
 */
final class SnapshotUnderWay implements StateMachine.View {
    /** A collection of fewer parts than this counts as kept in full from its first change on. */
    private static final int MANY_PARTS = 64;
    /** A collection of fewer bytes than this, such as every packed table, counts as kept in full too. */
    private static final int FEW_BYTES = 32 << 10;
    /** What a change of a list or a stream may copy of the packed items around it. */
    private static final int RUN_BYTES = 1 << 10;
    /** What overwritten elements may take for each byte of the command that overwrites them. */
    private static final int HEAP_PER_BYTE = 4;
    /** The snapshot may wait to be written while it keeps at most {@code 1 / PARTS_OF_ROOM} of {@code roomBytes}. */
    private static final int PARTS_OF_ROOM = 16;

    /** By the digest of its key, an estimate of the bytes that a large collection still shares with the state. */
    private final Map<Long, Long> stillShared = new HashMap<>();
    private final LongSupplier roomBytes;
    /** The frozen state, or null once it is written, released or given up. */
    private volatile KvSnapshot state;
    private volatile boolean givenUp;
    private final AtomicLong keptBytes = new AtomicLong();
    private long keptPairBytes;
    private long keptNodes;

    /**
     * Holds {@code state} for writing. {@code roomBytes} tells any thread by how much the live state may still grow.
     */
    SnapshotUnderWay(KvSnapshot state, LongSupplier roomBytes) {
        this.state = state;
        this.roomBytes = roomBytes;
    }

    /** Tells whether the write may be delayed: it is not given up, and keeps no more than its share of the room. */
    @Override
    public boolean canWait() {
        return !givenUp && keptBytes() <= Math.max(0, roomBytes.getAsLong()) / PARTS_OF_ROOM;
    }

    @Override
    public void release() {
        state = null;
    }

    /**
     * Writes the frozen state, and drops it even on a failure. Throws a {@link StorageException} if the state was
     * dropped before, or is given up during the write.
     */
    @Override
    public void writeTo(OutputStream out) throws IOException {
        final KvSnapshot written = state;
        if (written == null) { // it may have to wait for its turn at the disk
            throw keptTooMuch();
        }
        try {
            written.writeTo(new Revocable(out));
        } finally {
            state = null;
        }
    }

    /**
     * Adds to {@code keptBytes} what one applied entry has replaced of the frozen state. It does nothing once that
     * state is dropped. Only the applying thread calls it.
     *
     * @param before     the live view before the entry
     * @param events     the entry's changes
     * @param entryBytes the entry's length
     */
    void keeps(KvView before, List<Draft.Event> events, int entryBytes) {
        final KvSnapshot written = state;
        if (written == null) {
            return;
        }
        final KvView frozen = written.view();
        for (final Draft.Event event : events) {
            if (event instanceof Draft.Cleared) {
                keptPairBytes = frozen.heapBytes();
            } else if (event instanceof Draft.Replaced replaced && before.map().containsKey(replaced.key())) {
                keptNodes = Math.min(frozen.map().size(), keptNodes + depth(frozen.map().size()));
                keptPairBytes += keptOf(frozen.map().get(replaced.key()), before.map().get(replaced.key()), replaced,
                    entryBytes / events.size());
            }
        }
        keptBytes.lazySet(Math.min(frozen.heapBytes(), keptPairBytes + keptNodes * HeapCost.HERE.nodeBytes()));
    }

    /**
     * Estimates the further bytes that only the snapshot keeps after one change of a key. A small value counts in full
     * at its first change. A large collection counts piecemeal with each edit, and with the rest of its
     * {@code stillShared} bytes at any other change.
     *
     * @param frozen        the key's item in the snapshot; null gives 0
     * @param old           the key's live item before the change
     * @param argumentBytes this change's share of the entry's length
     */
    @SuppressWarnings("ReferenceEquality") // an equal item of the present state is another one
    private long keptOf(Item frozen, Item old, Draft.Replaced replaced, long argumentBytes) {
        if (frozen == null) {
            return 0;
        }
        final long whole = frozen.heapBytes(replaced.key()) - HeapCost.HERE.nodeBytes();
        final int parts = frozen.value().partCount();
        if (parts < MANY_PARTS || whole < FEW_BYTES) {
            return frozen == old ? whole : 0;
        }
        final long shared = stillShared.getOrDefault(Digest.of(replaced.key()), whole);
        final long kept = replaced.change() != Draft.Change.EDITED ? shared : Math.min(shared,
            replaced.freedBytes() + HEAP_PER_BYTE * argumentBytes + depth(parts) * HeapCost.HERE.nodeBytes()
                + (frozen.value() instanceof TableValue ? 0 : RUN_BYTES));
        stillShared.put(Digest.of(replaced.key()), shared - kept);
        return kept;
    }

    /**
     * Returns the bit length of {@code size}, as an estimate of the nodes that one change copies in a balanced tree of
     * that size. The true number is less than twice as high.
     */
    private static long depth(int size) {
        return (long) Integer.SIZE - Integer.numberOfLeadingZeros(size);
    }

    /**
     * Returns the estimated bytes that only this snapshot keeps alive, or 0 once {@code state} is null. Any thread may
     * call this.
     */
    long keptBytes() {
        return state == null ? 0 : keptBytes.get();
    }

    /** Drops the frozen state, and makes a running or later {@link #writeTo} throw a {@link StorageException}. */
    void giveUp() {
        givenUp = true;
        state = null;
    }

    private static StorageException keptTooMuch() {
        return new StorageException("the snapshot kept too much of the heap alive while the state changed: give the "
            + "node more (-Xmx), or store less");
    }

    /** Forwards writes. A write of an array throws once the snapshot is given up. */
    private final class Revocable extends FilterOutputStream {
        Revocable(OutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (givenUp) {
                throw keptTooMuch();
            }
            out.write(bytes, offset, length);
        }
    }
}
