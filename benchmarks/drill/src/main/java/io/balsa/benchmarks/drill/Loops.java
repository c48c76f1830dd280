package io.balsa.benchmarks.drill;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Runs threads that repeat a step until they are told to stop. An exception is a finding, and ends the run. */
final class Loops {
    private final Journal journal;
    private final List<Thread> threads = new ArrayList<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Runnable onFailure;

    /** One turn of a loop. */
    interface Step {
        void run() throws IOException, InterruptedException;
    }

    Loops(Journal journal, Runnable onFailure) {
        this.journal = journal;
        this.onFailure = onFailure;
    }

    void start(String name, Duration pause, Step step) {
        threads.add(Thread.ofPlatform().daemon().name(name).start(() -> once(name, () -> {
            do {
                step.run();
            } while (rest(pause));
        })));
    }

    /** Runs a step on the caller's thread. */
    void once(String name, Step step) {
        try {
            step.run();
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            System.getLogger(Loops.class.getName()).log(System.Logger.Level.ERROR, name + " has failed", e);
            journal.finding(name + " cannot go on: " + e);
            onFailure.run();
        }
    }

    /** Waits, and returns false as soon as the loops are to stop. */
    boolean rest(Duration length) throws InterruptedException {
        return !stopped.await(length.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Lets each thread finish its step. */
    void stop() throws InterruptedException {
        stopped.countDown();
        for (Thread thread : threads) {
            thread.join();
        }
    }
}
