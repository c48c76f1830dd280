package io.balsa.mmap.internal.log;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Gives a log its time, so that a test can stop or move it.
 *
 * @param clock     in nanoseconds; times the forces, the pause between them, the zeroing of pages ahead of the writer,
 *                  and the updates of {@code LogLength}
 * @param idleNanos how long the log thread sleeps before it checks whether the log has failed elsewhere
 */
public record LogTiming(LongSupplier clock, long idleNanos) {
    public static final LogTiming REAL = new LogTiming(System::nanoTime, TimeUnit.MILLISECONDS.toNanos(250));
}
