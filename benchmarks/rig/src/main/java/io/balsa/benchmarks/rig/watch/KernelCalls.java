package io.balsa.benchmarks.rig.watch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.benchmarks.rig.load.Load;
import io.balsa.harness.Child;
import io.balsa.harness.Launch;

/** Counts what a system asks of the kernel. */
public final class KernelCalls {
    /** Names the reads of UDP sockets that returned data, for 1,000 operations. */
    public static final String UDP_READS = "udpReadsPer1000";
    /** Names the system calls of nodes and caller, for 1,000 operations. */
    public static final String ALL = "systemCallsPer1000";

    private static final String EVENT = "raw_syscalls:sys_enter";

    private KernelCalls() {
    }

    /** Returns the reads so far in this network namespace. A run of datagrams that one read takes counts once. */
    public static long udpReads() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/net/snmp")).stream().filter(line -> line.matches("Udp: [0-9].*"))
            .mapToLong(line -> Long.parseLong(line.split(" ", -1)[1])).sum();
    }

    /** Returns one line that says why system calls cannot be counted, or empty if they can. */
    public static Optional<String> obstacle() throws InterruptedException {
        return Launch.of("perf", "stat", "-e", EVENT, "true").succeeds() ? Optional.empty()
            : Optional.of("--syscalls cannot count " + EVENT + ": install perf, and run as root");
    }

    /** Runs a load, and returns {@link #ALL} for this process and its servers; empty, with a line, if perf fails. */
    public static Map<String, Double> count(Load load, long ns) throws Exception {
        final String pids = Stream.concat(Stream.of(ProcessHandle.current()), ProcessHandle.current().descendants())
            .map(process -> String.valueOf(process.pid())).collect(Collectors.joining(","));
        // perf counts for as long as its command runs.
        try (Child perf =
            Launch.of("perf", "stat", "-x,", "-e", EVENT, "-p", pids, "sh", "-c", "echo; cat").errorsApart().start()) {
            perf.output().readLine();
            final long operations = load.run(ns).getTotalCount();
            perf.endInput();
            final List<String> lines = perf.errors().lines().toList();
            for (String line : lines) {
                if (line.matches("[0-9]+,.*")) {
                    return Map.of(ALL, 1e3 * Long.parseLong(line.split(",", -1)[0]) / operations);
                }
            }
            System.err.println("rig: perf has counted no system calls: " + String.join(" ", lines));
            return Map.of();
        }
    }
}
