package io.balsa.benchmarks.drill;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import com.sun.management.UnixOperatingSystemMXBean;

/**
 * Samples the JVM that it is loaded into, as a Java agent. Attaching from outside would name the JVM by its process id,
 * which means another process in each namespace.
 */
public final class Probe {
    static final String FILE = "samples";

    private Probe() {
    }

    /** Appends a line to a file in the working directory every so many milliseconds; {@link Resources} reads it. */
    public static void premain(String intervalMs) {
        Thread.ofPlatform().daemon().name("drill-probe").start(() -> {
            try {
                while (true) {
                    Files.writeString(Path.of(FILE), sample() + "\n", StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND);
                    Thread.sleep(Long.parseLong(intervalMs));
                }
            } catch (IOException | InterruptedException e) {
                System.err.println("the drill's probe has stopped: " + e);
            }
        });
    }

    /** Returns heap, native memory, descriptors and threads. Native memory is -1 on systems other than Linux. */
    private static String sample() throws IOException {
        System.gc();
        final MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        final Path status = Path.of("/proc/self/status");
        // The heap is touched at the start, so all of it is resident.
        final long beside = Files.notExists(status) ? -1 : Files.readAllLines(status).stream()
            .filter(line -> line.startsWith("RssAnon:") || line.startsWith("RssShmem:"))
            .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10).sum() - heap.getCommitted();
        return heap.getUsed() + " " + beside + " "
            + ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getOpenFileDescriptorCount()
            + " " + ManagementFactory.getThreadMXBean().getThreadCount();
    }
}
