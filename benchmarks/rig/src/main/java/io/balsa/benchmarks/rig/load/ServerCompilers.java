package io.balsa.benchmarks.rig.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Sums the time for which the JIT compilers of other processes were at work. It asks the kernel, so that servers run
 * as users start them. The wait for a core counts, as it does in a JVM's own figure: a starved compiler is not idle.
 */
final class ServerCompilers {
    /** Keeps the last figure of each thread, since a JVM ends the compiler threads that it no longer needs. */
    private final Map<Path, Long> threadNs = new HashMap<>();

    /** Returns the nanoseconds so far of all processes that this one has started. */
    long busyNs() {
        return busyNs(ProcessHandle.current().descendants().map(server -> Path.of("/proc/" + server.pid())).toList());
    }

    /** Returns the nanoseconds so far of the processes with these directories, and of those seen before. */
    long busyNs(List<Path> processes) {
        for (Path process : processes) {
            for (Path thread : threads(process)) {
                final long ns = compilingNs(thread);
                if (ns > 0) {
                    threadNs.put(thread, ns);
                }
            }
        }
        return threadNs.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the ids of the optimising compilers' threads, in this process and in all that it has started. */
    static List<String> optimisers() {
        return Stream.concat(Stream.of(ProcessHandle.current()), ProcessHandle.current().descendants())
            .flatMap(process -> threads(Path.of("/proc/" + process.pid())).stream())
            .filter(thread -> name(thread).startsWith("C2 CompilerT")).map(thread -> thread.getFileName().toString())
            .toList();
    }

    /** The kernel cuts a name such as "C2 CompilerThread0" to 15 bytes. */
    private static String name(Path thread) {
        try {
            return Files.readString(thread.resolve("comm"), StandardCharsets.ISO_8859_1);
        } catch (IOException ended) {
            return "";
        }
    }

    private static List<Path> threads(Path process) {
        try (Stream<Path> threads = Files.list(process.resolve("task"))) {
            return threads.toList();
        } catch (IOException | UncheckedIOException ended) {
            return List.of();
        }
    }

    private static long compilingNs(Path thread) {
        try {
            if (!name(thread).contains(" CompilerT")) {
                return 0;
            }
            final String[] runAndWait = Files.readString(thread.resolve("schedstat")).split(" ", -1);
            return Long.parseLong(runAndWait[0]) + Long.parseLong(runAndWait[1]);
        } catch (IOException ended) {
            return 0;
        }
    }
}
