package io.balsa.benchmarks.rig.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicInteger;

/** Runs a closed loop that ends after a number of operations, however long they take. */
public final class CountedLoop {
    public static final int OPERATIONS = 2_000;

    private CountedLoop() {
    }

    /** Hands over {@link #OPERATIONS}, and checks that each was answered once. */
    public static void run(Caller caller, Caller.Operation operation, int width) throws Exception {
        final AtomicInteger handed = new AtomicInteger();
        assertEquals(OPERATIONS, caller.closedLoopWhile(operation, width,
            elapsedNs -> handed.getAndIncrement() < OPERATIONS).getTotalCount());
    }
}
