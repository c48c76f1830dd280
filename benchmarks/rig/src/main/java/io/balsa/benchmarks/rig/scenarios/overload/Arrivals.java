package io.balsa.benchmarks.rig.scenarios.overload;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/** Puts load on an {@link Entrance}. Each caller is a virtual thread, so one that waits holds up no other. */
final class Arrivals {
    /** The calls that fall due within this time begin together, which saves wake-ups. */
    private static final long TICK_NS = 1_000_000;

    private final Entrance entrance;
    private final long callNs;
    private final Duration timeout;

    Arrivals(Entrance entrance, long callNs, Duration timeout) {
        this.entrance = entrance;
        this.callNs = callNs;
        this.timeout = timeout;
    }

    /** Returns a window that opens after {@code leadIn} from now. */
    Window window(Duration leadIn, Duration length) {
        final long fromNs = System.nanoTime() + leadIn.toNanos();
        return new Window(fromNs, fromNs + length.toNanos(), timeout.toNanos());
    }

    /** Keeps so many calls under way until the window's end, and waits for them. */
    void closedLoop(int outstanding, Window window) {
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < outstanding; i++) {
                final int number = i;
                callers.execute(() -> {
                    for (long nowNs = System.nanoTime(); nowNs - window.toNs() < 0; nowNs = System.nanoTime()) {
                        if (call(number, nowNs, window).join() != Entrance.Ending.ANSWERED) {
                            SlowGroup.parkUntil(nowNs + TICK_NS);
                        }
                    }
                });
            }
        }
    }

    /**
     * Begins calls by the clock until the window's end, whatever becomes of them, and returns at once.
     *
     * @return completes when all calls have ended
     */
    CompletableFuture<Void> openLoop(double perSecond, Window window) {
        return openLoop(perSecond, window, System.nanoTime());
    }

    /** Does the same with a first call that is due at {@code startNs}. */
    @SuppressWarnings("FutureReturnValueIgnored") // the action only counts
    CompletableFuture<Void> openLoop(double perSecond, Window window, long startNs) {
        final CompletableFuture<Void> ended = new CompletableFuture<>();
        final AtomicLong open = new AtomicLong(1);
        final Runnable onEnd = () -> {
            if (open.decrementAndGet() == 0) {
                ended.complete(null);
            }
        };
        Thread.ofPlatform().daemon().name("arrivals").start(() -> {
            long next = 0;
            while (dueAfterNs(next, perSecond) < window.toNs() - startNs) {
                final long nowNs = System.nanoTime();
                for (; dueAfterNs(next, perSecond) < Math.min(nowNs - startNs, window.toNs() - startNs); next++) {
                    final long number = next;
                    final long dueNs = startNs + dueAfterNs(number, perSecond);
                    open.incrementAndGet();
                    Thread.startVirtualThread(() -> call(number, dueNs, window).thenRun(onEnd));
                }
                SlowGroup.parkUntil(nowNs + TICK_NS);
            }
            onEnd.run();
        });
        return ended;
    }

    static long dueAfterNs(long number, double perSecond) {
        return Math.round(1e9 * number / perSecond);
    }

    private CompletableFuture<Entrance.Ending> call(long number, long dueNs, Window window) {
        window.onBegin(dueNs, System.nanoTime());
        return entrance.call(number, callNs, timeout).thenApply(ending -> {
            window.onEnd(dueNs, System.nanoTime(), ending);
            return ending;
        });
    }
}
