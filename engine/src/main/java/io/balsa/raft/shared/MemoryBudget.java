package io.balsa.raft.shared;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import org.jspecify.annotations.NullMarked;

/**
 * Divides one kind of memory among the members of a {@code RaftHost}. It only counts: each member allocates and frees
 * by itself, on its own thread. Any thread may call it.
 *
 * <p>Up to {@code softBytes} in all, whoever comes first may have the memory. Beyond that, members with more than an
 * equal part are asked to release theirs. A reserve of another {@code softBytes} serves the others until the memory has
 * come back, and the needs that a member cannot do without.
 *
 * <p>A <i>need</i> is a request by {@code borrowInTurn}.
 */
@NullMarked
public final class MemoryBudget {
    /** The share of a member without a host. It allows everything, and takes no lock to borrow. */
    public static final Share UNBOUNDED = new MemoryBudget(0, () -> 0).new Share(false);

    /**
     * If no waiter was served for this long, the holders are assumed to hang, and one request may exceed the budget.
     */
    private static final long STALL_NS = TimeUnit.SECONDS.toNanos(1);
    /** {@code level} is stale once {@code softBytes / LEVEL_STEPS} bytes have been borrowed or repaid. */
    private static final int LEVEL_STEPS = 32;

    private final LongSupplier clock;
    private final Set<Share> shares = new HashSet<>();
    private final Queue<Share> waiting = new ArrayDeque<>();
    private volatile long softBytes;
    /** From this use on, a stall lends no more, since the JVM would refuse the memory. */
    private long ceilingBytes = Long.MAX_VALUE;
    private volatile long usedBytes;
    /** The number of shares whose {@code heldBytes} is above 0. */
    private volatile int holders;
    private volatile boolean hasWaiters;
    /** How far the limit for grants lies above {@code 2 * softBytes} after a stall, or 0. */
    private long overdraftBytes;
    /** When a waiter was last served, or a request entered the empty queue. A stall is measured from here. */
    private long servedNs;
    /** The max-min fair share: if each holding were capped at it, all would add up to {@link #softBytes}. */
    private long level;
    /** The bytes borrowed plus the bytes repaid since {@code level} was computed. */
    private long movedBytes;

    /** Is implemented by a log whose buffers grow within a {@link Share}. Only the loop thread calls it. */
    public interface Borrower extends Shrinkable {
        /** Sets the share against which the log counts its buffers. It is called before the first append. */
        void borrowFrom(Share share);

        /**
         * Shrinks the log to its initial buffer if all entries are durable, and returns whether it did.
         *
         * @param drains whether a log that cannot shrink yet answers {@code BUSY} until the next call, so that all its
         *     entries become durable
         */
        boolean giveBack(boolean drains);
    }

    /** Creates a budget that nobody uses yet. The {@code clock} counts nanoseconds. */
    public MemoryBudget(long softBytes, LongSupplier clock) {
        this.softBytes = softBytes;
        this.clock = clock;
        level = softBytes;
    }

    /** Changes the budget's size, and the use up to which a stall may lend more. Any excess is recalled as usual. */
    public synchronized void resize(long newSoftBytes, long newCeilingBytes) {
        softBytes = newSoftBytes;
        ceilingBytes = newCeilingBytes;
        overdraftBytes = 0;
        level = Math.min(level, newSoftBytes);
        movedBytes = newSoftBytes; // makes level stale
        serveWaiters();
    }

    /** Returns an empty share, which its member must close. */
    public synchronized Share newShare() {
        final Share share = new Share(true);
        shares.add(share);
        return share;
    }

    /** Returns the sum of the bytes that all shares hold, which may exceed {@code softBytes}. */
    public long usedBytes() {
        return usedBytes;
    }

    /**
     * Grants the waiting requests in order, until the reserve is used up. The last grant may exceed the reserve, so
     * that a small budget still admits the longest entry. After a stall, {@code overdraftBytes} extends the reserve
     * until {@code usedBytes} is back within {@code softBytes}.
     */
    private void serveWaiters() {
        while (!waiting.isEmpty() && usedBytes < 2 * softBytes + overdraftBytes) {
            final Share first = waiting.remove();
            first.setHeldBytes(first.heldBytes + first.awaitedBytes);
            first.grantedBytes = first.awaitedBytes;
            first.awaitedBytes = 0;
            first.holdsNeed = true;
            servedNs = clock.getAsLong();
        }
        hasWaiters = !waiting.isEmpty();
        if (usedBytes <= softBytes) {
            overdraftBytes = 0;
        }
    }

    /**
     * Lets one more request exceed the budget, up to {@code ceilingBytes}. One need is served even beyond that, since
     * the holders of optional memory may be waiting for it.
     */
    private void endStall() {
        servedNs = clock.getAsLong();
        if (usedBytes < ceilingBytes || shares.stream().noneMatch(share -> share.holdsNeed && share.heldBytes > 0)) {
            overdraftBytes = usedBytes - 2 * softBytes + 1;
        }
    }

    private void computeLevel() {
        movedBytes = 0;
        level = 0;
        while (true) {
            long leftBytes = softBytes;
            int large = 0;
            for (final Share share : shares) {
                leftBytes -= Math.min(level, share.heldBytes);
                large += share.heldBytes > level ? 1 : 0;
            }
            if (large == 0 || leftBytes < large) {
                return;
            }
            level += leftBytes / large;
        }
    }

    /** Counts the memory of one part of one member. A closed share counts nothing, and allows everything. */
    public final class Share {
        private volatile boolean isOpen;
        private volatile long heldBytes;
        /** The size of the request with which this share waits in the queue, or 0. */
        private volatile long awaitedBytes;
        /** The part of {@link #heldBytes} that was set aside for a need, and is yet to be fetched. */
        private long grantedBytes;
        /** Whether a need was granted, and is yet to be repaid. */
        private boolean holdsNeed;

        private Share(boolean isOpen) {
            this.isOpen = isOpen;
        }

        /** Returns the bytes counted for this share, including a grant that {@code borrowInTurn} has yet to fetch. */
        public long heldBytes() {
            return heldBytes;
        }

        /**
         * Records how much the member holds now, even if that exceeds the budget. Memory that this frees is granted to
         * waiting shares.
         */
        public void hold(long bytes) {
            if (isOpen && bytes != heldBytes) {
                synchronized (MemoryBudget.this) {
                    setHeldBytes(bytes);
                    serveWaiters();
                }
            }
        }

        /** Adds {@code bytes} to the holding, even if that exceeds the budget. They may be negative. */
        public void add(long bytes) {
            if (isOpen) {
                synchronized (MemoryBudget.this) {
                    hold(heldBytes + bytes);
                }
            }
        }

        /** Leaves the waiters unserved. The caller holds the budget's monitor. */
        @SuppressWarnings("NonAtomicVolatileUpdate") // all writers hold the budget's monitor
        private void setHeldBytes(long bytes) {
            if (isOpen) {
                holders += Long.signum(bytes) - Long.signum(heldBytes);
                usedBytes += bytes - heldBytes;
                movedBytes += Math.abs(bytes - heldBytes);
                heldBytes = bytes;
            }
        }

        /** Counts this share among the holders even if it is empty. */
        private long equalPart() {
            return softBytes / Math.max(1, holders + (heldBytes == 0 ? 1 : 0));
        }

        /**
         * Returns whether the member may take {@code bytes} more, without reserving them. It may if the total stays
         * within {@code softBytes}, or if this share stays within its equal part and the total within 1.5 times
         * {@code softBytes}. That leaves half of the reserve for needs.
         */
        public boolean allows(long bytes) {
            final long after = usedBytes + bytes;
            return !isOpen || after <= softBytes || (after <= softBytes / 2 * 3 && heldBytes + bytes <= equalPart());
        }

        /** Reserves {@code bytes} of optional memory if the budget allows it, and returns whether it did. */
        public boolean tryBorrow(long bytes) {
            if (!isOpen) {
                return true;
            }
            synchronized (MemoryBudget.this) {
                final boolean isAllowed = allows(bytes);
                add(isAllowed ? bytes : 0);
                return isAllowed;
            }
        }

        /**
         * Reserves {@code bytes} of memory that the member cannot do without, and returns whether it did. After false
         * the request keeps its place in the queue, and the caller must ask again. A call that finds the request
         * granted reserves its own {@code bytes}, even if the grant had another size. {@code bytes} must be positive.
         */
        public boolean borrowInTurn(long bytes) {
            if (!isOpen) {
                return true;
            }
            synchronized (MemoryBudget.this) {
                if (grantedBytes == 0) {
                    enqueue(bytes);
                }
                final long granted = grantedBytes;
                grantedBytes = 0;
                add(granted > 0 ? bytes - granted : 0);
                return granted > 0;
            }
        }

        private void enqueue(long bytes) {
            if (waiting.isEmpty()) {
                servedNs = clock.getAsLong();
            } else if (clock.getAsLong() - servedNs >= STALL_NS) {
                endStall();
            }
            if (awaitedBytes == 0) {
                waiting.add(this);
            }
            awaitedBytes = bytes;
            serveWaiters();
        }

        /** Returns whether {@link #borrowInTurn} was refused, and the turn is yet to come. */
        public boolean isWaiting() {
            return awaitedBytes > 0;
        }

        /**
         * Repays all that this share holds, including what {@code hold} and {@code add} recorded. Unless it
         * {@code keepsTurn}, the member also leaves the queue. With {@code keepsTurn}, a grant that
         * {@code borrowInTurn} has yet to fetch stays held.
         */
        public void repay(boolean keepsTurn) {
            synchronized (MemoryBudget.this) {
                if (!keepsTurn) {
                    waiting.remove(this);
                    awaitedBytes = 0;
                    grantedBytes = 0;
                }
                holdsNeed = grantedBytes > 0;
                setHeldBytes(grantedBytes);
                serveWaiters();
            }
        }

        /**
         * Returns whether the member is to give its memory back as soon as it can. That is true of every holder while
         * any share waits, and of those above an equal part while {@code softBytes} is exceeded.
         */
        public boolean isRecalled() {
            return heldBytes > 0 && (hasWaiters || (usedBytes > softBytes && heldBytes > equalPart()));
        }

        /**
         * Returns how many bytes the member may keep, for memory that it can free piece by piece. That is the largest
         * of the max-min fair share, the equal part, and what the other shares leave of {@code softBytes}. It is capped
         * at what they leave of {@code 2 * softBytes}, and is never negative. A closed share gets
         * {@code Long.MAX_VALUE}. While the budget is exceeded, this call first recomputes a stale {@code level}.
         */
        public long allowance() {
            if (!isOpen) {
                return Long.MAX_VALUE;
            }
            synchronized (MemoryBudget.this) {
                if (usedBytes > softBytes && movedBytes >= softBytes / LEVEL_STEPS) {
                    computeLevel();
                }
                final long freeBytes = softBytes - (usedBytes - heldBytes);
                final long fairBytes = Math.max(level, equalPart());
                return Math.max(0, Math.clamp(fairBytes, freeBytes, freeBytes + softBytes));
            }
        }

        /** Releases all bytes of this share, and removes it from the budget. */
        public void close() {
            synchronized (MemoryBudget.this) {
                repay(false);
                isOpen = false;
                shares.remove(this);
            }
        }
    }
}
