package io.balsa.raft.internal.call;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.balsa.raft.Completion;
import io.balsa.raft.Outcome;
import io.balsa.raft.ReadCompletion;
import io.balsa.raft.ReadOutcome;

/**
 * A future for a caller who does not wait. It completes on the given threads, so what is chained to it may block; never
 * exceptionally; and also where no memory is left for the answer or the thread.
 */
public abstract class Promise<T> implements OwnCompletion {
    private final CompletableFuture<T> future = new CompletableFuture<>();
    private final Executor threads;

    Promise(Executor threads) {
        this.threads = threads;
    }

    /** Returns the future of an offer that returned {@code code}. */
    public final CompletableFuture<T> future(int code) {
        if (code != Proposals.ACCEPTED) {
            future.complete(refusal(Proposals.reasonOf(code)));
        }
        return future;
    }

    abstract T refusal(Outcome.Reason reason);

    final void complete(T answer) {
        try {
            future.completeAsync(() -> answer, threads);
        } catch (Error e) {
            future.complete(answer);
        }
    }

    /** Returns a future with the same answer or failure, completed on {@code threads} unless that is known by now. */
    public static <T> CompletableFuture<T> of(CompletableFuture<T> onLoop, Executor threads) {
        final CompletableFuture<T> told = new CompletableFuture<>();
        final CompletableFuture<T> unused = onLoop.whenCompleteAsync((value, failure) -> {
            if (failure == null) {
                told.complete(value);
            } else {
                told.completeExceptionally(failure);
            }
        }, onLoop.isDone() ? Runnable::run : threads);
        return told;
    }

    /** Of what becomes of a command. */
    public static final class OfCommit<R> extends Promise<Outcome<R>> implements Completion<R> {
        public OfCommit(Executor threads) {
            super(threads);
        }

        @Override
        Outcome<R> refusal(Outcome.Reason reason) {
            return new Outcome.Rejected<>(reason, Outcome.Rejected.NO_LEADER);
        }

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

    /** Of leave to read. */
    public static final class OfRead extends Promise<ReadOutcome> implements ReadCompletion {
        public OfRead(Executor threads) {
            super(threads);
        }

        @Override
        ReadOutcome refusal(Outcome.Reason reason) {
            return new ReadOutcome.NotReadable(reason, Outcome.Rejected.NO_LEADER);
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
