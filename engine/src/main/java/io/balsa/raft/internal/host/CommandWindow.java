package io.balsa.raft.internal.host;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.LongSupplier;

/**
 * Limits how many leaders of a host replicate commands at once, so that a host which is short of CPU delays commands
 * and not heartbeats. A leader needs a {@link Place} to append commands, and keeps it until they are committed. The
 * others wait in line, while their commands gather in their own bounded queues. No timer of Raft changes.
 *
 * <p>The window is the number of places that may be held at once. It halves, down to {@code MIN_PLACES}, after a period
 * of {@code PERIOD_NS} in which a {@linkplain Visits visit} came late, or many leaders missed the answers to their
 * heartbeats. The second sign shows that the followers' hosts are short of CPU. Otherwise the window grows as needed.
 * Only the host's own threads take the monitor.
 */
public final class CommandWindow {
    /** A host with no more busy leaders than this never holds a command back. */
    static final int MIN_PLACES = 16;
    /** The window grows beyond this only while leaders wait. */
    static final int USUAL_PLACES = 32;
    static final long PERIOD_NS = 125_000_000;
    static final long LATE_VISIT_NS = 100_000_000;
    /** A leader that hangs or cannot commit loses its place after this time. */
    static final long MAX_HOLD_NS = 1_000_000_000;

    /** Growth is slow, since a missed answer shows only two heartbeats later. */
    private static final int GROWTH_DIVISOR = 8;
    /** One in so many heartbeats may be unanswered, since single groups have troubles of their own. */
    private static final int HEARTBEATS_PER_MISS = 16;
    private static final long NO_BATCH = -1;

    private final LongSupplier clock;
    /** The places that are held, oldest first. */
    private final Queue<Place> holders = new ArrayDeque<>();
    /** Is empty unless {@code holders} fills the window. */
    private final Queue<Place> waiting = new ArrayDeque<>();
    /** The size of the window: no place is granted while this many are held. */
    private int size = USUAL_PLACES;
    // These two count within a period.
    private int heartbeats;
    private int unanswered;
    /** Records whether a leader has waited for a place in this period. */
    private volatile boolean wasFull;
    // These two belong to the loop.
    private boolean wasLate;
    private long periodEndNs;

    private enum State {
        FREE, WAITING, HELD
    }

    /** Represents one member's permit to append commands. Only the thread that visits the member calls it. */
    public final class Place {
        private final Runnable wakeMember;
        private volatile State state = State.FREE;
        private long heldSinceNs;
        /** Is the last log index of the first cycle that used this place, or {@code NO_BATCH}. */
        private long batchEnd = NO_BATCH;
        /** Records whether commands were refused since the last {@code endCycle}. */
        private boolean wasRefused;

        private Place(Runnable wakeMember) {
            this.wakeMember = wakeMember;
        }

        /**
         * Tries to acquire the place without blocking, and returns whether the member may append commands. After a
         * refusal the member is queued, and is woken when it holds the place.
         */
        public boolean take() {
            if (state == State.FREE) {
                batchEnd = NO_BATCH;
                enter(this);
            }
            final boolean isHeld = state == State.HELD;
            wasRefused |= !isHeld;
            return isHeld;
        }

        /**
         * Replaces {@link #take} for a leader that cannot commit: frees its place, and returns true only while no
         * leader has had to wait in this period. A refusal brings no wake-up, so the next visit asks again.
         */
        public boolean takeIfUncontended() {
            if (state != State.FREE) {
                release();
            }
            final boolean isContended = wasFull;
            wasRefused |= isContended;
            return !isContended;
        }

        /**
         * Ends the member's cycle, and returns whether commands were refused in it. If none were, it frees a held place
         * whose batch is committed, or any held place if {@code canCommit} is false. A waiting place stays in line. The
         * batch ends at the {@code lastIndex} of the first call that finds the place held and no commands refused, so
         * later commands do not prolong the hold.
         */
        public boolean endCycle(boolean canCommit, long lastIndex, long commitIndex) {
            if (wasRefused) { // a place that has come since then is for the next cycle
                wasRefused = false;
                return true;
            }
            if (state == State.HELD) {
                batchEnd = batchEnd == NO_BATCH ? lastIndex : batchEnd;
                if (!canCommit || commitIndex >= batchEnd) {
                    release();
                }
            }
            return false;
        }

        /** Frees the place, or leaves the line. */
        public void release() {
            leave(this);
        }
    }

    CommandWindow(LongSupplier clock) {
        this.clock = clock;
    }

    /** Returns a free place. {@code wakeMember} runs, under this monitor, when the place is granted after a wait. */
    public Place newPlace(Runnable wakeMember) {
        return new Place(wakeMember);
    }

    /** Notes whether a majority has answered a leader's heartbeat before the next one. */
    public synchronized void onHeartbeat(boolean wasAnswered) {
        heartbeats++;
        unanswered += wasAnswered ? 0 : 1;
    }

    /** Notes how long a member that was due has waited for its visit. Only the loop calls it. */
    void onVisit(long waitedNs) {
        wasLate |= waitedNs > LATE_VISIT_NS;
    }

    /**
     * Returns when {@link #poll} may let a waiting leader in. That is the end of the period, or {@code Long.MAX_VALUE}
     * if no leader has waited in it. Only the loop calls it.
     */
    long dueNs() {
        return wasFull ? periodEndNs : Long.MAX_VALUE;
    }

    /** Resizes the window at the end of each period. Only the loop calls it. */
    void poll(long nowNs) {
        if (nowNs >= periodEndNs) {
            periodEndNs = nowNs + PERIOD_NS;
            endPeriod(nowNs);
        }
    }

    private synchronized void endPeriod(long nowNs) {
        if (wasLate || unanswered > heartbeats / HEARTBEATS_PER_MISS) {
            size = Math.max(MIN_PLACES, size / 2);
        } else if (wasFull) {
            size += size / GROWTH_DIVISOR;
        } else if (size < USUAL_PLACES) {
            size = Math.min(USUAL_PLACES, size + size / GROWTH_DIVISOR);
        }
        while (!holders.isEmpty() && nowNs - holders.element().heldSinceNs >= MAX_HOLD_NS) {
            holders.remove().state = State.FREE;
        }
        admitWaiting();
        wasLate = false;
        heartbeats = 0;
        unanswered = 0;
        wasFull = !waiting.isEmpty();
    }

    private synchronized void enter(Place place) {
        if (holders.size() < size) {
            hold(place);
        } else {
            waiting.add(place);
            place.state = State.WAITING;
            wasFull = true;
        }
    }

    private synchronized void leave(Place place) {
        (place.state == State.HELD ? holders : waiting).remove(place);
        place.state = State.FREE;
        admitWaiting();
    }

    private void admitWaiting() {
        while (holders.size() < size && !waiting.isEmpty()) {
            final Place next = waiting.remove();
            hold(next);
            next.wakeMember.run();
        }
    }

    private void hold(Place place) {
        place.heldSinceNs = clock.getAsLong();
        holders.add(place);
        place.state = State.HELD;
    }
}
