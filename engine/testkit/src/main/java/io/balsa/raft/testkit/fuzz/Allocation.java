package io.balsa.raft.testkit.fuzz;

import java.lang.management.ManagementFactory;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;

import com.sun.management.ThreadMXBean;
import org.jspecify.annotations.NullMarked;

/** Counts the heap that the calling thread allocates, which is the same on a busy computer and on a quiet one. */
@NullMarked
public final class Allocation {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int FACTOR = 16;
    /** A buffer that doubles may be nearly full at one size and half empty at the other. */
    private static final int SLACK = 3;
    private static final int NOISE_BYTES = 4 << 10;

    private Allocation() {
    }

    static long soFar() {
        return THREADS.getCurrentThreadAllocatedBytes();
    }

    /** Returns the bytes that this work allocates. */
    public static long of(Callable<?> work) throws Exception {
        final long before = soFar();
        work.call();
        return soFar() - before;
    }

    /**
     * Fails unless allocation grows in proportion from a sixteenth of {@code size} to all of it.
     *
     * @param workOfSize prepares the work for an input of a size
     */
    public static void requireLinear(int size, IntFunction<Callable<?>> workOfSize) throws Exception {
        workOfSize.apply(size / FACTOR).call(); // loads the classes
        final long small = of(workOfSize.apply(size / FACTOR));
        final long large = of(workOfSize.apply(size));
        if (large > small * FACTOR * SLACK + NOISE_BYTES) {
            throw new AssertionError("size " + size / FACTOR + " allocates " + small + " bytes and size " + size
                + " allocates " + large + ": look for a copy that is made at every step");
        }
    }
}
