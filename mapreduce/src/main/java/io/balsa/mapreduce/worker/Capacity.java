package io.balsa.mapreduce.worker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.mapreduce.data.segment.FanIn;

/**
 * Says how many tasks a process runs at a time where its user gives no number. Beyond the second, a processor adds a
 * slot only with heap and descriptors for it. So a task has at least as much room on any machine as on two processors
 * with 256 MiB, also for the objects of the job's own code, which nothing counts.
 *
 * @param processors  how many the process may use
 * @param heap        its bytes, as {@link Runtime#maxMemory} tells them
 * @param descriptors how many files the process may have open
 */
public record Capacity(int processors, long heap, long descriptors) {
    /** The share of {@code -Xmx} that goes with a slot. */
    public static final long SLOT_HEAP = 128L << 20;
    /** The parallel collector leaves a survivor space, up to a ninth of the heap, out of {@code maxMemory}. */
    private static final long USABLE_SLOT_HEAP = 113L << 20;
    /** A merge's files, and a margin for inputs, outputs, pipes and the JVM's own. */
    private static final int SLOT_DESCRIPTORS = FanIn.MOST + 64;
    private static final Pattern OPEN_FILES = Pattern.compile("Max open files +(\\d{1,18}) ");

    public static Capacity ofThisProcess() {
        final Runtime runtime = Runtime.getRuntime();
        return new Capacity(runtime.availableProcessors(), runtime.maxMemory(), descriptorLimit());
    }

    private static long descriptorLimit() {
        try {
            final Matcher limit = OPEN_FILES.matcher(Files.readString(Path.of("/proc/self/limits")));
            return limit.find() ? Long.parseLong(limit.group(1)) : Long.MAX_VALUE;
        } catch (final IOException notLinux) {
            return Long.MAX_VALUE;
        }
    }

    /** Returns the slots for tasks of any job. */
    public int slots() {
        return slotsWithin(Math.min(heap / USABLE_SLOT_HEAP, descriptors / SLOT_DESCRIPTORS));
    }

    /** Returns the slots for tasks with this much memory, at least one. */
    public int slots(long taskMemory) {
        return Math.clamp(buffers() / taskMemory, 1, slots());
    }

    /** Returns a slot for each processor, but beyond two only as many as {@code fitting}. */
    public int slotsWithin(long fitting) {
        return (int) Math.min(processors, Math.max(2, fitting));
    }

    /** Returns the bytes that the buffers of all running tasks may hold: about half of {@code -Xmx}. */
    public long buffers() {
        return heap / 16 * 9;
    }
}
