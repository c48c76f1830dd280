package io.balsa.raft.internal.call;

import java.util.function.BooleanSupplier;

import io.balsa.raft.Completion;
import io.balsa.raft.Outcome;
import io.balsa.raft.ReadCompletion;
import io.balsa.raft.internal.thread.LoopOwner;
import io.balsa.raft.internal.thread.NodeThread;
import io.balsa.raft.shared.ThreadGuard;
import org.agrona.LangUtil;

/**
 * Calls the completions of commands and reads. Each method that is named after an outcome counts it, frees the
 * {@linkplain Slots slot} and calls its completion. Completions are the program's code: after {@link #isolate}, an
 * exception from one affects neither the node nor other callers. Only the loop thread calls a method, unless its
 * comment says otherwise.
 *
 * <p>A read whose state is fresh enough may wait in two queues:
 *
 * <ul>
 *   <li>{@code held}, while a slow call {@linkplain LoopOwner#isAway is away}, since its completion may read the state.
 *       These reads come before the next call. The queue grows only during a call, so it delays commands for a bounded
 *       time.
 *   <li>{@code deferred}, while the cycle's {@link ReadBudget} is spent or earlier reads can use it. Commands never
 *       wait for this queue, which a steady stream of reads can keep filled.
 * </ul>
 */
public final class Callers {
    private enum Answer { COMMITTED, REJECTED, INDETERMINATE, READABLE, NOT_READABLE }

    static {
        // A shutdown needs these classes, and one whose initialiser meets a full heap stays broken.
        final Object[] unused = {Answer.COMMITTED, Outcome.Reason.STOPPED};
    }

    private final Slots slots;
    private final CallMeters meters;
    private final BooleanSupplier isStateInDoubt;
    private final LoopOwner loopOwner;
    private final ReadBudget budget;
    private final ReadQueue held = new ReadQueue();
    private final ReadQueue deferred = new ReadQueue();
    private boolean isolated;
    /** The completion that has lost its slot, and then failed to pass its answer on; or null. */
    private Object unanswered;
    private volatile Throwable thrown;

    /** While {@code isStateInDoubt}, a read is refused even at the end of its wait. */
    public Callers(Slots slots, CallMeters meters, BooleanSupplier isStateInDoubt, LoopOwner loopOwner,
                   ReadBudget budget) {
        this.budget = budget;
        this.isStateInDoubt = isStateInDoubt;
        this.loopOwner = loopOwner;
        this.slots = slots;
        this.meters = meters;
    }

    public CallMeters meters() {
        return meters;
    }

    /**
     * Catches the exceptions of completions from now on, and keeps the last in {@link #thrown}. Until then they
     * propagate. A {@code VirtualMachineError} other than a stack overflow always propagates.
     */
    public void isolate() {
        isolated = true;
    }

    /** Returns the last exception that a completion threw, or null. Any thread may call it. */
    public Throwable thrown() {
        return thrown;
    }

    void committed(int slot, long index, Object reply) {
        meters.committed();
        tell(slot, Answer.COMMITTED, index, reply);
    }

    void rejected(int slot, Outcome.Reason reason, int leaderHint) {
        meters.rejected(reason);
        tell(slot, Answer.REJECTED, leaderHint, reason);
    }

    void indeterminate(int slot, Outcome.Cause cause) {
        meters.indeterminate();
        tell(slot, Answer.INDETERMINATE, 0, cause);
    }

    ReadBudget readBudget() {
        return budget;
    }

    void readable(int slot, long readIndex) {
        if (budget.isSpent() || areReadsDue()) {
            deferred.add(slot, readIndex);
        } else {
            completeOrHold(slot, readIndex);
        }
    }

    private void completeOrHold(int slot, long readIndex) {
        if (isStateInDoubt.getAsBoolean()) {
            notReadable(slot, Outcome.Reason.NOT_LEADER, Outcome.Rejected.NO_LEADER);
            budget.onRead();
            return;
        }
        if (loopOwner.isAway() && tryHold(slot, readIndex)) {
            return;
        }
        meters.readable(slot);
        tell(slot, Answer.READABLE, readIndex, null);
        budget.onRead();
    }

    /** Holds the read, unless its completion may run beside the call. Returns whether it is held. */
    private boolean tryHold(int slot, long readIndex) {
        boolean mustWait = true;
        NodeThread.enterUserCode();
        try {
            mustWait = slots.peek(slot) instanceof ReadCompletion read && !read.readsOnlyImmutableState();
        } catch (Throwable e) {
            recordOrRethrow(e);
        } finally {
            if (mustWait) { // also after a throw: a shutdown would wait for a slot that is in no queue
                held.add(slot, readIndex);
            }
            NodeThread.leaveUserCode();
        }
        return mustWait;
    }

    /** Grows the queues of reads to {@code capacity}, which must be a power of two. */
    void widen(int capacity) {
        held.widen(capacity);
        deferred.widen(capacity);
    }

    /** Returns whether reads are left over from a slow call whose result was picked up. The next call must wait. */
    public boolean areHeldReadsDue() {
        return !held.isEmpty() && !loopOwner.isAway();
    }

    /** Returns whether any read waits only for the loop's time. */
    boolean areReadsDue() {
        return !deferred.isEmpty() || areHeldReadsDue();
    }

    /** Serves the due reads, the held ones first, until the budget is spent. Returns their number. */
    int serveDueReads() {
        int served = 0;
        for (; areReadsDue() && !budget.isSpent(); served++) {
            final ReadQueue queue = areHeldReadsDue() ? held : deferred;
            final long readIndex = queue.readIndex();
            completeOrHold(queue.poll(), readIndex);
        }
        return served;
    }

    void stopQueuedReads() {
        refuseAsStopped(held);
        refuseAsStopped(deferred);
    }

    private void refuseAsStopped(ReadQueue queue) {
        while (!queue.isEmpty()) {
            notReadable(queue.poll(), Outcome.Reason.STOPPED, Outcome.Rejected.NO_LEADER);
        }
    }

    void notReadable(int slot, Outcome.Reason reason, int leaderHint) {
        meters.notReadable(slot);
        tell(slot, Answer.NOT_READABLE, leaderHint, reason);
    }

    /**
     * {@code number} is an index or a leader hint, and {@code detail} is a reply, a reason or a cause, as
     * {@code answer} requires. The thread's deferred wake-ups are performed before a completion of the program, which
     * may block.
     */
    private void tell(int slot, Answer answer, long number, Object detail) {
        final Object caller = slots.free(slot);
        if (caller == null) {
            return; // the caller has its answer already, from a cycle that did not run to its end
        }
        call(caller, answer, number, detail);
    }

    /** Answers as stopped the caller whose answer has failed, if there is one. */
    void repeatFailedAnswer() {
        final Object caller = unanswered;
        unanswered = null;
        tellStopped(caller);
    }

    /** Answers as stopped all callers that still have a slot, and frees the slots. */
    void abandonAll() {
        for (int slot = 0; slot < slots.made(); slot++) {
            tellStopped(slots.reclaim(slot));
        }
    }

    private void tellStopped(Object caller) {
        if (caller instanceof Completion) {
            call(caller, Answer.INDETERMINATE, 0, Outcome.Cause.STOPPED);
        } else if (caller != null) {
            call(caller, Answer.NOT_READABLE, Outcome.Rejected.NO_LEADER, Outcome.Reason.STOPPED);
        }
    }

    private void call(Object caller, Answer answer, long number, Object detail) {
        if (!(caller instanceof OwnCompletion)) {
            NodeThread.releaseWakeups();
        }
        NodeThread.enterUserCode();
        try {
            switch (answer) {
                case COMMITTED -> asCompletion(caller).onCommitted(number, detail);
                case REJECTED -> asCompletion(caller).onRejected((Outcome.Reason) detail, (int) number);
                case INDETERMINATE -> asCompletion(caller).onIndeterminate((Outcome.Cause) detail);
                case READABLE -> ((ReadCompletion) caller).onReadable(number);
                case NOT_READABLE -> ((ReadCompletion) caller).onNotReadable((Outcome.Reason) detail, (int) number);
            }
        } catch (Throwable e) {
            if (caller instanceof RepeatableCompletion && ThreadGuard.isFullHeap(e)) {
                unanswered = caller;
            }
            recordOrRethrow(e);
        } finally {
            NodeThread.leaveUserCode();
        }
    }

    @SuppressWarnings("unchecked")
    private static Completion<Object> asCompletion(Object caller) {
        return (Completion<Object>) caller;
    }

    private void recordOrRethrow(Throwable e) {
        if (!isolated || e instanceof VirtualMachineError && !(e instanceof StackOverflowError)) {
            LangUtil.rethrowUnchecked(e); // without memory the node ends while it still can
        }
        thrown = e;
    }
}
