package io.balsa.raft.internal.call;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.balsa.raft.Completion;
import io.balsa.raft.Outcome;
import io.balsa.raft.ReadCompletion;
import io.balsa.raft.ReadOutcome;
import io.balsa.raft.internal.thread.NodeThread;

/** Parks the thread that created it until the loop thread gives it one answer. */
public abstract class Waiter<T> implements OwnCompletion {
    private static final Outcome<?> UNKNOWN = new Outcome.Indeterminate<>(Outcome.Cause.STOPPED);

    private final Thread thread = Thread.currentThread();
    private volatile T answer;

    /** Returns a preallocated indeterminate outcome, for when memory has run out and the node is about to stop. */
    @SuppressWarnings("unchecked")
    static <R> Outcome<R> unknown() {
        return (Outcome<R>) UNKNOWN;
    }

    public static Outcome.Cause whyUnanswered() {
        return Thread.currentThread().isInterrupted() ? Outcome.Cause.INTERRUPTED : Outcome.Cause.TIMEOUT;
    }

    final void answer(T value) {
        answer = value;
        NodeThread.unpark(thread);
    }

    /** Waits for the answer and returns it, or null after a timeout or an interrupt. The interrupt flag stays set. */
    final T await(Duration timeout) {
        final long deadline = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout); // however long, it fits
        while (answer == null) {
            final long left = deadline - System.nanoTime();
            if (left <= 0 || Thread.currentThread().isInterrupted()) {
                return answer;
            }
            LockSupport.parkNanos(this, left);
        }
        return answer;
    }

    /** Waits for a commit. */
    public static final class ForCommit<R> extends Waiter<Outcome<R>> implements Completion<R> {
        /**
         * Waits for the outcome of an offer that returned {@code code}. Any code but {@code Proposals.ACCEPTED} gives
         * {@code Rejected} at once. A timeout or an interrupt gives {@code Indeterminate}.
         */
        public Outcome<R> outcome(int code, Duration timeout) {
            if (code != Proposals.ACCEPTED) {
                return new Outcome.Rejected<>(Proposals.reasonOf(code), Outcome.Rejected.NO_LEADER);
            }
            final Outcome<R> outcome = await(timeout);
            return outcome == null ? new Outcome.Indeterminate<>(whyUnanswered()) : outcome;
        }

        @Override
        public void onCommitted(long index, R reply) {
            Outcome<R> outcome = unknown();
            try {
                outcome = new Outcome.Committed<>(index, reply);
            } finally {
                answer(outcome);
            }
        }

        @Override
        public void onRejected(Outcome.Reason reason, int leaderHint) {
            answer(new Outcome.Rejected<>(reason, leaderHint));
        }

        @Override
        public void onIndeterminate(Outcome.Cause cause) {
            answer(new Outcome.Indeterminate<>(cause));
        }
    }

    /** Waits until a read may run. */
    public static final class ForRead extends Waiter<ReadOutcome> implements ReadCompletion {
        /**
         * Waits for the outcome of an offer that returned {@code code}. Any code but {@code Proposals.ACCEPTED} gives
         * {@code NotReadable} at once. A timeout gives {@code TimedOut}, and so does an interrupt.
         */
        public ReadOutcome outcome(int code, Duration timeout) {
            if (code != Proposals.ACCEPTED) {
                return new ReadOutcome.NotReadable(Proposals.reasonOf(code), Outcome.Rejected.NO_LEADER);
            }
            final ReadOutcome outcome = await(timeout);
            return outcome == null ? new ReadOutcome.TimedOut() : outcome;
        }

        @Override
        public boolean readsOnlyImmutableState() {
            return true;
        }

        @Override
        public void onReadable(long readIndex) {
            answer(new ReadOutcome.Readable(readIndex));
        }

        @Override
        public void onNotReadable(Outcome.Reason reason, int leaderHint) {
            answer(new ReadOutcome.NotReadable(reason, leaderHint));
        }
    }
}
