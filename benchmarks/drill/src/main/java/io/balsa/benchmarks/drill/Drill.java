package io.balsa.benchmarks.drill;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.balsa.aeron.AeronConfig;
import io.balsa.benchmarks.hosts.Hosts;
import io.balsa.harness.EmulatedDisks;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.shared.SystemPaths;
import io.balsa.raft.shared.Trees;
import picocli.CommandLine;

/** Prepares a drill, runs it in a process of its own, and removes all but its page and logs, however it ends. */
public final class Drill {
    static final Path ROOT = Path.of(System.getProperty("drill.root", ".")).toAbsolutePath();

    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    private static final int NO_HISTORY = 69;

    private Drill() {
    }

    /** Ends with 0 if the drill is passed, 1 if it is failed, 2 for a wrong command line, and 4 if it cannot run. */
    public static void main(String[] args) throws InterruptedException {
        try {
            final Options options = Options.parse(List.of(args));
            if (options.help) {
                CommandLine.usage(new Options(), System.out);
                return;
            }
            System.exit(run(options, List.of(args)));
        } catch (IllegalArgumentException e) {
            System.err.println("drill: " + e.getMessage() + "; see --help");
            System.exit(ExitStatus.USAGE);
        } catch (IOException e) {
            System.err.println("drill: cannot run: " + e);
            System.exit(ExitStatus.FAILED);
        }
    }

    private static int run(Options options, List<String> arguments) throws IOException, InterruptedException {
        final Path out = options.out == null ? ROOT.resolve("benchmarks/drill/target/runs")
            : SystemPaths.absolute(options.out);
        if (out.startsWith(SHARED_MEMORY)) {
            throw new IllegalArgumentException("the nodes get a /dev/shm of their own: choose another --out");
        }
        final Optional<String> obstacle = options.loopback ? Optional.of("--loopback is given") : Hosts.obstacle();
        final Set<Fault> faults = options.wanted();
        obstacle.ifPresent(why -> leaveOut(faults, Fault.NEED_NAMESPACES, why));
        if (faults.contains(Fault.FORWARDER)) {
            Forwarder.obstacle().ifPresent(why -> leaveOut(faults, Set.of(Fault.FORWARDER), why));
        }
        EmulatedDisks.obstacle().ifPresent(why -> leaveOut(faults, Fault.NEED_EMULATED_DISKS, why));
        if (Clocks.library().isEmpty()) {
            leaveOut(faults, Set.of(Fault.CLOCK), "install libfaketime, or name it in BALSA_FAKETIME");
        }
        if (faults.contains(Fault.UPGRADE) && !build(FormerVersion.LAST_RELEASE)) {
            leaveOut(faults, Set.of(Fault.UPGRADE), "this checkout lacks commit " + FormerVersion.LAST_RELEASE);
        }
        if (faults.isEmpty() && !options.steady) {
            throw new IllegalArgumentException("none of the faults is possible here");
        }

        rehearse(ROOT);
        if (faults.contains(Fault.UPGRADE)) {
            rehearse(FormerVersion.LAST_RELEASE.root());
        }
        final Path dir = Files.createTempDirectory(Files.createDirectories(out), "seed-" + options.seed + "-");
        final Path buffers = Files.createTempDirectory(AeronConfig.defaultDirectoryBase(), "balsa-drill-");
        final CompletableFuture<Process> run = new CompletableFuture<>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(run, dir, buffers), "clean-up"));
        final List<String> command =
            java(Run.class, List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(dir.toString(), buffers.toString(), String.valueOf(obstacle.isEmpty()),
            faults.stream().map(Fault::name).collect(Collectors.joining(","))));
        command.addAll(arguments);
        // The run's input stays a pipe: it ends when this process does, even by SIGKILL.
        run.complete(new ProcessBuilder(obstacle.isEmpty() ? Hosts.isolated(command) : command)
            .redirectOutput(Redirect.INHERIT).redirectError(Redirect.INHERIT).start());
        return run.join().waitFor();
    }

    /** Returns the command line of a JVM with the classes and flags of this one. */
    static List<String> java(Class<?> main, List<String> options) {
        final List<String> command = new ArrayList<>(List.of(Jvm.JAVA));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter(flag -> !flag.startsWith("-XX:") && !flag.startsWith("-Xmx")).forEach(command::add);
        // The files of performance data are named by process ids, which isolated processes count anew.
        command.add("-XX:+PerfDisableSharedMem");
        command.addAll(options);
        command.addAll(List.of("-cp", Jvm.CLASS_PATH, main.getName()));
        return command;
    }

    private static void leaveOut(Set<Fault> faults, Set<Fault> impossible, String why) {
        final List<Fault> lost = faults.stream().filter(impossible::contains).toList();
        if (faults.removeAll(lost)) {
            System.out.println("left out " + lost + ": " + why);
        }
    }

    /** Returns false if the checkout lacks the commit. It waits for the build of another drill or a test. */
    private static boolean build(FormerVersion former) throws IOException, InterruptedException {
        final Path dir = Files.createDirectories(former.folder());
        if (Files.notExists(dir.resolve("built"))) {
            System.out.println("first use: building " + former + " in " + dir + ", for a minute or more");
        }
        try (FileChannel lock = FileChannel.open(dir.resolve("build.lock"),
            StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            final int status = Launch.of(ROOT.resolve(".ci/formats/build-version"), former.commit(), dir)
                .variable("JAVA_HOME", Jvm.HOME).outputTo(Redirect.INHERIT).errorsTo(Redirect.INHERIT).run().status();
            if (status != 0 && status != NO_HISTORY) {
                throw new IOException("the build of " + former + " failed; see " + dir.resolve("build.log"));
            }
            return status == 0;
        }
    }

    /**
     * Lets the launcher note a node's classes, as it does before the first node of each build. That would otherwise
     * lengthen the first fault. The command line is refused afterwards, so no node starts.
     */
    private static void rehearse(Path root) throws IOException, InterruptedException {
        Launch.of(root.resolve("kv/bin/balsa"), "node", "--id", "none").withoutSettings()
            .variable("BALSA_JAVA", Jvm.JAVA).run();
    }

    private static void cleanUp(CompletableFuture<Process> run, Path dir, Path buffers) {
        final List<ProcessHandle> started = ProcessHandle.current().descendants().toList();
        if (run.isDone()) {
            final Process process = run.join();
            process.destroy(); // also closes its input
            process.onExit().completeOnTimeout(process, 10, TimeUnit.SECONDS).join();
        }
        started.forEach(ProcessHandle::destroyForcibly);
        Trees.deleteQuietly(dir.resolve(Site.WORK));
        Trees.deleteQuietly(buffers);
    }
}
