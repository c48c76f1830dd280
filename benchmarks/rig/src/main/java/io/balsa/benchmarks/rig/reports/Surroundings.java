package io.balsa.benchmarks.rig.reports;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.stream.Stream;

import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.Layout;
import io.balsa.benchmarks.rig.plan.Plan;

/** What was measured on. */
public final class Surroundings {
    private Surroundings() {
    }

    public static String describe(Plan plan) throws IOException {
        final FileStore disk = Files.getFileStore(plan.dir());
        return String.format(Locale.ROOT, "%s, %s, %d cores, %s %s, JDK %s, data on %s, load %.1f at the start",
            Instant.now().truncatedTo(ChronoUnit.MINUTES), processor(), Runtime.getRuntime().availableProcessors(),
            System.getProperty("os.name"), System.getProperty("os.version"), System.getProperty("java.version"),
            plan.calm().hasDisks() ? "emulated disks" : disk.name() + " (" + disk.type() + ")",
            ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage())
            + (plan.layout() == Layout.HOSTS ? network(plan) : "")
            + (plan.mtu() > 0 ? ", off loopback with an MTU of " + plan.mtu() : "")
            + (plan.burst() > 1 ? ", open loops in bursts of " + plan.burst() : "")
            + (plan.keys() > 0 ? ", " + plan.keys() + " keys, updated at random, in the maps " + plan.maps() : "")
            + (plan.records() ? ", with a record for each key" : "")
            + (plan.systems().contains(Contender.BATCHED) ? ", batch interval " + plan.batchNs() / 1e6 + " ms" : "");
    }

    private static String network(Plan plan) throws IOException {
        return ", rmem_max " + sysctl("core/rmem_max") + ", TCP with "
            + (plan.hosts().tcp().isEmpty() ? sysctl("ipv4/tcp_congestion_control") : plan.hosts().tcp())
            + ", durability " + Plan.durability(plan.forced());
    }

    /** Older kernels hide some settings from a container. */
    private static String sysctl(String name) throws IOException {
        final Path file = Path.of("/proc/sys/net", name);
        return Files.exists(file) ? Files.readAllLines(file).getFirst() : "unknown";
    }

    private static String processor() throws IOException {
        try (Stream<String> lines = Files.lines(Path.of("/proc/cpuinfo"))) {
            return lines.filter(line -> line.startsWith("model name")).findFirst()
                .map(line -> line.substring(line.indexOf(':') + 1).trim()).orElse("unknown processor");
        }
    }
}
