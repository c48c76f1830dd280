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

    /** Holds an amount until the work has ended. What the work throws fails the future. */
    <T> CompletableFuture<T> hold(long amount, Supplier<CompletableFuture<T>> work) {
        held.addAndGet(amount);
        return CompletableFuture.completedFuture(work).thenCompose(Supplier::get)
            .whenComplete((value, thrown) -> held.addAndGet(-amount));
    }
}
