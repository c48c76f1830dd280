package io.balsa.benchmarks.rig.scenarios.overload;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the calls of a load within a stretch of time. Rates count what happened within it, so a queue that empties
 * afterwards adds nothing. Shares count the calls that were due within it, whenever they ended. Any thread may call it.
 */
final class Window {
    private final long fromNs;
    private final long toNs;
    private final long timeoutNs;
    private final LongAdder begun = new LongAdder();
    private final LongAdder completed = new LongAdder();
    private final LongAdder due = new LongAdder();
    private final LongAdder dueAndCompleted = new LongAdder();
    private final LongAdder dueAndRefused = new LongAdder();

    Window(long fromNs, long toNs, long timeoutNs) {
        this.fromNs = fromNs;
        this.toNs = toNs;
        this.timeoutNs = timeoutNs;
    }

    long fromNs() {
        return fromNs;
    }

    long toNs() {
        return toNs;
    }

    void onBegin(long dueNs, long nowNs) {
        countWithin(begun, nowNs);
        countWithin(due, dueNs);
    }

    /** An answer completes a call only within the timeout, which runs from when the call was due. */
    void onEnd(long dueNs, long nowNs, Entrance.Ending ending) {
        if (ending == Entrance.Ending.REFUSED) {
            countWithin(dueAndRefused, dueNs);
        } else if (ending == Entrance.Ending.ANSWERED && nowNs - dueNs <= timeoutNs) {
            countWithin(completed, nowNs);
            countWithin(dueAndCompleted, dueNs);
        }
    }

    private void countWithin(LongAdder count, long ns) {
        if (ns - fromNs >= 0 && ns - toNs < 0) {
            count.increment();
        }
    }

    double perSecond(long count) {
        return 1e9 * count / (toNs - fromNs);
    }

    long begun() {
        return begun.sum();
    }

    long completed() {
        return completed.sum();
    }

    double refusedShare() {
        return (double) dueAndRefused.sum() / Math.max(1, due.sum());
    }

    /** Includes the calls that were answered late, and those that have not ended. */
    double unknownShare() {
        return (double) (due.sum() - dueAndCompleted.sum() - dueAndRefused.sum()) / Math.max(1, due.sum());
    }
}
