package io.balsa.aeron.internal.flow;

import java.util.concurrent.TimeUnit;

import io.balsa.aeron.internal.Timeouts;
import org.agrona.collections.LongArrayQueue;

/**
 * Finds the lost datagrams of one publication from {@link Report}s, and sends them again before new ones, within the
 * congestion window. All gaps of a window are repaired in one round trip. When reports stay away, the oldest datagram
 * goes again as a probe, whose report shows what else is missing.
 */
final class LossRepair {
    /** The pause between probes doubles up to this, or up to one timeout where that is longer. */
    private static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int MAX_DOUBLINGS = 8;
    private static final int RESENDS_PER_CALL = 64;
    /** A lost datagram is one long: its position in units of Aeron's frame alignment, and its length. */
    private static final int ALIGNMENT_BITS = 5;
    private static final int LENGTH_BITS = 11;

    private final RoundTrip roundTrip;
    private final CongestionWindow window;
    private final Resender resender;
    private final SentDatagrams sent = new SentDatagrams();
    private final LongArrayQueue lost = new LongArrayQueue();
    private long newestReported;
    private long rebuilt;
    /** When the last news came, or the last probe went. */
    private long waitingSinceNs;
    private int doublings;
    private boolean isResending;
    /** Whether a new datagram waits to be sent. */
    private boolean isWaiting;

    LossRepair(RoundTrip roundTrip, CongestionWindow window, Resender resender) {
        this.roundTrip = roundTrip;
        this.window = window;
        this.resender = resender;
    }

    /** Sends a datagram again, through {@link #admits} and {@link #onSent} like a new one. */
    @FunctionalInterface
    interface Resender {
        void resend(long position, int length);
    }

    /** Returns whether a datagram may leave now. The caller keeps a refused one, and asks again. */
    boolean admits(long nowNs) {
        isWaiting |= !isResending;
        return isResending || (lost.isEmpty() && window.isOpen(nowNs));
    }

    long nextNumber() {
        return sent.next();
    }

    /** Notes a datagram that the socket took. Position and length are multiples of 32. */
    void onSent(long position, int length, long nowNs) {
        isWaiting &= isResending;
        if (sent.isEmpty()) {
            waitingSinceNs = nowNs;
        }
        sent.add(position, length, nowNs);
        window.onSent(length, nowNs);
    }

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

    /** Finds what is lost by now and sends it again, as far as the window allows. Returns how much was done. */
    int repair(long nowNs) {
        int work = findLost(nowNs);
        final boolean probes = !sent.isEmpty() && nowNs - probeNs() >= 0;
        if (probes) {
            window.onAbandoned(queueOldest());
            waitingSinceNs = nowNs;
            doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
        }
        int resent = 0;
        while (!lost.isEmpty() && resent < RESENDS_PER_CALL && (window.isOpen(nowNs) || (probes && resent == 0))) {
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

    /** Returns the time until {@link #repair} or the sender has something to do without a new report. */
    long restNs(long nowNs) {
        long restNs = (isWaiting || !lost.isEmpty()) && window.hasRoom() ? window.opensNs() - nowNs : Long.MAX_VALUE;
        if (!sent.isEmpty()) {
            restNs = Math.min(restNs, (sent.oldest() < newestReported ? lostNs() : probeNs()) - nowNs);
        }
        return restNs;
    }

    /** Returns the position before which the receiver needs nothing. */
    long rebuilt() {
        return rebuilt;
    }

    /** Returns whether every datagram that was sent is reported. */
    boolean isSettled() {
        return sent.isEmpty() && lost.isEmpty();
    }

    /** Forgets all datagrams, and gives their part of the window back. */
    void abandon() {
        while (!sent.isEmpty()) {
            window.onAbandoned(sent.remove(sent.oldest()));
        }
        lost.clear();
        isWaiting = false;
    }

    /** Leaves out what measures a stopped process or the drift between two clocks. */
    private void sample(long ageNs, long heldNs, long nowNs) {
        if (ageNs < Timeouts.CONNECTION_NS && heldNs < MAX_PAUSE_NS) {
            roundTrip.onSample(ageNs - heldNs, nowNs);
        }
    }

    private int findLost(long nowNs) {
        int found = 0;
        for (; !sent.isEmpty(); found++) {
            final long number = sent.oldest();
            if (sent.position(number) < rebuilt) { // another copy has arrived, or the receiver has connected anew
                window.onAbandoned(sent.remove(number));
            } else if (number < newestReported && nowNs - lostNs() >= 0) {
                window.onLost(queueOldest(), sent.sentNs(number), nowNs);
            } else {
                break;
            }
        }
        return found;
    }

    private int queueOldest() {
        final long position = sent.position(sent.oldest());
        final int length = sent.remove(sent.oldest());
        lost.addLong(position >> ALIGNMENT_BITS << LENGTH_BITS | length >> ALIGNMENT_BITS);
        return length;
    }

    private boolean resend(long position, int length) {
        final long number = sent.next();
        isResending = true;
        resender.resend(position, length);
        isResending = false;
        return sent.next() > number;
    }

    private long lostNs() {
        return sent.sentNs(sent.oldest()) + roundTrip.lossAgeNs();
    }

    private long probeNs() {
        final long timeoutNs = roundTrip.timeoutNs();
        return waitingSinceNs + Math.max(timeoutNs, Math.min(timeoutNs << doublings, MAX_PAUSE_NS));
    }
}
