package io.balsa.raft;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * A future for a caller who does not wait. It completes on the given threads, so what is chained to it may block; never
 * exceptionally; and also where no memory is left for the answer or the thread.
 */
abstract class Promise<T> {
    private final CompletableFuture<T> future = new CompletableFuture<>();
    private final Executor threads;

    Promise(Executor threads) {
        this.threads = threads;
    }

    final CompletableFuture<T> future() {
        return future;
    }

    final void complete(T answer) {
        try {
            future.completeAsync(() -> answer, threads);
        } catch (Error e) {
            future.complete(answer);
        }
    }

    /** Returns a future with the same answer or failure, completed on {@code threads} unless that is known by now. */
    static <T> CompletableFuture<T> of(CompletableFuture<T> onLoop, Executor threads) {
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
    static final class OfCommit<R> extends Promise<Outcome<R>> implements Completion<R> {
        OfCommit(Executor threads) {
            super(threads);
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
    static final class OfRead extends Promise<ReadOutcome> implements ReadCompletion {
        OfRead(Executor threads) {
            super(threads);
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
