package io.balsa.raft.testkit.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;

import io.balsa.raft.testkit.checks.Violation;

/** Runs a function for many seeds, on as many processors as the heap allows. The runs must be independent. */
public final class ParallelSeeds<T> {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);
    /** A run that lasts for this many polls hangs. Polls are counted, since the process may have been suspended. */
    private static final int MAX_POLLS = 24;
    /** Each run keeps its nodes, disks and history in the heap, which stays the same on a larger machine. */
    private static final long HEAP_PER_RUN = 192L << 20;

    private final LongFunction<T> run;
    private final LongFunction<String> replay;
    private final Runnable onPoll;
    private final long first;
    private final long end;
    private final AtomicLong next;
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final List<T> results;

    private ParallelSeeds(long first, int count, LongFunction<T> run, LongFunction<String> replay, Runnable onPoll) {
        this.run = run;
        this.replay = replay;
        this.onPoll = onPoll;
        this.first = first;
        this.end = first + count;
        this.next = new AtomicLong(first);
        this.results = new ArrayList<>(Collections.nCopies(count, null));
    }

    /**
     * Plays {@code count} seeds from {@code first} on, and stops at the first failure.
     *
     * @return what the runs returned, in the order of their seeds
     */
    public static <T> List<T> play(long first, int count, LongFunction<T> run) throws InterruptedException {
        return play(first, count, run, seed -> "seed " + seed, () -> {});
    }

    /**
     * Plays seeds as {@link #play(long, int, LongFunction)} does.
     *
     * @param replay gives the command that replays a seed, for the message about a run that hangs
     * @param onPoll called at intervals, on the calling thread
     */
    public static <T> List<T> play(long first, int count, LongFunction<T> run, LongFunction<String> replay,
                                   Runnable onPoll)
        throws InterruptedException {
        return new ParallelSeeds<>(first, count, run, replay, onPoll).play();
    }

    private List<T> play() throws InterruptedException {
        final List<Worker> workers = new ArrayList<>();
        final Runtime runtime = Runtime.getRuntime();
        final long threads = Math.min(runtime.availableProcessors(), Math.max(2, runtime.maxMemory() / HEAP_PER_RUN));
        for (long i = 0; i < threads; i++) {
            workers.add(new Worker());
        }
        workers.forEach(Thread::start);
        for (final Worker worker : workers) {
            while (!worker.join(POLL_INTERVAL)) {
                onPoll.run();
                worker.requireMoving();
            }
        }
        final Throwable broken = failure.get();
        if (broken != null) {
            throw new Violation(broken.getMessage(), broken);
        }
        return results;
    }

    private synchronized void add(long seed, T result) {
        results.set((int) (seed - first), result);
    }

    private final class Worker extends Thread {
        private volatile long seed;
        private final AtomicInteger polls = new AtomicInteger();

        private Worker() {
            super("seeds");
            setDaemon(true);
        }

        @Override
        public void run() {
            while (failure.get() == null) {
                polls.set(0);
                seed = next.getAndIncrement();
                if (seed >= end) {
                    return;
                }
                try {
                    add(seed, run.apply(seed));
                } catch (Throwable broken) {
                    failure.compareAndSet(null, broken);
                }
            }
        }

        private void requireMoving() {
            if (isAlive() && polls.incrementAndGet() > MAX_POLLS) {
                final Violation stuck = new Violation("seed " + seed + " hangs; replay: " + replay.apply(seed));
                stuck.setStackTrace(getStackTrace());
                throw stuck;
            }
        }
    }
}
