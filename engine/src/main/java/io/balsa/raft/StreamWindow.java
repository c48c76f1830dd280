package io.balsa.raft;

import java.util.concurrent.locks.AbstractQueuedSynchronizer;

import org.jspecify.annotations.NullMarked;

/**
 * Controls the flow of a stream: how many commands it accepts, and how many of them it sends. A <em>place</em> is a
 * permit of the window, and {@code room} is the adaptive limit on places for callers that may block.
 *
 * <ul>
 * <li>It takes commands while it has places. A caller that may wait gets only as many places as the stream has lately
 * completed within its horizon, so the backlog of all streams is what the group does in that time. The horizon is 200
 * ms, and longer on a long round trip. While answers come in time, a timeout below 200 ms gets any free place.
 * <li>It sends as many as have replies of 4 MiB together, judged by the latest ones; four before the first reply of a
 * session. After a failed attempt it sends one, and one more for each answer.
 * </ul>
 *
 * <p>Only the stream's owner calls a method, unless its comment says "Any thread".
 */
@NullMarked
final class StreamWindow {
    /** A command takes one place, plus one for each {@code PLACE_BYTES} of its length. */
    private static final int PLACE_BYTES = 16 << 10;
    private static final int REPLY_BYTES = 4 << 20;
    private static final int SENT_BEFORE_A_REPLY = 4;
    /** The latest reply has a weight of {@code 1 / REPLIES_WEIGHED} in the moving average {@code replyBytes}. */
    private static final int REPLIES_WEIGHED = 8;
    private static final int UNKNOWN = -1;
    /** The least room of a stream that has had no late answer for {@link #CALM_NS}. */
    private static final int CALM_PLACES = 8;
    private static final long CALM_NS = 5_000_000_000L;
    private static final long MIN_HORIZON_NS = 200_000_000;
    private static final long MAX_HORIZON_NS = 750_000_000;
    /**
     * A delay that stays steady for this many times its length, while {@code room} shrinks, becomes the round-trip
     * time.
     */
    private static final int STEADY_TRIPS = 4;
    private static final int MAX_GAIN = 8;

    private final int size;
    private final Places places = new Places();
    /** The places for callers that may wait. */
    private volatile int room;
    /** The time that a command needs while the group is the bottleneck; otherwise 0. */
    private volatile long reserveNs;

    private int maxSent;
    private long replyBytes = UNKNOWN;
    /** The places that the next {@link #adjust} gives to the callers who wait for room. */
    private int freed;
    /** This field and the next three describe the commands that were answered since the last {@link #adjust}. */
    private int answeredPlaces;
    private long firstTakenNs;
    private long lastTakenNs;
    private long timeoutNs;
    /** The count of answered places, which decays exponentially over the horizon. */
    private double completed;
    private long firstAnswerNs = Long.MAX_VALUE;
    private long adjustedNs;
    private long calmFromNs;
    private long roundTripNs = Long.MAX_VALUE;
    /** The late answers since {@link #steadyFromNs} have had about this delay; 0 after an answer in time. */
    private long steadyDelayNs;
    private long steadyFromNs;
    private int steadyRoom;

    /** Counts the places that are taken. Only callers that may wait use the queue. */
    @SuppressWarnings("serial") // never serialized
    private final class Places extends AbstractQueuedSynchronizer {
        /**
         * Takes {@code needed} places if fewer than {@code most} are taken and the window has enough, and returns
         * whether it did. The total may exceed {@code most}, since short commands would otherwise starve a long one.
         */
        boolean take(int needed, int most) {
            for (int taken = getState(); taken < most && taken + needed <= size; taken = getState()) {
                if (compareAndSetState(taken, taken + needed)) {
                    return true;
                }
            }
            return false;
        }

        @Override
        protected int tryAcquireShared(int needed) {
            return take(needed, room) ? 1 : -1;
        }

        @Override
        protected boolean tryReleaseShared(int given) {
            int taken = getState();
            while (!compareAndSetState(taken, taken - given)) {
                taken = getState();
            }
            return true;
        }
    }

    StreamWindow(int size) {
        this.size = size;
        maxSent = size;
        room = Math.min(size, CALM_PLACES);
    }

    /** Returns the places of a command of this length. Any thread. */
    int placesFor(int commandBytes) {
        return Math.min(size, 1 + commandBytes / PLACE_BYTES);
    }

    /** Takes places if they are free now, in the room or in the whole window. Any thread. */
    boolean take(int needed, boolean isWithinRoom) {
        return places.take(needed, isWithinRoom ? room : size);
    }

    /**
     * Returns whether a caller with this timeout is held to the room. One whose time is too short to see the room grow
     * is held to it only once answers are late: a group that keeps up refuses no burst. Any thread.
     */
    boolean holdsToRoom(long itsTimeoutNs) {
        return itsTimeoutNs >= MIN_HORIZON_NS || reserveNs != 0;
    }

    /** Waits for places, while enough of the caller's time is left to complete the command. Any thread. */
    boolean await(int needed, long leftNs) throws InterruptedException {
        return places.tryAcquireSharedNanos(needed, waitLimitNs(leftNs));
    }

    /** Returns how much of its time a caller waits for places. Any thread. */
    long waitLimitNs(long leftNs) {
        return leftNs - Math.min(leftNs - leftNs / 4, reserveNs);
    }

    /** Gives back the places of a command that has left the stream without an answer. Any thread. */
    void release(int given) {
        places.releaseShared(given);
    }

    /** Returns how many commands may be sent, from the first unanswered one on. */
    int maxSent() {
        return replyBytes == UNKNOWN ? Math.min(maxSent, SENT_BEFORE_A_REPLY)
            : Math.clamp(REPLY_BYTES / (replyBytes + 1), 1, maxSent);
    }

    /** Notes a reply of this length. A lost one never widens the window. */
    void onReply(int bytes, boolean isLost) {
        maxSent = Math.min(size, maxSent + 1);
        if (replyBytes == UNKNOWN) {
            replyBytes = bytes;
        } else if (!isLost || bytes > replyBytes) {
            replyBytes += (bytes - replyBytes) / REPLIES_WEIGHED;
        }
    }

    void onFailure() {
        maxSent = 1;
    }

    /** Resets the estimate of reply sizes, since a port accepts only a few commands of a new session at first. */
    void onNewSession() {
        replyBytes = UNKNOWN;
    }

    /** Frees the places of the first unanswered command, which the stream took at {@code takenNs}. */
    void onAnswered(int itsPlaces, long takenNs, long itsTimeoutNs) {
        if (answeredPlaces == 0) {
            firstTakenNs = takenNs;
        }
        lastTakenNs = takenNs;
        timeoutNs = itsTimeoutNs;
        answeredPlaces += itsPlaces;
        freed += itsPlaces;
        if (!places.hasQueuedThreads()) { // a caller that waits is woken once for a batch of answers
            releaseFreed();
        }
    }

    /** Sets the room by the answers since the last call, and wakes the callers. Returns the places that it freed. */
    int adjust(long nowNs) {
        final int answered = answeredPlaces;
        final int released = freed;
        if (answered > 0) {
            answeredPlaces = 0;
            measure(answered, nowNs);
            releaseFreed();
        }
        return released;
    }

    private void measure(int answered, long nowNs) {
        final long quickestNs = nowNs - lastTakenNs;
        final long delayNs = quickestNs + (lastTakenNs - firstTakenNs) / 2;
        roundTripNs = Math.min(roundTripNs, quickestNs);
        // The backlog of other streams looks like a long round trip, so the callers' timeout bounds the horizon.
        final long horizonNs = Math.max(MIN_HORIZON_NS,
            Math.min(roundTripNs + roundTripNs / 2, Math.min(MAX_HORIZON_NS, timeoutNs / 3)));
        final boolean isLate = delayNs > horizonNs;
        completed = completed * Math.exp((double) (adjustedNs - nowNs) / horizonNs)
            + (isLate ? (double) answered * horizonNs / delayNs : answered);
        adjustedNs = nowNs;
        if (isLate) {
            calmFromNs = nowNs + CALM_NS;
            noteLate(quickestNs, nowNs);
        } else {
            steadyDelayNs = 0;
        }
        final boolean isCalm = nowNs >= calmFromNs;
        firstAnswerNs = Math.min(firstAnswerNs, nowNs);
        final double expected = isCalm ? completed * gain(nowNs - firstAnswerNs, delayNs, horizonNs) : completed;
        final int next = Math.min(size, Math.max(isCalm ? CALM_PLACES : 1, (int) (expected + (isLate ? 0 : 0.5))));
        if (next != room) {
            room = next;
        }
        if (!isCalm || reserveNs != 0) {
            reserveNs = isCalm ? 0 : 3 * horizonNs;
        }
    }

    /**
     * Returns the factor that extends a new stream's answers to a whole horizon; it falls to 1 as the stream ages. The
     * room would otherwise take eight round trips to open. The delay bounds it, since it may grow with the room.
     */
    private static double gain(long ageNs, long delayNs, long horizonNs) {
        final double seenShare = 1 - Math.exp((double) -ageNs / horizonNs);
        return Math.min(MAX_GAIN, 1 / Math.max(seenShare, (double) delayNs / horizonNs));
    }

    /**
     * Records a late answer. A delay that stays steady while {@code room} shrinks is not a backlog, so it becomes the
     * new {@code roundTripNs}.
     */
    private void noteLate(long delayNs, long nowNs) {
        if (Math.abs(delayNs - steadyDelayNs) > steadyDelayNs / 8) {
            steadyDelayNs = delayNs;
            steadyFromNs = nowNs;
            steadyRoom = room;
        } else if (nowNs - steadyFromNs >= STEADY_TRIPS * steadyDelayNs && room <= Math.max(1, steadyRoom * 3 / 4)) {
            roundTripNs = delayNs;
        }
    }

    /** Releases the {@code freed} places, and wakes the waiting callers that now fit. */
    void releaseFreed() {
        places.releaseShared(freed);
        freed = 0;
    }
}
