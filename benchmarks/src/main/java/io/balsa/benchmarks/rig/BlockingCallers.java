package io.balsa.benchmarks.rig;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/**
 * Runs a closed loop of a call that blocks: each of {@code width} virtual threads repeats it.
 *
 * @param commands written in turn; their number is a power of two
 */
record BlockingCallers(Consumer<Command> write, List<Command> commands, int width) implements Load {
    private static final long LONGEST_NS = TimeUnit.MINUTES.toNanos(1);

    @Override
    public Histogram run(long ns) throws InterruptedException, ExecutionException {
        final Histogram latencies = new AtomicHistogram(LONGEST_NS, 3);
        final long untilNs = System.nanoTime() + ns;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            final List<Future<?>> callers = new ArrayList<>();
            for (int caller = 0; caller < width; caller++) {
                final int first = caller;
                callers.add(threads.submit(() -> repeat(first, untilNs, latencies)));
            }
            for (Future<?> caller : callers) {
                caller.get();
            }
        }
        return latencies;
    }

    private void repeat(int first, long untilNs, Histogram latencies) {
        int next = first;
        long now = System.nanoTime();
        do {
            final long startNs = now;
            write.accept(commands.get(next++ & (commands.size() - 1)));
            now = System.nanoTime();
            latencies.recordValue(Math.min(now - startNs, LONGEST_NS));
        } while (now - untilNs < 0);
    }
}
