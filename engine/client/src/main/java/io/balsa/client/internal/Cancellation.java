package io.balsa.client.internal;

import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

/** Passes a cancellation back along a chain of futures, which {@link CompletableFuture} passes only forward. */
public final class Cancellation {
    private Cancellation() {
    }

    /** Returns {@code dependent}, whose cancellation cancels {@code source} from now on. */
    @SuppressWarnings("FutureReturnValueIgnored") // cancelling cannot fail
    public static <T extends @Nullable Object> CompletableFuture<T> passBack(CompletableFuture<?> source,
                                                                             CompletableFuture<T> dependent) {
        dependent.whenComplete((value, thrown) -> source.cancel(false));
        return dependent;
    }
}
