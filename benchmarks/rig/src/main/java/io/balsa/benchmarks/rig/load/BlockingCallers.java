package io.balsa.benchmarks.rig.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/** Runs a closed loop of a call that blocks: each of {@code width} virtual threads repeats it. */
public record BlockingCallers(int width, Call call) implements Load {
    private static final long MAX_NS = TimeUnit.MINUTES.toNanos(1);

    /** Makes one call, and throws if it fails. Callers, and the calls of each, are numbered from 0. */
    public interface Call {
        void make(int caller, int number);
    }

    /** Runs one caller on this thread, for a call that is too short to bear a virtual thread's scheduling. */
    public static Histogram onThisThread(Runnable call, long ns) {
        final Histogram latencies = new Histogram(MAX_NS, 3);
        new BlockingCallers(1, (caller, number) -> call.run()).repeat(0, System.nanoTime() + ns, latencies);
        return latencies;
    }

    /** Starts a virtual thread for one call, as a server does for each request, and answers its slot. */
    public static void onOwnThread(Runnable call, Answers answers, int slot) {
        Thread.startVirtualThread(() -> {
            try {
                call.run();
                answers.done(slot);
            } catch (RuntimeException e) {
                answers.failed(slot, e.toString());
            }
        });
    }

    @Override
    public Histogram run(long ns) throws InterruptedException, ExecutionException {
        final Histogram latencies = new AtomicHistogram(MAX_NS, 3);
        final long untilNs = System.nanoTime() + ns;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            final List<Future<?>> callers = new ArrayList<>();
            for (int i = 0; i < width; i++) {
                final int caller = i;
                callers.add(threads.submit(() -> repeat(caller, untilNs, latencies)));
            }
            for (Future<?> caller : callers) {
                caller.get();
            }
        }
        return latencies;
    }

    private void repeat(int caller, long untilNs, Histogram latencies) {
        int number = 0;
        long now = System.nanoTime();
        do {
            final long startNs = now;
            call.make(caller, number++);
            now = System.nanoTime();
            latencies.recordValue(Math.min(now - startNs, MAX_NS));
        } while (now - untilNs < 0);
    }
}
