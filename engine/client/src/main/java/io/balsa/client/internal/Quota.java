package io.balsa.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Bounds what the requests under way at a port hold together. The port's thread takes, and any thread gives back. */
final class Quota {
    private final long most;
    private final AtomicLong held = new AtomicLong();

    Quota(long most) {
        this.most = most;
    }

    long held() {
        return held.get();
    }

    /** Returns what is free; zero or less when it is used up. */
    long left() {
        return most - held.get();
    }

    /**
     * Returns whether one of the groups that share this quota may take more. It may hold as much as it leaves free, or
     * else an equal share. The shares come on top of what others took before, up to twice the quota in all.
     */
    boolean hasRoomFor(Quota ofGroup, int groups) {
        return ofGroup.held() < left() || (ofGroup.held() * groups < most && held() < 2 * most);
    }

    /** Holds an amount until the work has ended, and returns the work's own future, so that cancelling reaches it. */
    @SuppressWarnings("FutureReturnValueIgnored") // giving back cannot fail
    <T> CompletableFuture<T> hold(long amount, Supplier<CompletableFuture<T>> work) {
        final CompletableFuture<T> begun;
        try {
            begun = work.get();
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
        held.addAndGet(amount);
        begun.whenComplete((value, thrown) -> held.addAndGet(-amount));
        return begun;
    }
}
