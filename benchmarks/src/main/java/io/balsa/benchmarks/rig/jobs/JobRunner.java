package io.balsa.benchmarks.rig.jobs;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

import io.balsa.benchmarks.JvmArguments;
import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.Ports;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.harness.Child;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.raft.spi.Trees;

/** Runs measuring processes one at a time, each with a fresh directory on the disk and another in memory. */
public final class JobRunner {
    /** All systems get these besides Balsa's own flags: the heap, and what the peers need. */
    private static final List<String> JVM_OPTIONS = List.of("-Xms1g", "-Xmx1g",
        "--add-opens=java.base/java.lang=ALL-UNNAMED", "--add-opens=java.base/java.util=ALL-UNNAMED",
        "--add-opens=java.base/java.nio=ALL-UNNAMED", "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");
    private static final int CLEAN_UP_MS = 5_000;
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    private final Path dir;
    private final Thread measuring = Thread.currentThread();
    private Child running;
    private volatile boolean ending;

    public JobRunner(Path dir) {
        this.dir = dir;
        Runtime.getRuntime().addShutdownHook(new Thread(this::endEarly, "end"));
    }

    /** Returns the command line of a measuring process, up to its two directories. The caller may add to it. */
    public static List<String> jvm(Class<?> main, Contender system, List<String> options, Path scratch, Path memory) {
        final List<String> command = new ArrayList<>(List.of(Jvm.JAVA));
        command.addAll(JvmArguments.ofBalsa());
        command.addAll(JVM_OPTIONS);
        command.addAll(options);
        command.addAll(List.of("-Djava.io.tmpdir=" + scratch, "-Drig.etcd=" + System.getProperty("rig.etcd", ""),
            "-Drig.balsa=" + System.getProperty("rig.balsa", ""),
            "-D" + Ports.PROPERTY + '=' + Ports.firstFor(ProcessHandle.current().pid()), "-cp",
            System.getProperty(system.isPeer() ? "rig.peers" : "rig.own"), main.getName(),
            scratch.toString(), memory.toString()));
        return command;
    }

    public boolean isEnding() {
        return ending;
    }

    /** Returns the cells that the process printed. A job that fails says so, and the others go on. */
    public List<Cell> run(String job, long limitNs, BiFunction<Path, Path, List<String>> command)
        throws IOException, InterruptedException {
        final Path scratch = Files.createTempDirectory(dir, "rig-");
        final Path memory =
            Files.createTempDirectory(Files.isDirectory(SHARED_MEMORY) ? SHARED_MEMORY : dir, "balsa-rig-");
        try {
            final Child process = start(command.apply(scratch, memory));
            CompletableFuture.delayedExecutor(limitNs, TimeUnit.NANOSECONDS).execute(process::close);
            final List<Cell> cells;
            try (BufferedReader lines = process.output()) {
                cells = new JobOutput(scratch, memory).read(lines);
            }
            if (process.awaitExit() != 0) {
                System.err.printf(Locale.ROOT, "rig: %s failed with status %d, see above%n", job, process.status());
            }
            return cells;
        } finally {
            Trees.delete(scratch);
            Trees.delete(memory);
        }
    }

    private synchronized Child start(List<String> command) throws IOException {
        if (ending) {
            throw new IllegalStateException("ended before all was measured");
        }
        running = Launch.of(command).errorsTo(Redirect.INHERIT).start();
        return running;
    }

    /** When this process is told to end: nothing is left running, and the measuring thread cleans up behind it. */
    private void endEarly() {
        synchronized (this) {
            ending = true;
            if (running != null) {
                running.close();
            }
        }
        try {
            measuring.join(CLEAN_UP_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
