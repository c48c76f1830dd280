package io.balsa.kv.cli;

import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.balsa.kv.Progress;

/** Prints at intervals how far a task is, also while it is stuck. A task that ends within one prints nothing. */
final class ProgressLines implements Progress {
    static final Duration INTERVAL = Duration.ofSeconds(3);
    private static final double MIB = 1 << 20;

    private final LongSupplier clock;
    private final Consumer<String> out;
    private String phase = "";
    private long phaseStartNs;
    private long doneAtStart;
    private long done;
    private long total;

    ProgressLines(LongSupplier clock, Consumer<String> out) {
        this.clock = clock;
        this.out = out;
    }

    /** Runs a task with its progress on stderr. */
    static <T> T during(Function<Progress, T> task) {
        final ProgressLines lines = new ProgressLines(System::nanoTime, Messages::info);
        final ScheduledExecutorService timer = every(lines::print);
        try (timer) {
            return task.apply(lines);
        }
    }

    /** Runs a report once in each interval, until the returned timer is shut down. */
    @SuppressWarnings("FutureReturnValueIgnored") // a failed report must not end the task
    static ScheduledExecutorService every(Runnable report) {
        final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().name("progress").factory());
        timer.scheduleWithFixedDelay(report, INTERVAL.toMillis(), INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        return timer;
    }

    @Override
    public synchronized void report(String phase, long done, long total) {
        if (!phase.equals(this.phase) || done < this.done) {
            this.phase = phase;
            phaseStartNs = clock.getAsLong();
            doneAtStart = done;
        }
        this.done = done;
        this.total = total;
    }

    synchronized void print() {
        final double seconds = (clock.getAsLong() - phaseStartNs) / 1e9;
        if (total > 0) {
            final double rate = seconds < 1 ? 0 : (done - doneAtStart) / seconds;
            out.accept(String.format(Locale.ROOT, "%s: %d%% of %.1f MiB", phase, 100 * done / total, total / MIB)
                + (rate == 0 ? "" : String.format(Locale.ROOT, ", %.1f MiB/s, about %.0f s left", rate / MIB,
                    Math.ceil((total - done) / rate))));
        } else if (!phase.isEmpty()) {
            out.accept(phase + ": " + Math.round(seconds) + " s so far");
        }
    }
}
