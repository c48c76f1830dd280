package io.balsa.raft.internal.call;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.balsa.raft.Completion;
import io.balsa.raft.Outcome;
import io.balsa.raft.ReadCompletion;
import io.balsa.raft.ReadOutcome;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.shared.Threads;

/**
 * Adapts a completion to a future. The future completes on {@code threads}, so its dependent stages may block, and it
 * never completes exceptionally. If the offer is refused at once, or no memory is left to hand the outcome to
 * {@code threads}, it completes on the calling thread.
 */
public abstract class Promise<T> implements OwnCompletion {
    private static final long RETRY_NS = 200_000_000;

    private final CompletableFuture<T> future = new CompletableFuture<>();
    private final Executor threads;

    Promise(Executor threads) {
        this.threads = threads;
    }

    /** Returns the future, which is completed as refused unless the offer's result {@code code} is {@code ACCEPTED}. */
    public final CompletableFuture<T> future(int code) {
        if (code != Proposals.ACCEPTED) {
            future.complete(refusal(Proposals.reasonOf(code)));
        }
        return future;
    }

    /** Returns the outcome for an offer that was refused at once. It names no leader. */
    abstract T refusal(Outcome.Reason reason);

    final void complete(T answer) {
        try {
            threads.execute(() -> settle(future, answer, null));
        } catch (Error e) {
            settle(future, answer, null);
        }
    }

    /**
     * Completes {@code future}, with {@code failure} unless that is null. A dependent stage that fails in a full heap
     * keeps the others from running, and each further attempt goes on behind it.
     */
    private static <T> void settle(CompletableFuture<T> future, T value, Throwable failure) {
        while (true) {
            try {
                final boolean unused = failure == null ? future.complete(value) : future.completeExceptionally(failure);
                return;
            } catch (OutOfMemoryError e) {
                if (!ThreadGuard.isFullHeap(e)) {
                    throw e;
                }
                Threads.pause(RETRY_NS);
            }
        }
    }

    /**
     * Returns a future with the result of {@code onLoop}. It completes on {@code threads}, or at once if {@code onLoop}
     * is done. Unlike a promise's future, it fails if {@code onLoop} fails. Cancelling it leaves {@code onLoop}
     * running.
     */
    public static <T> CompletableFuture<T> of(CompletableFuture<T> onLoop, Executor threads) {
        final CompletableFuture<T> told = new CompletableFuture<>();
        final CompletableFuture<T> unused = onLoop.whenCompleteAsync((value, failure) -> settle(told, value, failure),
            onLoop.isDone() ? Runnable::run : threads);
        return told;
    }

    /** Promises the outcome of a command. */
    public static final class OfCommit<R> extends Promise<Outcome<R>> implements Completion<R> {
        public OfCommit(Executor threads) {
            super(threads);
        }

        @Override
        Outcome<R> refusal(Outcome.Reason reason) {
            return new Outcome.Rejected<>(reason, Outcome.Rejected.NO_LEADER);
        }

        /**
         * Completes the future as committed. If allocating that outcome fails, it completes as indeterminate and
         * throws.
         */
        @Override
        public void onCommitted(long index, R reply) {
            Outcome<R> outcome = Waiter.unknown();
            try {
                outcome = new Outcome.Committed<>(index, reply);
            } finally {
                complete(outcome);
            }
        }

        @Override
        public void onRejected(Outcome.Reason reason, int leaderHint) {
            complete(new Outcome.Rejected<>(reason, leaderHint));
        }

        @Override
        public void onIndeterminate(Outcome.Cause cause) {
            complete(new Outcome.Indeterminate<>(cause));
        }
    }

    /** Promises the outcome of a request to read. */
    public static final class OfRead extends Promise<ReadOutcome> implements ReadCompletion {
        public OfRead(Executor threads) {
            super(threads);
        }

        @Override
        ReadOutcome refusal(Outcome.Reason reason) {
            return new ReadOutcome.NotReadable(reason, Outcome.Rejected.NO_LEADER);
        }

        @Override
        public boolean readsOnlyImmutableState() {
            return true;
        }

        @Override
        public void onReadable(long readIndex) {
            complete(new ReadOutcome.Readable(readIndex));
        }

        @Override
        public void onNotReadable(Outcome.Reason reason, int leaderHint) {
            complete(new ReadOutcome.NotReadable(reason, leaderHint));
        }
    }
}
