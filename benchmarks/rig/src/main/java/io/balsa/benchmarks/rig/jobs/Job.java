package io.balsa.benchmarks.rig.jobs;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import io.balsa.benchmarks.JvmArguments;
import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.Ports;
import io.balsa.benchmarks.rig.plan.Build;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;

/**
 * Describes a measuring process.
 *
 * @param title     names it in the lines of progress and failure
 * @param map       follows the system in the names of its rows; empty unless the run compares several maps
 * @param options   gives the options of its JVM, from its directory in memory
 * @param arguments follow its two directories
 * @param around    wraps its command line, as for a namespace
 * @param ownDisks  whether each member gets an emulated disk
 */
public record Job(String title, Class<?> main, Contender system, String map, Build build,
                  Function<Path, List<String>> options, List<String> arguments, UnaryOperator<List<String>> around,
                  boolean ownDisks) {
    /** All systems get these besides Balsa's own flags: the heap, and what the peers need. */
    private static final List<String> JVM_OPTIONS = List.of("-Xms1g", "-Xmx1g",
        "--add-opens=java.base/java.lang=ALL-UNNAMED", "--add-opens=java.base/java.util=ALL-UNNAMED",
        "--add-opens=java.base/java.nio=ALL-UNNAMED", "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");

    List<String> command(Path scratch, Path data, Path memory, int firstPort) {
        return around.apply(Launch.of(Jvm.JAVA).with(JvmArguments.ofBalsa()).with(JVM_OPTIONS)
            .with(options.apply(memory))
            .with("-Djava.io.tmpdir=" + scratch, "-Drig.etcd=" + System.getProperty("rig.etcd", ""),
                "-Drig.balsa=" + build.launcher(), "-D" + Ports.PROPERTY + '=' + firstPort,
                "-D" + Build.IS_BASELINE + '=' + build.checkout().isPresent())
            .with("-cp", build.classPath(system), main.getName(), data, memory).with(arguments).words());
    }
}
