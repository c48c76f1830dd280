package io.balsa.kv.store;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicLong;

import io.balsa.kv.data.HeapCost;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.StorageException;

/**
 * A state while it is written. It keeps alive what commands replace meanwhile, and gives way where that would fill the
 * heap: another snapshot can be written later.
 */
final class SnapshotUnderWay implements StateMachine.View {
    private volatile KvSnapshot state;
    private volatile boolean givenUp;
    private final AtomicLong keptBytes = new AtomicLong();
    private long keptPairBytes;
    private long keptNodes;

    SnapshotUnderWay(KvSnapshot state) {
        this.state = state;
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

    /** A pair is about to be replaced or removed. The applying thread. */
    @SuppressWarnings("ReferenceEquality") // an equal array of the present state is another one
    void replaces(byte[] key, byte[] value, HeapCost cost) {
        final KvSnapshot written = state;
        if (written == null || value == null) {
            return;
        }
        final int size = written.view().map().size();
        // A change makes the nodes above it anew, of which a balanced tree has less than twice this many.
        keptNodes = Math.min(size, keptNodes + Integer.SIZE - Integer.numberOfLeadingZeros(size));
        if (written.view().map().get(key) == value) {
            keptPairBytes += cost.pair(key, value) - cost.nodeBytes();
        }
        keptBytes.lazySet(keptPairBytes + keptNodes * cost.nodeBytes());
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
