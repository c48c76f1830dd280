package io.balsa.client.internal.caller;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

import io.balsa.raft.shared.ThreadGuard;
import org.jspecify.annotations.Nullable;

/**
 * Completes the futures of asynchronous calls. Even failing a future takes memory, so a delivery that meets a full heap
 * is set aside. It cannot wait where it is: a pool without memory runs it on the thread of a caller.
 */
final class Deliveries {
    private final Runnable onSetAside;
    private @Nullable Delivery<?> setAside;

    /** Takes the action that causes a {@link #repeatOn}, without allocating. */
    Deliveries(Runnable onSetAside) {
        this.onSetAside = onSetAside;
    }

    /** Returns the task that completes {@code future} with what {@code result} returns or throws. */
    <T extends @Nullable Object> Runnable of(Supplier<T> result, CompletableFuture<T> future) {
        return new Delivery<>(result, future);
    }

    /**
     * Passes the deliveries that were set aside to {@code pool}, and returns whether there were any. It is safe to
     * repeat after a full heap.
     */
    boolean repeatOn(Executor pool) {
        boolean hasPassed = false;
        for (Runnable task = take(); task != null; task = take()) {
            pool.execute(task);
            hasPassed = true;
        }
        return hasPassed;
    }

    private synchronized @Nullable Runnable take() {
        final Delivery<?> first = setAside;
        if (first == null) {
            return null;
        }
        final Runnable task = ThreadGuard.resuming(first::complete, first.future::completeExceptionally);
        setAside = first.next;
        return task;
    }

    private final class Delivery<T extends @Nullable Object> implements Runnable {
        private final Supplier<T> result;
        private final CompletableFuture<T> future;
        private @Nullable Delivery<?> next;

        Delivery(Supplier<T> result, CompletableFuture<T> future) {
            this.result = result;
            this.future = future;
        }

        @Override
        public void run() {
            try {
                complete();
            } catch (OutOfMemoryError e) {
                synchronized (Deliveries.this) {
                    next = setAside;
                    setAside = this;
                }
                onSetAside.run();
            }
        }

        private void complete() {
            try {
                future.complete(result.get());
            } catch (Throwable e) {
                future.completeExceptionally(e instanceof CompletionException ? e : new CompletionException(e));
            }
        }
    }
}
