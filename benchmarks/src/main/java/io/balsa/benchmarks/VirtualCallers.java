package io.balsa.benchmarks;

import java.util.ArrayList;
import java.util.List;

import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Repeats a blocking call on many virtual threads for the length of an iteration. Each invocation of the benchmark
 * counts one call that has returned, so only modes that report a rate or a mean apply.
 */
@State(Scope.Thread)
public class VirtualCallers {
    private final List<Thread> threads = new ArrayList<>();
    private AnswerCount returned = new AnswerCount();
    private long uncounted;
    private long awaited;
    private volatile boolean stopping;

    /** Counts one call. The first invocation of an iteration starts {@code callers} threads. */
    void countOne(int callers, Runnable call) {
        while (threads.size() < callers) {
            threads.add(Thread.startVirtualThread(() -> repeat(call)));
        }
        if (uncounted == 0) { // waking this thread for each call would take the cores from the callers
            awaited += callers;
            returned.await(awaited);
            uncounted = callers;
        }
        uncounted--;
    }

    private void repeat(Runnable call) {
        try {
            while (!stopping) {
                call.run();
                returned.add();
            }
        } catch (RuntimeException e) {
            returned.fail(e);
        }
    }

    /** Ends the threads, so that the next iteration counts only its own calls. */
    @TearDown(Level.Iteration)
    public void stop() throws InterruptedException {
        stopping = true;
        for (Thread thread : threads) {
            thread.join();
        }
        returned.await(0); // throws if one of the last calls failed
        threads.clear();
        returned = new AnswerCount();
        uncounted = 0;
        awaited = 0;
        stopping = false;
    }
}
