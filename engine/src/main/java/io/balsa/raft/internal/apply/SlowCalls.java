package io.balsa.raft.internal.apply;

import java.util.function.LongSupplier;

import io.balsa.raft.RaftStatus;
import io.balsa.raft.internal.status.FlightEvents;
import io.balsa.raft.internal.thread.LoopOwner;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Counts the calls of the state machine that keep the loop waiting, and chooses those to warn of. Restores are exempt,
 * since nothing can be applied until they end. A slow call for a digest counts, but gets no warning here once it has
 * returned, since {@code OwnDigest} warns if it ends the member's rounds.
 */
@NullMarked
public final class SlowCalls {
    /** A call that lasts this many times {@code slowNs} may never return, so it is reported while it still runs. */
    private static final int STUCK = 100;
    /**
     * The watching thread, which takes the loop over from a slow call, notices any call that lasts this many times
     * {@code slowNs}, unless the whole process pauses.
     */
    private static final int UNSEEN = 4;

    private final ApplyCall<?> call;
    private final LoopOwner loopOwner;
    private final LongSupplier clock;
    private final long slowNs;

    /** Whether {@link #checkStuck} has published the call that is away. */
    private boolean isReportedStuck;
    private long count;
    private long slowestNs;
    private volatile @Nullable Slow warningToLog;

    /**
     * Describes a slow call.
     *
     * @param over whether the call has returned
     */
    public record Slow(ApplyCall.Kind kind, long index, long tookNs, boolean over) {
    }

    SlowCalls(ApplyCall<?> call, LoopOwner loopOwner, LongSupplier clock, long slowNs) {
        this.call = call;
        this.loopOwner = loopOwner;
        this.clock = clock;
        this.slowNs = slowNs;
    }

    /**
     * Counts the call that has returned, if it was slow.
     *
     * @param seen false if a watching thread exists and noticed no delay, so that a long time may be a pause of the
     *     whole process
     */
    void onReturn(boolean seen) {
        final long tookNs = call.endedNs - call.startedNs;
        if (tookNs > slowNs && (seen || tookNs / UNSEEN <= slowNs) && call.kind != ApplyCall.Kind.RESTORE) {
            countSlow(tookNs, seen);
        }
    }

    private void countSlow(long tookNs, boolean seen) {
        if (FlightEvents.areWanted()) {
            FlightEvents.SlowApply.report(call.kind.name(), call.index, tookNs);
        }
        count++;
        slowestNs = Math.max(slowestNs, tookNs);
        final Slow last = warningToLog;
        if (seen && call.kind != ApplyCall.Kind.DIGEST && (last == null || tookNs > 2 * last.tookNs())) {
            warningToLog = new Slow(call.kind, call.index, tookNs, true);
        }
    }

    /** Publishes the call that is away, once, if it seems stuck. */
    void checkStuck() {
        final long soFarNs = clock.getAsLong() - call.startedNs;
        if (soFarNs > STUCK * slowNs && call.kind != ApplyCall.Kind.RESTORE && !isReportedStuck) {
            isReportedStuck = true;
            warningToLog = new Slow(call.kind, call.index, soFarNs, false);
        }
    }

    /** Notes that the call that was away is back. */
    void onBack() {
        isReportedStuck = false;
    }

    /**
     * Returns the latest slow call to warn of, or null. That is the first one, then each that took over twice as long
     * as the last reported, and a call that seems stuck. Any thread may call this.
     */
    public @Nullable Slow warningToLog() {
        return warningToLog;
    }

    /**
     * Returns the number of slow calls, and the duration of the slowest in milliseconds. A call that is away counts
     * toward the duration at once, and toward the number once it is slow.
     */
    public RaftStatus.SlowApplies status() {
        final boolean counts = loopOwner.isAway() && call.kind != ApplyCall.Kind.RESTORE;
        final long soFarNs = counts ? clock.getAsLong() - call.startedNs : 0;
        return new RaftStatus.SlowApplies(count + (soFarNs > slowNs ? 1 : 0), Math.max(slowestNs, soFarNs) / 1_000_000);
    }
}
