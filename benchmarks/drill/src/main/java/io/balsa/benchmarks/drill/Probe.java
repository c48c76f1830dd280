package io.balsa.benchmarks.drill;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import javax.management.JMException;
import javax.management.ObjectName;

import com.sun.management.UnixOperatingSystemMXBean;

/**
 * Samples the JVM that it is loaded into, as a Java agent. Attaching from outside would name the JVM by its process id,
 * which means another process in each namespace.
 */
public final class Probe {
    static final String FILE = "samples";

    private static final Path STATUS = Path.of("/proc/self/status");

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
            } catch (IOException | JMException | InterruptedException e) {
                System.err.println("the drill's probe has stopped: " + e);
            }
        });
    }

    /** Returns heap, native memory, descriptors and threads. Native memory is -1 on systems other than Linux. */
    private static String sample() throws IOException, JMException {
        System.gc();
        final MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        final long beside = Files.notExists(STATUS) ? -1 : nativeBytes() - heap.getCommitted();
        return heap.getUsed() + " " + beside + " "
            + ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getOpenFileDescriptorCount()
            + " " + ManagementFactory.getThreadMXBean().getThreadCount();
    }

    /**
     * Returns the resident anonymous memory, which includes the whole heap since that is touched at the start. The C
     * library first gives back what is free. Shared buffers count with their whole length, since a quiet stream touches
     * its pages only over hours.
     */
    private static long nativeBytes() throws IOException, JMException {
        ManagementFactory.getPlatformMBeanServer()
            .invoke(new ObjectName("com.sun.management:type=DiagnosticCommand"), "systemTrimNativeHeap", null, null);
        final long anonymous = Files.readAllLines(STATUS).stream().filter(line -> line.startsWith("RssAnon:"))
            .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10).sum();
        return anonymous + Files.readAllLines(Path.of("/proc/self/maps")).stream()
            .filter(line -> line.contains(" /dev/shm/")).map(line -> line.split("[- ]", 3))
            .mapToLong(range -> Long.parseUnsignedLong(range[1], 16) - Long.parseUnsignedLong(range[0], 16)).sum();
    }
}
