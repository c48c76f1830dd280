package io.balsa.raft.internal.apply;

import java.util.function.LongSupplier;

import io.balsa.raft.internal.thread.LoopOwner;

/**
 * Times the calls of the state machine in laps, since a reading of the clock costs more than a short command. A batch
 * begins with a lap of one call, and each quick lap doubles the next. A poll of the {@linkplain LoopOwner watcher} ends
 * a lap early, which bounds the lap when commands turn slow. Without such a thread each call is a lap.
 *
 * <p>The budget can stretch while entries are left over. In a young JVM or on a busy processor the rest of a cycle
 * takes many budgets, and accepts more commands than one budget applies.
 *
 * <p>A batch is the calls of one cycle of the loop, and {@code budgetNs} is its usual time limit. A lap is up to
 * {@code MAX_CALLS} calls that are timed together.
 */
final class Stopwatch {
    private static final int MAX_CALLS = 16;
    /** A lap is quick if it takes less than the budget divided by this number. */
    private static final int LAPS_IN_BUDGET = 8;
    /** A stretched batch may last this many times as long as the gap since the previous batch. */
    private static final int STRETCH = 4;

    private final LongSupplier clock;
    private final LoopOwner loopOwner;
    private final long budgetNs;
    private long maxBatchNs;
    private boolean hasLeftWork;
    private long batchStartNs;
    private long deadlineNs;
    /** The last reading of the clock. */
    private long readNs;
    /** How many calls {@code beginLap} allots to a lap. */
    private int lapCalls;
    private int callsLeft;
    /** The watcher's count of polls when the lap began. A different count ends the lap. */
    private int polls;

    Stopwatch(LongSupplier clock, LoopOwner loopOwner, long budgetNs) {
        this.clock = clock;
        this.loopOwner = loopOwner;
        this.budgetNs = budgetNs;
        maxBatchNs = budgetNs;
    }

    /** Allows a batch to last up to {@code limitNs} if the previous one has left work. */
    void stretchUpTo(long limitNs) {
        maxBatchNs = Math.max(budgetNs, limitNs);
    }

    long maxBatchNs() {
        return maxBatchNs;
    }

    /** Starts the calls of one cycle, and sets their deadline. */
    void beginBatch() {
        final long lastEndNs = readNs;
        lapCalls = 1;
        beginLap();
        batchStartNs = readNs;
        deadlineNs = readNs + Math.clamp(hasLeftWork ? STRETCH * (readNs - lastEndNs) : 0, budgetNs, maxBatchNs);
        hasLeftWork = false;
    }

    /**
     * Ends a batch. If it {@code leavesWork}, the loop stays awake, so the gap until the next batch measures the rest
     * of a cycle.
     */
    void endBatch(boolean leavesWork) {
        hasLeftWork = leavesWork;
    }

    /** Gives the next call a lap of its own. */
    void timeNextAlone() {
        lapCalls = 1;
        callsLeft = 0;
    }

    /** Starts a new lap if one is due, and returns the start time of the current lap. */
    long beforeCall() {
        if (callsLeft == 0 || polls != loopOwner.polls()) {
            beginLap();
        }
        return readNs;
    }

    /** Counts a call. Returns the present time if that ends the lap, and otherwise the lap's start time. */
    long afterCall() {
        if (--callsLeft == 0 || polls != loopOwner.polls()) {
            final long beganNs = readNs;
            readNs = clock.getAsLong();
            callsLeft = 0;
            lapCalls = loopOwner.isWatched() && readNs - beganNs < budgetNs / LAPS_IN_BUDGET
                ? Math.min(2 * lapCalls, MAX_CALLS) : 1;
        }
        return readNs;
    }

    /** Returns whether the last reading of the clock was before the batch's deadline. */
    boolean hasTimeLeft() {
        return readNs - deadlineNs < 0;
    }

    /**
     * Returns by how much this batch had exceeded the unstretched {@code budgetNs} at the last reading of the clock, or
     * 0.
     */
    long overrunNs() {
        return Math.max(0, readNs - batchStartNs - budgetNs);
    }

    /**
     * Returns whether the last lap of this batch was quick. It is false without a watcher, before the first lap ends,
     * and right after {@code timeNextAlone}.
     */
    boolean areCallsQuick() {
        return lapCalls > 1;
    }

    private void beginLap() {
        polls = loopOwner.polls();
        readNs = clock.getAsLong();
        callsLeft = lapCalls;
    }
}
