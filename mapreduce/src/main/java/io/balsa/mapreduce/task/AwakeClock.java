package io.balsa.mapreduce.task;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import org.agrona.concurrent.NanoClock;

/**
 * Measures the time in which this process runs, for the timeouts of tasks. A thread that waits for a timeout must read
 * the clock every {@link #LOOK_MS}. A much longer gap between two readings is then a pause of the JVM, as by SIGSTOP or
 * a collection, and counts as two such steps. Any thread.
 */
public final class AwakeClock implements NanoClock {
    public static final long LOOK_MS = 100;
    public static final AwakeClock PROCESS = new AwakeClock(System::nanoTime);

    private static final long MAX_STEP_NS = TimeUnit.MILLISECONDS.toNanos(2 * LOOK_MS);

    private final NanoClock source;
    private final long originNs;
    /** The latest reading of the source, from the origin. */
    private final AtomicLong readNs = new AtomicLong();
    private final AtomicLong awakeNs = new AtomicLong();

    AwakeClock(NanoClock source) {
        this.source = source;
        originNs = source.nanoTime();
    }

    @Override
    public long nanoTime() {
        final long nowNs = source.nanoTime() - originNs;
        return awakeNs.addAndGet(Math.clamp(nowNs - readNs.getAndAccumulate(nowNs, Math::max), 0, MAX_STEP_NS));
    }
}
