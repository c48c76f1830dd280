package io.balsa.benchmarks.rig.watch;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import com.sun.management.OperatingSystemMXBean;

/**
 * What the computer had done at one moment, by the kernel's books.
 *
 * @param atNs        when, on the monotonic clock
 * @param busyNs      CPU time of all processes and of the kernel, over all cores
 * @param stealNs     CPU time that the hypervisor gave to others
 * @param ownNs       CPU time of this process
 * @param flushes     how many flushes the disks had done
 * @param loadAverage processes that ran or waited to run or for the disk, over the last minute
 */
public record Machine(long atNs, long busyNs, long stealNs, long ownNs, long flushes, double loadAverage) {
    private static final long TICK_NS = 10_000_000;
    private static final int STEAL_COLUMN = 8;
    private static final int FLUSHES_COLUMN = 18;

    public static Machine now() {
        final OperatingSystemMXBean system =
            (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        final String[] ticks = ticks();
        final long busy = tick(ticks, 1) + tick(ticks, 2) + tick(ticks, 3) + tick(ticks, 6) + tick(ticks, 7);
        try {
            return new Machine(System.nanoTime(), busy * TICK_NS, tick(ticks, STEAL_COLUMN) * TICK_NS,
                system.getProcessCpuTime(), diskFlushes(), system.getSystemLoadAverage());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns {@link #stealNs} alone, which costs less. */
    static long stolenNs() {
        return tick(ticks(), STEAL_COLUMN) * TICK_NS;
    }

    /** Returns the columns cpu, user, nice, system, idle, iowait, irq, softirq and steal. */
    private static String[] ticks() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/stat"))) {
            return lines.findFirst().orElseThrow().split(" +");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long tick(String[] ticks, int column) {
        return Long.parseLong(ticks[column]);
    }

    private static long diskFlushes() throws IOException {
        try (Stream<String> lines = Files.lines(Path.of("/proc/diskstats"))) {
            return lines.map(line -> line.trim().split(" +"))
                .filter(columns -> columns.length > FLUSHES_COLUMN && Files.exists(Path.of("/sys/block", columns[2])))
                .mapToLong(columns -> Long.parseLong(columns[FLUSHES_COLUMN])).sum();
        }
    }
}
