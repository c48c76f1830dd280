package io.balsa.kv.server.net;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

import io.balsa.kv.resp.Memory;

/**
 * Shares a memory budget among the connections of a node. When the budget runs out, the client that has been stalled
 * longest is evicted: its connection is closed, and its share is free at once. Only replies without a reservation can
 * exceed {@code ceiling}; then the client that holds most is evicted. The class is thread-safe.
 */
public final class ClientBudget {
    /** A client that has neither sent nor read for so long is stalled. */
    public static final long STALL_NS = TimeUnit.SECONDS.toNanos(1);
    /** When the budget is overdrawn by a quarter, a stall of this length is enough for an eviction. */
    static final long HURRIED_STALL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Stands for the client of an account. */
    public interface Holder {
        /** Returns how long the node has waited for the client; negative while the node is the one to act. */
        long stalledNs(long nowNs);

        /** Closes the connection of an evicted client. Does not block. */
        void giveWay();

        /** Returns the address of the client. */
        String name();
    }

    private final long total;
    /** The bound on overdrawing, which is 1.75 times {@code total}. */
    private final long ceiling;
    private final long timeoutNs;
    private final LongSupplier clockNs;
    private final Set<Account> holding = new HashSet<>();
    /** Queues the connections that wait for memory. The holder of the permit "has the turn", and is served next. */
    private final Semaphore turn = new Semaphore(1, true);
    private final RareWarning evictions = new RareWarning();
    /** The bytes that all accounts hold. It is written under the monitor. */
    private final AtomicLong used = new AtomicLong();
    /** The part of {@code used} that replies take. */
    private long allReplies;
    /** The warning to log once the monitor is released, or null. */
    private final AtomicReference<String> warning = new AtomicReference<>();
    private long evicted;
    /** When the last turn ended whose waiter was served, or else when the budget was made. */
    private volatile long turnEndedNs;

    /**
     * Makes a budget in which a connection waits for memory until no waiting connection has been served for
     * {@code timeoutNs}.
     */
    public ClientBudget(long total, long timeoutNs, LongSupplier clockNs) {
        this.total = total;
        this.ceiling = total + total / 4 * 3;
        this.timeoutNs = timeoutNs;
        this.clockNs = clockNs;
        turnEndedNs = clockNs.getAsLong();
    }

    /** Returns the time since {@code thenNs}, a value of {@code System.nanoTime}, by the clock that measures stalls. */
    long sinceNs(long thenNs) {
        return clockNs.getAsLong() - thenNs;
    }

    /** Returns the bytes that all accounts hold, which may exceed the budget while it is overdrawn. */
    public long used() {
        return used.get();
    }

    /** Returns how many clients have been evicted. */
    public synchronized long evicted() {
        return evicted;
    }

    /** Returns a new, empty account for one connection. The budget evicts its client through {@code holder}. */
    public Account open(Holder holder) {
        return new Account(holder);
    }

    /**
     * Evicts clients stalled for over {@code stalledLongerNs}, the longest first, until at most {@code bytes} are used.
     * Only clients that hold memory are evicted. It stops early if no such client is left.
     */
    private void evictDownTo(long bytes, long stalledLongerNs, long nowNs) {
        while (used() > bytes) {
            Account victim = null;
            long longestNs = stalledLongerNs;
            for (final Account account : holding) {
                final long stalledNs = account.holder.stalledNs(nowNs);
                if (stalledNs > longestNs) {
                    victim = account;
                    longestNs = stalledNs;
                }
            }
            if (victim == null) {
                return;
            }
            evict(victim, "stalled while it held");
        }
    }

    /**
     * Closes the account and its connection, and leaves a warning for {@code warn}, in which {@code how} says what the
     * client did. The caller holds the monitor.
     */
    private void evict(Account victim, String how) {
        warning.set("the client at " + victim.holder.name() + " " + how + " " + (victim.held >> 10) + " KiB, and the "
            + (total >> 10) + " KiB for all clients are used up; its connection is closed. Let it read its replies, "
            + "or give this node more heap");
        evicted++;
        victim.close();
        victim.holder.giveWay();
    }

    /** Logs the pending warning, if any. Call it outside the monitor, since logging may block. */
    private void warn() {
        final String text = warning.getAndSet(null);
        if (text != null) {
            evictions.log(clockNs.getAsLong(), text);
        }
    }

    /** Holds the share of one connection. */
    public final class Account implements Memory {
        private final Holder holder;
        private long held;
        /** The part of {@code held} that replies take. */
        private long replies;
        private boolean isClosed;

        private Account(Holder holder) {
            this.holder = holder;
        }

        /** Returns the size of the whole budget. */
        public long total() {
            return total;
        }

        /**
         * Reserves memory for a request without blocking, and tells whether it succeeded. It may evict clients that
         * have been stalled for longer than this one. It ignores the queue of waiting connections.
         */
        @Override
        public boolean reserve(long bytes) {
            return reserve(bytes, false, false);
        }

        /**
         * Evicts clients stalled for longer than both {@code STALL_NS} and this one if room is lacking, and reserves if
         * the bytes then fit. The limit is {@code total}, or {@code ceiling} with {@code hasTurn} if no other account
         * holds replies. A closed account gets nothing. No client is evicted if {@code bytes} alone exceed
         * {@code total}.
         */
        private boolean reserve(long bytes, boolean isReply, boolean hasTurn) {
            final boolean isTaken;
            synchronized (ClientBudget.this) {
                if (used() + bytes > total && bytes <= total && !isClosed) {
                    final long nowNs = clockNs.getAsLong();
                    evictDownTo(total - bytes, Math.max(STALL_NS, holder.stalledNs(nowNs)), nowNs);
                }
                // Requests may wait for this turn to end, so a reply that is the only one does not wait for them.
                final long limit = hasTurn && allReplies == replies ? ceiling : total;
                isTaken = used() + bytes <= limit && add(bytes, isReply);
            }
            warn();
            return isTaken;
        }

        /**
         * Reserves memory for a reply, as {@link #reserve} does. With {@code hasTurn}, the reply may go up to the
         * ceiling if no other account holds replies.
         */
        public boolean reserveReply(long bytes, boolean hasTurn) {
            return reserve(bytes, true, hasTurn);
        }

        /**
         * Charges an existing reply even beyond the budget, and then evicts clients as needed, perhaps this one.
         * Stalled clients go first; above {@code ceiling}, those that hold most follow. With 0 bytes it only evicts.
         */
        public void overdraw(long bytes) {
            synchronized (ClientBudget.this) {
                add(bytes, true);
                final long nowNs = clockNs.getAsLong();
                evictDownTo(total, STALL_NS, nowNs);
                evictDownTo(total + total / 4, HURRIED_STALL_NS, nowNs);
                while (used() > ceiling) {
                    evict(Collections.max(holding, Comparator.comparingLong(account -> account.held)), "held");
                }
            }
            warn();
        }

        /** Gives back the memory of replies. */
        public void releaseReply(long bytes) {
            if (bytes != 0) {
                synchronized (ClientBudget.this) {
                    add(-bytes, true);
                }
            }
        }

        /** Tells whether this connection holds any memory. */
        public boolean isHolding() {
            synchronized (ClientBudget.this) {
                return held > 0;
            }
        }

        /** Gives back the memory of requests. Does nothing once the account is closed. */
        @Override
        public void release(long bytes) {
            if (bytes != 0) {
                synchronized (ClientBudget.this) {
                    add(-bytes, false);
                }
            }
        }

        /** Adds {@code bytes}, which may be negative, to this account and the totals. Returns false if it is closed. */
        private boolean add(long bytes, boolean isReply) {
            if (isClosed) {
                return false;
            }
            held += bytes;
            used.addAndGet(bytes);
            replies += isReply ? bytes : 0;
            allReplies += isReply ? bytes : 0;
            if (held == 0) {
                holding.remove(this);
            } else {
                holding.add(this);
            }
            return true;
        }

        /** Tells whether some connection waits for memory, which others must then leave to it. */
        public boolean isAwaited() {
            return turn.availablePermits() == 0;
        }

        /**
         * Blocks until this account is first in the queue for memory. Returns false after an interrupt; otherwise the
         * caller must call {@link #endTurn}.
         */
        public boolean awaitTurn() {
            try {
                turn.acquire(); // each turn ends within the timeout
                return true;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }

        /**
         * Blocks until {@code bytes} are reserved for a reply. The caller has the turn, and began to wait at
         * {@code sinceNs}. Returns false after the timeout, an interrupt or the account's closing. The timeout counts
         * from the later of {@code sinceNs} and {@code turnEndedNs}. Each try may evict stalled clients, and the caller
         * keeps the turn in any case.
         */
        public boolean await(long bytes, long sinceNs) {
            final long untilNs = (turnEndedNs - sinceNs > 0 ? turnEndedNs : sinceNs) + timeoutNs;
            while (!reserveReply(bytes, true)) {
                if (isClosed() || clockNs.getAsLong() - untilNs >= 0 || Thread.currentThread().isInterrupted()) {
                    return false;
                }
                LockSupport.parkNanos(POLL_NS);
            }
            return true;
        }

        /** Passes the turn to the next waiter. If {@code wasServed}, the timeout of all waiters restarts. */
        public void endTurn(boolean wasServed) {
            if (wasServed) {
                turnEndedNs = clockNs.getAsLong();
            }
            turn.release();
        }

        private boolean isClosed() {
            synchronized (ClientBudget.this) {
                return isClosed;
            }
        }

        /** Releases all memory of this account, and refuses later reservations. */
        public void close() {
            synchronized (ClientBudget.this) {
                add(-replies, true);
                add(-held, false);
                isClosed = true;
            }
        }
    }
}
