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
 * A state while it is written. It keeps alive what commands replace meanwhile, and gives way where that would fill the
 * heap: another snapshot can be written later.
 */
final class SnapshotUnderWay implements StateMachine.View {
    /** A smaller collection counts as a whole at its first change. */
    private static final int MANY_PARTS = 64;
    /** So does one of few bytes, as every packed table is. */
    private static final int FEW_BYTES = 32 << 10;
    /** What a change of a list or a stream may copy of the packed items around it. */
    private static final int RUN_BYTES = 1 << 10;
    /** What overwritten elements may take for each byte of the command that overwrites them. */
    private static final int HEAP_PER_BYTE = 4;
    /** The wait for a turn may use up one such part of the room. The write itself needs the rest. */
    private static final int PARTS_OF_ROOM = 16;

    /** By the digest of its key, an estimate of the bytes that a large collection still shares with the state. */
    private final Map<Long, Long> stillShared = new HashMap<>();
    private final LongSupplier roomBytes;
    private volatile KvSnapshot state;
    private volatile boolean givenUp;
    private final AtomicLong keptBytes = new AtomicLong();
    private long keptPairBytes;
    private long keptNodes;

    /** @param roomBytes by how much the present state may still grow; asked by any thread */
    SnapshotUnderWay(KvSnapshot state, LongSupplier roomBytes) {
        this.state = state;
        this.roomBytes = roomBytes;
    }

    @Override
    public boolean canWait() {
        return !givenUp && keptBytes() <= Math.max(0, roomBytes.getAsLong()) / PARTS_OF_ROOM;
    }

    @Override
    public void release() {
        state = null;
    }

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

    /** Counts what an entry of this length has replaced of the view {@code before}. The applying thread. */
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

    /** A change makes the nodes above it anew, of which a balanced tree has less than twice this many. */
    private static long depth(int size) {
        return (long) Integer.SIZE - Integer.numberOfLeadingZeros(size);
    }

    /** What only this snapshot keeps alive, which is nothing once it is written. Any thread. */
    long keptBytes() {
        return state == null ? 0 : keptBytes.get();
    }

    /** Ends the writing with an error. */
    void giveUp() {
        givenUp = true;
        state = null;
    }

    private static StorageException keptTooMuch() {
        return new StorageException("the snapshot kept too much of the heap alive while the state changed: give the "
            + "node more (-Xmx), or store less");
    }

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
