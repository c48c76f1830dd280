package io.balsa.aeron.internal.flow;

import java.util.concurrent.TimeUnit;

import io.balsa.aeron.internal.Timeouts;
import org.agrona.collections.LongArrayQueue;

/**
 * Finds the lost datagrams of one publication from {@link Report}s, and sends them again before new ones, within the
 * congestion window. All gaps of a window are repaired in one round trip. When reports stay away, the oldest datagram
 * goes again as a probe, whose report shows what else is missing. A datagram's position is its place in the
 * publication, whereas its sequence number is new each time it is sent.
 */
final class LossRepair {
    /** The pause between probes doubles up to this, or up to one retransmission timeout where that is longer. */
    private static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int MAX_DOUBLINGS = 8;
    private static final int STALLED_PROBES = 4;
    private static final int MAX_RESENDS_PER_CALL = 64;
    /** An element of {@code lost} packs a datagram's position and length, both in units of 32 bytes. */
    private static final int ALIGNMENT_BITS = 5;
    private static final int LENGTH_BITS = 11;

    private final RoundTrip roundTrip;
    private final CongestionWindow window;
    private final Resender resender;
    private final SentDatagrams sent = new SentDatagrams();
    private final LongArrayQueue lost = new LongArrayQueue();
    /** The highest sequence number that the receiver has reported, or 0 before any report. */
    private long newestReported;
    private long rebuilt;
    /** When the probe timer began: at the last report of a newer datagram, the last probe, or a send after idleness. */
    private long waitingSinceNs;
    private int doublings;
    /**
     * Whether {@code resender} is running. It tells {@code requestSend} and {@code onSent} that the datagram is not
     * new.
     */
    private boolean isResending;
    /** Whether a new datagram waits to be sent. */
    private boolean isWaiting;

    LossRepair(RoundTrip roundTrip, CongestionWindow window, Resender resender) {
        this.roundTrip = roundTrip;
        this.window = window;
        this.resender = resender;
    }

    /** Sends a datagram again, through {@link #requestSend} and {@link #onSent} like a new one. */
    @FunctionalInterface
    interface Resender {
        void resend(long position, int length);
    }

    /**
     * Returns whether a datagram may leave now. The caller keeps a refused one, and asks again. A retransmission always
     * may. A new datagram needs an open window and an empty {@code lost}, and asking for it sets {@code isWaiting},
     * which {@code restNs} heeds.
     */
    boolean requestSend(long nowNs) {
        isWaiting |= !isResending;
        return isResending || (lost.isEmpty() && window.isOpen(nowNs));
    }

    /** Returns the sequence number that the next datagram will get, without consuming it. */
    long nextNumber() {
        return sent.next();
    }

    /**
     * Records a datagram that the socket took as in flight, under {@code nextNumber()}, and charges it to the window.
     * It starts the probe timer if nothing was in flight. A new datagram clears {@code isWaiting}. Position and length
     * are multiples of 32.
     */
    void onSent(long position, int length, long nowNs) {
        isWaiting &= isResending;
        if (sent.isEmpty()) {
            waitingSinceNs = nowNs;
        }
        sent.add(position, length, nowNs);
        window.onSent(length, nowNs);
    }

    /**
     * Acknowledges the datagrams that {@code report} lists, and advances {@code rebuilt}. Only a report that raises
     * {@code newestReported} can give a round-trip sample, and restarts the probe timer and its backoff. A report is
     * ignored if its {@code newest} is negative or yet to be sent, or its {@code heldNs} is negative.
     */
    void onReport(Report report, long nowNs) {
        if (report.newest < 0 || report.newest >= sent.next() || report.heldNs < 0) {
            return;
        }
        rebuilt = Math.max(rebuilt, report.rebuilt);
        if (report.newest > newestReported) {
            newestReported = report.newest;
            waitingSinceNs = nowNs;
            doublings = 0;
            if (sent.isKept(report.newest)) {
                sample(nowNs - sent.sentNs(report.newest), report.heldNs, nowNs);
            }
        }
        for (long number = Math.max(sent.oldest(), report.newest - Report.SPAN); number <= report.newest; number++) {
            if (report.has(number) && sent.isInFlight(number)) {
                window.onDelivered(sent.remove(number), sent.sentNs(number), nowNs);
            }
        }
    }

    /**
     * Detects losses and retransmits as far as the window allows, or sends a due probe. Returns the work count. A due
     * probe moves the oldest datagram in flight to the end of {@code lost}, and lets the first that is still needed
     * there go even if the window is closed. One call sends at most {@code MAX_RESENDS_PER_CALL} datagrams.
     */
    int repair(long nowNs) {
        int work = detectLosses(nowNs);
        final boolean probes = !sent.isEmpty() && nowNs - probeDueNs() >= 0;
        if (probes) {
            window.onAbandoned(queueOldest());
            waitingSinceNs = nowNs;
            doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
        }
        int resent = 0;
        while (!lost.isEmpty() && resent < MAX_RESENDS_PER_CALL && (window.isOpen(nowNs) || (probes && resent == 0))) {
            final long position = lost.peekLong() >>> LENGTH_BITS << ALIGNMENT_BITS;
            if (position >= rebuilt) {
                if (!resend(position, (int) (lost.peekLong() & ((1 << LENGTH_BITS) - 1)) << ALIGNMENT_BITS)) {
                    break;
                }
                resent++;
            }
            lost.pollLong();
            work++;
        }
        return work;
    }

    /**
     * Returns the time until a loss, a probe or a paced send is due, or {@code Long.MAX_VALUE} if none is pending. The
     * result is negative if one is overdue.
     */
    long restNs(long nowNs) {
        long restNs = (isWaiting || !lost.isEmpty()) && window.hasRoom() ? window.opensNs() - nowNs : Long.MAX_VALUE;
        if (!sent.isEmpty()) {
            restNs = Math.min(restNs, (sent.oldest() < newestReported ? lossDueNs() : probeDueNs()) - nowNs);
        }
        return restNs;
    }

    /** Returns the position up to which the receiver has all data, without gaps. */
    long rebuilt() {
        return rebuilt;
    }

    /** Returns whether no datagram is in flight or waits for retransmission. */
    boolean isSettled() {
        return sent.isEmpty() && lost.isEmpty();
    }

    /** Returns whether data is outstanding, and the last {@code STALLED_PROBES} probes are unreported. */
    boolean isStalled() {
        return doublings >= STALLED_PROBES && !isSettled();
    }

    /** Forgets all datagrams, and gives their part of the window back. */
    void abandon() {
        while (!sent.isEmpty()) {
            window.onAbandoned(sent.remove(sent.oldest()));
        }
        lost.clear();
        isWaiting = false;
    }

    /**
     * Records a round trip of {@code ageNs - heldNs}, where {@code heldNs} is the receiver's delay before reporting.
     * Skips times so long that they would measure a paused process or clock drift.
     */
    private void sample(long ageNs, long heldNs, long nowNs) {
        if (ageNs < Timeouts.CONNECTION_NS && heldNs < MAX_PAUSE_NS) {
            roundTrip.onSample(ageNs - heldNs, nowNs);
        }
    }

    /**
     * Moves overdue datagrams from {@code sent} to {@code lost}, drops those before {@code rebuilt}, and returns the
     * count of both. A datagram is overdue at {@code lossDueNs()} if a later one has been reported. The window counts
     * the overdue ones as lost, and the dropped ones as abandoned.
     */
    private int detectLosses(long nowNs) {
        int found = 0;
        for (; !sent.isEmpty(); found++) {
            final long number = sent.oldest();
            if (sent.position(number) < rebuilt) { // another copy has arrived, or the receiver has connected anew
                window.onAbandoned(sent.remove(number));
            } else if (number < newestReported && nowNs - lossDueNs() >= 0) {
                window.onLost(queueOldest(), sent.sentNs(number), nowNs);
            } else {
                break;
            }
        }
        return found;
    }

    /** Moves the oldest datagram in flight to {@code lost}, and returns its length. The caller must tell the window. */
    private int queueOldest() {
        final long position = sent.position(sent.oldest());
        final int length = sent.remove(sent.oldest());
        lost.addLong(position >> ALIGNMENT_BITS << LENGTH_BITS | length >> ALIGNMENT_BITS);
        return length;
    }

    /** Retransmits one datagram, and returns whether the socket took it. */
    private boolean resend(long position, int length) {
        final long number = sent.next();
        isResending = true;
        resender.resend(position, length);
        isResending = false;
        return sent.next() > number;
    }

    /**
     * Returns the time from which the oldest datagram in flight may count as lost. The caller checks that a later one
     * has been reported.
     */
    private long lossDueNs() {
        return sent.sentNs(sent.oldest()) + roundTrip.lossAgeNs();
    }

    /** Returns the time at which the next probe is due, with exponential backoff. */
    private long probeDueNs() {
        final long timeoutNs = roundTrip.timeoutNs();
        return waitingSinceNs + Math.max(timeoutNs, Math.min(timeoutNs << doublings, MAX_PAUSE_NS));
    }
}
