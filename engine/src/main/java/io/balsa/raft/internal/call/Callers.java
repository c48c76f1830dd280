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
 * <p>A read's completion may read the state, so it is held while a slow call {@linkplain LoopOwner#isAway is away}.
 */
public final class Callers {
    private enum Answer { COMMITTED, REJECTED, INDETERMINATE, READABLE, NOT_READABLE }

    static {
        // A shutdown needs these classes, and one whose initialiser meets a full heap stays broken.
        final Object[] unused = {Answer.COMMITTED, Outcome.Reason.STOPPED};
    }

    private final Slots slots;
    private final CallMeters meters;
    private final BooleanSupplier statesDiffer;
    private final LoopOwner loopOwner;
    private final HeldReads held = new HeldReads();
    private boolean isolated;
    /** The completion that has lost its slot, and then failed to pass its answer on; or null. */
    private Object unanswered;
    private volatile Throwable thrown;

    /** While {@code statesDiffer}, a read is refused even at the end of its wait. */
    public Callers(Slots slots, CallMeters meters, BooleanSupplier statesDiffer, LoopOwner loopOwner) {
        this.statesDiffer = statesDiffer;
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

    void readable(int slot, long readIndex) {
        if (statesDiffer.getAsBoolean()) {
            notReadable(slot, Outcome.Reason.NOT_LEADER, Outcome.Rejected.NO_LEADER);
            return;
        }
        if (loopOwner.isAway() && tryHold(slot, readIndex)) {
            return;
        }
        meters.readable(slot);
        tell(slot, Answer.READABLE, readIndex, null);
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

    /** Grows the queue of held reads to {@code capacity}, which must be a power of two. */
    void widen(int capacity) {
        held.widen(capacity);
    }

    /** Completes the held reads if the slow call is over, and returns their number. */
    int serveHeldReads() {
        int served = 0;
        for (; !held.isEmpty() && !loopOwner.isAway(); served++) {
            final long readIndex = held.readIndex();
            readable(held.poll(), readIndex);
        }
        return served;
    }

    void stopHeldReads() {
        while (!held.isEmpty()) {
            notReadable(held.poll(), Outcome.Reason.STOPPED, Outcome.Rejected.NO_LEADER);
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
