package io.balsa.benchmarks.drill;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** Makes a blocking call for all shards at once, so that their round trips and timeouts overlap. */
final class Parallel {
    private Parallel() {
    }

    /** Waits for all calls. Returns their results in order, or throws what the first of them threw. */
    static <T, R> List<R> map(List<T> items, Function<T, R> call) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            return items.stream().map(item -> CompletableFuture.supplyAsync(() -> call.apply(item), threads)).toList()
                .stream().map(CompletableFuture::join).toList();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException thrown ? thrown : e;
        }
    }
}
