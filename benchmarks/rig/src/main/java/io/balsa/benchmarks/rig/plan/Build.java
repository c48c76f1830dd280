package io.balsa.benchmarks.rig.plan;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.benchmarks.rig.peers.Contender;

/**
 * Names the build of Balsa that a measuring process runs: this checkout's, or another's under this rig.
 *
 * @param checkout the root of the other checkout
 */
public record Build(Optional<Path> checkout) {
    public static final Build OWN = new Build(Optional.empty());
    /** Stands between a system and the name of another checkout, as in {@code stream@former}. */
    public static final String MARK = "@";
    public static final String HELP = "other checkouts, each with a built rig, whose Balsa is measured beside this one";
    /** Names the system property that is true in a process which measures another checkout. */
    public static final String IS_BASELINE = "rig.isBaseline";
    private static final String LIBRARIES = "benchmarks/rig/target/own";

    /** Returns this build and, for Balsa's systems, those of the baselines. */
    public static List<Build> of(Contender system, List<Path> baselines) {
        return system.isPeer() || system.isFloor() ? List.of(OWN) : Stream.concat(Stream.of(OWN),
            baselines.stream().map(root -> new Build(Optional.of(root.toAbsolutePath().normalize())))).toList();
    }

    /** Returns one line that says why these checkouts cannot be measured, or empty if they can. */
    public static Optional<String> obstacle(List<Path> baselines) {
        if (of(Contender.BALSA, baselines).stream().map(Build::suffix).distinct().count() <= baselines.size()) {
            return Optional.of("--baseline names rows by their folders: give folders with different names");
        }
        return baselines.stream().filter(root -> !Files.isDirectory(root.resolve(LIBRARIES)))
            .findFirst().map(root -> "--baseline " + root + " has no built rig: run benchmarks/bin/rig --help there");
    }

    /** Returns what follows the name of a system in this build's cells. */
    public String suffix() {
        return checkout.map(root -> MARK + root.getFileName()).orElse("");
    }

    /** Keeps this rig's classes first, so that all builds get the same load. They must keep to Balsa's API. */
    public String classPath(Contender system) {
        final String own = System.getProperty(system.isPeer() ? "rig.peers" : "rig.own");
        return checkout.isEmpty() ? own : Stream.concat(
            Stream.of("benchmarks/rig", "benchmarks", "engine/harness")
                .map(module -> ownRoot() + "/" + module + "/target/classes"),
            Stream.of(own.split(":", -1)).map(this::moved)).collect(Collectors.joining(":"));
    }

    /** Returns the launcher of the store. */
    public String launcher() {
        return moved(System.getProperty("rig.balsa", ""));
    }

    private String moved(String own) {
        return checkout.map(root -> root.resolve(ownRoot().relativize(Path.of(own))).toString()).orElse(own);
    }

    private static Path ownRoot() {
        return Path.of(System.getProperty("rig.root"));
    }
}
