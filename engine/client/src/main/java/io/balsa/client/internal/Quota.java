package io.balsa.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Bounds what the requests under way hold together. One thread at a time takes, and any thread gives back. */
public final class Quota {
    private final long most;
    private final AtomicLong held = new AtomicLong();

    public Quota(long most) {
        this.most = most;
    }

    public long held() {
        return held.get();
    }

    /** Returns what is free; zero or less when it is used up. */
    public long left() {
        return most - held.get();
    }

    /**
     * Returns whether one of the groups that share this quota may take more. It may hold as much as it leaves free, or
     * else an equal share. The shares come on top of what others took before, up to twice the quota in all.
     */
    public boolean hasRoomFor(Quota ofGroup, int groups) {
        return ofGroup.held() < left() || (ofGroup.held() * groups < most && held() < 2 * most);
    }

    /** Holds an amount until the work has ended, and returns the work's own future, so that cancelling reaches it. */
    @SuppressWarnings("FutureReturnValueIgnored") // giving back cannot fail
    public <T> CompletableFuture<T> hold(long amount, Supplier<CompletableFuture<T>> work) {
        final CompletableFuture<T> begun;
        try {
            begun = work.get();
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
        held.addAndGet(amount);
        try {
            begun.whenComplete((value, thrown) -> held.addAndGet(-amount));
        } catch (OutOfMemoryError e) { // A port survives this, and would lack the amount for good.
            held.addAndGet(-amount);
            throw e;
        }
        return begun;
    }
}
