package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.balsa.harness.Child;
import io.balsa.harness.Exit;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.raft.testkit.NodeBuffers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes a group of the last release, with a persistent map, to this version with a {@link StateMap}, and back. */
@Tag("processes")
class LastReleaseIT {
    private static final int NO_HISTORY = 69;
    private static final int PORTS = 6;

    private final int firstPort = FreePorts.neighbours(PORTS);
    private final Child[] members = new Child[3];
    private final SortedMap<String, TallyProcess.Sum> model = new TreeMap<>();
    @TempDir
    private Path dir;
    private Path release;
    private String releaseClassPath;
    private int commands;

    @AfterEach
    void killAll() {
        Stream.of(members).filter(member -> member != null).forEach(Child::close);
        NodeBuffers.remove(firstPort, PORTS);
    }

    @Test
    void aGroupChangesOverAndBackAndSendsSnapshotsBothWays() throws Exception {
        buildTheLastRelease();
        for (int id = 0; id < members.length; id++) {
            start(id, false, true);
        }
        for (final boolean isPaged : List.of(true, false)) {
            for (int id = 0; id < members.length; id++) {
                changeOver(id, isPaged, id == 0); // so both possible senders are of the other kind
            }
            for (int id = 0; id < members.length; id++) {
                final long last = number(id, "last");
                while (number(id, "agreed") <= last) {
                    addSome(id);
                }
            }
        }
    }

    private void buildTheLastRelease() throws IOException, InterruptedException {
        final String commit = Files.readString(Path.of("../../.ci/last-release")).strip();
        final Path built = Path.of(System.getProperty("balsa.versions", "target"), commit).toAbsolutePath();
        final Exit build = Launch.of("../../.ci/formats/build-version", commit, built).variable("JAVA_HOME", Jvm.HOME)
            .variable("JDK_JAVA_OPTIONS", System.getProperty("outer.trust", "")).run();
        assumeTrue(build.status() != NO_HISTORY,
            "this checkout lacks commit " + commit + "; 'git fetch --unshallow' gets it");
        build.expect(0);
        release = built.resolve("source");
        // That script builds only the store and MapReduce, which do not use this module.
        Launch.of("mvn", "-q", "-B", "-f", release.resolve("pom.xml"), "-pl", "engine/typed", "-am", "package",
            "-Dmaven.test.skip", "-Dsignatures.skip", "-Dstyle.skip").variable("JAVA_HOME", Jvm.HOME)
            .variable("JDK_JAVA_OPTIONS", System.getProperty("outer.trust", "")).run().expect(0);
        final List<String> entries = new ArrayList<>(List.of("target/test-classes",
            jar("engine/typed", "typed-[^-]*(-SNAPSHOT)?\\.jar"), jar("kv", ".*-all\\.jar")));
        Stream.of(Jvm.CLASS_PATH.split(File.pathSeparator)).filter(entry -> entry.contains("jackson"))
            .forEach(entries::add);
        releaseClassPath = String.join(File.pathSeparator, entries);
    }

    private String jar(String module, String pattern) throws IOException {
        try (Stream<Path> files = Files.list(release.resolve(module).resolve("target"))) {
            return files.filter(file -> file.getFileName().toString().matches(pattern)).findFirst().orElseThrow()
                .toString();
        }
    }

    private void start(int id, boolean isPaged, boolean founds) throws IOException {
        final List<String> words = Jvm.withFlags(TallyProcess.class, "-Dpaged=" + isPaged, "-Dbalsa.warmUp=false")
            .with(id, dir.resolve("member" + id), firstPort, founds).words().stream()
            .map(word -> word.equals(Jvm.CLASS_PATH) && !isPaged ? releaseClassPath : word).toList();
        members[id] = Launch.of(words).start();
    }

    /** Restarts a member as the other kind, which first opens the snapshot of its predecessor. */
    private void changeOver(int id, boolean isPaged, boolean fallsBehind) throws IOException, InterruptedException {
        addSome(id);
        ask(id, "snapshot");
        addSome(id);
        members[id].endInput();
        assertEquals(0, members[id].awaitExit());
        members[id].close();
        if (fallsBehind) {
            compactAll((id + 1) % members.length);
            compactAll((id + 2) % members.length);
        }
        start(id, isPaged, false);
        assertEquals(!isPaged, Path.of(URI.create(ask(id, "origin"))).startsWith(release.toRealPath()));
        for (int each = 0; each < members.length; each++) {
            addSome(each);
            assertEquals(model.toString(), ask(each, "all"));
        }
        if (fallsBehind) {
            assertTrue(number(id, "installed") > 0, "it caught up by a snapshot");
        }
    }

    /** Writes until the member's log has lost all its present entries, and the next one. */
    private void compactAll(int id) throws IOException {
        addSome(id);
        final long last = number(id, "last");
        while (number(id, "first") <= last + 1) {
            addSome(id);
            ask(id, "snapshot");
        }
    }

    private void addSome(int id) throws IOException {
        for (int count = 0; count < 10; count++) {
            commands++;
            final TallyProcess.Add add = new TallyProcess.Add("name" + commands % 137, commands);
            final TallyProcess.Sum sum =
                model.compute(add.name(), (name, before) -> TallyProcess.Sum.after(before, add));
            assertEquals(sum.toString(), ask(id, "add " + add.name() + " " + add.amount()));
        }
    }

    private long number(int id, String request) throws IOException {
        return Long.parseLong(ask(id, request));
    }

    private String ask(int id, String request) throws IOException {
        members[id].send(request);
        final StringBuilder log = new StringBuilder();
        for (String line = members[id].output().readLine(); line != null; line = members[id].output().readLine()) {
            if (line.startsWith("=")) {
                return line.substring(1);
            }
            log.append('\n').append(line);
        }
        throw new AssertionError("member " + id + " has ended:" + log);
    }
}
