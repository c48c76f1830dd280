package io.balsa.raft.internal.snapshot;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.LongSupplier;

/**
 * Lets the members of a host write a few snapshots at a time, in the order of their requests. A write counts only
 * while it makes progress, so a view or a member that hangs leaves its place to the next. Each member has one
 * {@link Slot}, which bounds both lists. Any thread.
 */
public final class WriteSlots {
    private static final int MAX_WRITES = 3;
    /** A write hangs when it needs longer than {@code STALL_NS} for {@code PROGRESS_BYTES}. */
    private static final long STALL_NS = 2_000_000_000L;
    private static final int PROGRESS_BYTES = 64 << 10;

    private final LongSupplier clock;
    private final Queue<Slot> waiting = new ArrayDeque<>();
    private final List<Slot> granted = new ArrayList<>();

    public WriteSlots(LongSupplier clock) {
        this.clock = clock;
    }

    private void grantFreePlaces() {
        final long nowNs = clock.getAsLong();
        int writes = 0;
        for (int i = 0; i < granted.size(); i++) {
            writes += nowNs - granted.get(i).progressNs < STALL_NS ? 1 : 0;
        }
        for (; writes < MAX_WRITES && !waiting.isEmpty(); writes++) {
            final Slot next = waiting.element();
            granted.add(next); // If memory is short here, the slot keeps its place in the queue.
            waiting.remove();
            next.progressNs = nowNs;
            next.wakeMember.run();
        }
    }

    /** Holds one member's request, and then its right to write. */
    public final class Slot {
        private final Runnable wakeMember;
        private volatile long progressNs;
        private boolean isRequested;

        public Slot(Runnable wakeMember) {
            this.wakeMember = wakeMember;
        }

        /** Queues the member once, and returns whether it may write. The repeated calls find the writes that hang. */
        boolean tryAcquire() {
            synchronized (WriteSlots.this) {
                if (!isRequested) {
                    waiting.add(this);
                    isRequested = true;
                }
                grantFreePlaces();
                return granted.contains(this);
            }
        }

        /** Gives up the right to write, or the place in the queue. Idempotent. */
        void release() {
            synchronized (WriteSlots.this) {
                isRequested = false;
                waiting.remove(this);
                granted.remove(this);
                grantFreePlaces();
            }
        }

        /** Returns a stream to {@code file} whose bytes count as this write's progress. */
        OutputStream watch(OutputStream file) {
            return new FilterOutputStream(file) {
                private int bytesSinceProgress;

                @Override
                public void write(int value) throws IOException {
                    out.write(value);
                    count(1);
                }

                // The pieces are counted one by one, since the store takes long over a large array.
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    int done = 0;
                    do {
                        final int piece = Math.min(length - done, PROGRESS_BYTES);
                        out.write(bytes, offset + done, piece);
                        count(piece);
                        done += piece;
                    } while (done < length);
                }

                private void count(int bytes) {
                    bytesSinceProgress += bytes;
                    if (bytesSinceProgress >= PROGRESS_BYTES) {
                        bytesSinceProgress = 0;
                        progressNs = clock.getAsLong();
                    }
                }
            };
        }
    }
}
