package io.balsa.aeron.internal.flow;

import java.util.concurrent.TimeUnit;

/**
 * Limits the bytes in flight on one path, and spreads them over the round trip. The path has a <i>queue</i> while its
 * round trips are delayed by datagrams that wait in a buffer on the way.
 *
 * <p>While the path has no queue, the window grows by a step that doubles in each round trip. With a queue it grows
 * slowly. Each lost byte shrinks the window. Three things mean congestion: a loss while there is a queue and
 * {@code isUsed} holds, the loss of more than 3 % of a round, and a queue that stays over
 * {@link RoundTrip#QUEUE_LIMIT_NS}. The window then falls, once in a round trip, to a little less than the path holds
 * without a queue. So random loss costs only the lost bytes, and a deep buffer stays nearly empty.
 */
final class CongestionWindow {
    /** The unit of growth: about one datagram. */
    private static final int UNIT = 1280;
    /** The minimum window for entries, snapshots and requests, in bytes. */
    static final int BULK_FLOOR = 4 * UNIT;
    /** The minimum window for heartbeats, votes and acknowledgements: more than they need to keep a leader. */
    static final int CONTROL_FLOOR = 64 << 10;
    private static final int INITIAL_WINDOW = 32 * UNIT;
    /** The bytes of pacing credit that a sender may save up even where they take longer than {@code BURST_NS}. */
    private static final int MIN_BURST = 10 * UNIT;
    /** The pacing credit that a sender may save up, because the loop sleeps whole milliseconds. */
    private static final long BURST_NS = TimeUnit.MILLISECONDS.toNanos(2);
    /** Datagrams leave in batches: one by one they would keep the threads of both ends awake. */
    private static final long BATCH_NS = TimeUnit.MICROSECONDS.toNanos(500);
    /** The pacing rate, in windows per smoothed round trip. */
    private static final double PACING_GAIN = 1.25;
    private static final double MILDEST_CUT = 0.9;
    private static final double HARDEST_CUT = 0.5;
    /** The share of the peak in flight that a round may lose, plus two datagrams, before loss alone is congestion. */
    private static final double RANDOM_LOSS = 0.03;

    private final RoundTrip roundTrip;
    private final int floor;
    private double window;
    /** The bytes by which {@code window} grows in one round trip without a queue. */
    private double step;
    /** The bytes that the path held, with its queue, at the last congestion. */
    private double ceiling;
    /** The factor by which the window was last reduced, at {@code cutNs}. */
    private double cut = 1;
    private long cutNs;
    private long inFlight;
    private long roundBeganNs;
    private boolean queuedAllRound;
    private long lostInRound;
    private long peakOfRound;
    private long peakOfLastRound;
    /** When all that was sent would have left at the pacing rate. */
    private long pacedNs;
    private long opensNs;

    CongestionWindow(RoundTrip roundTrip, int floor, long nowNs) {
        this.roundTrip = roundTrip;
        this.floor = floor;
        window = Math.max(INITIAL_WINDOW, floor);
        step = window;
        cutNs = nowNs;
        roundBeganNs = nowNs;
        pacedNs = nowNs;
        opensNs = nowNs;
    }

    /** Returns whether the bytes in flight are below the window, regardless of pacing. */
    boolean hasRoom() {
        return inFlight < window;
    }

    /** Returns when the pace allows the next datagram. */
    long opensNs() {
        return opensNs;
    }

    /** Returns whether both the window and the pacing allow a datagram now. */
    boolean isOpen(long nowNs) {
        return hasRoom() && nowNs - opensNs >= 0;
    }

    /**
     * Counts {@code length} bytes as in flight, and sets when the pace allows the next datagram. If more than
     * {@code floor} was in flight already, it restarts the quiet period in which {@code roundTrip} measures the round
     * trip without a queue anew.
     */
    void onSent(int length, long nowNs) {
        if (inFlight > floor) {
            roundTrip.restartQuietPeriod(nowNs);
        }
        inFlight += length;
        peakOfRound = Math.max(peakOfRound, inFlight);
        final double nsPerByte = roundTrip.smoothedNs() / (PACING_GAIN * window);
        final long creditNs = Math.min(nowNs - pacedNs, Math.max(BURST_NS, (long) (MIN_BURST * nsPerByte)));
        pacedNs = nowNs - creditNs + (long) (length * nsPerByte);
        opensNs = pacedNs - nowNs > 0 ? pacedNs + BATCH_NS : nowNs;
    }

    /**
     * Takes an acknowledged datagram out of flight, and begins a new round if it was sent in the current one. The
     * window is cut if the queueing delay stays over its limit and {@code peak()} has reached {@code floor}. Otherwise
     * a window in use grows, unless the path has a queue that is over the limit. A datagram whose {@code sentNs}
     * precedes the last cut leaves the window as it is.
     */
    void onDelivered(int length, long sentNs, long nowNs) {
        inFlight -= length;
        queuedAllRound &= roundTrip.hasQueue();
        if (sentNs - roundBeganNs >= 0) {
            beginRound(nowNs);
        }
        if (sentNs - cutNs < 0) {
            return; // it tells of the window before the cut
        }
        if (roundTrip.staysOverLimit() && peak() >= floor) {
            cut(nowNs);
        } else if (isUsed() && !(roundTrip.hasQueue() && roundTrip.isOverLimit())) {
            window += (roundTrip.hasQueue() ? slowStep() : fastStep()) * length / window;
        }
    }

    /**
     * Takes a lost datagram out of flight and out of the window, and cuts the window if the loss means congestion. A
     * datagram sent before the last cut causes no further cut: it lowers {@code ceiling} by its length, and the window
     * by its length times {@code cut}.
     */
    void onLost(int length, long sentNs, long nowNs) {
        inFlight -= length;
        if (sentNs - cutNs < 0) {
            window = Math.max(floor, window - length * cut);
            ceiling -= length;
            return;
        }
        window = Math.max(floor, window - length);
        lostInRound += length;
        if (lostInRound > 2 * Math.max(length, UNIT) + RANDOM_LOSS * peak() || (roundTrip.hasQueue() && isUsed())) {
            cut(nowNs);
        }
    }

    /** Takes a datagram out of flight whose fate is unknown. */
    void onAbandoned(int length) {
        inFlight -= length;
    }

    /**
     * Begins a round, which lasts until a datagram sent in it is acknowledged, and restarts the round's loss count and
     * peak. If the window is in use, {@code step} becomes twice {@code fastStep()}. After a round with a queue
     * throughout it becomes half of {@code fastStep()} instead, but at least {@code slowStep()}.
     */
    private void beginRound(long nowNs) {
        if (isUsed()) {
            step = queuedAllRound ? Math.max(slowStep(), fastStep() / 2) : 2 * fastStep();
        }
        queuedAllRound = true;
        roundBeganNs = nowNs;
        lostInRound = 0;
        peakOfLastRound = peakOfRound;
        peakOfRound = inFlight;
    }

    /**
     * Reduces the window after congestion, but not below {@code floor}. The factor is {@code MILDEST_CUT} times the
     * share of the bytes in flight that are not queued, and at least {@code HARDEST_CUT}. It applies to the smaller of
     * the window and {@code peak()}, which becomes {@code ceiling}. The call also resets {@code step} and
     * {@code lostInRound}.
     */
    private void cut(long nowNs) {
        cut = Math.max(HARDEST_CUT, MILDEST_CUT * roundTrip.travellingShare());
        cutNs = nowNs;
        ceiling = Math.min(window, (double) peak());
        window = Math.max(floor, ceiling * cut);
        step = Math.max(slowStep() / 4, (ceiling - window) / 8);
        lostInRound = 0;
    }

    /**
     * Returns the growth per round trip while the path has a queue, in bytes. It rises with the square root of
     * {@code window}, so that senders on one path converge to equal shares.
     */
    private double slowStep() {
        return Math.sqrt(window * UNIT) / 2;
    }

    /**
     * Returns the growth per round trip without a queue, in bytes: {@code step}, up to a cap. The cap is {@code window}
     * once that is a quarter above {@code ceiling}. Until then it is the largest of {@code slowStep()}, an eighth of
     * {@code window}, and half of the way up to {@code ceiling}.
     */
    private double fastStep() {
        final double careful = Math.max(slowStep(), Math.max(window / 8, (ceiling - window) / 2));
        return Math.min(step, window > 1.25 * ceiling ? window : careful);
    }

    /** Returns whether at least half of the window was recently in flight. Only then may the window grow. */
    private boolean isUsed() {
        return 2 * peak() >= window;
    }

    /** Returns the most bytes in flight during this round trip and the last. */
    private long peak() {
        return Math.max(peakOfRound, peakOfLastRound);
    }
}
