package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.balsa.harness.Child;
import io.balsa.harness.Jvm;
import io.balsa.harness.LastRelease;
import io.balsa.harness.Launch;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.raft.testkit.NodeBuffers;
import io.balsa.typed.TallyProcess.Kind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mixes typed members of the last release with those of this version. */
@Tag("processes")
class LastReleaseIT {
    private static final int PORTS = 6;

    private final int firstPort = FreePorts.neighbours(PORTS);
    private final Child[] members = new Child[3];
    private final SortedMap<String, TallyProcess.Sum> model = new TreeMap<>();
    @TempDir
    private Path dir;
    private LastRelease release;
    private int commands;

    @BeforeEach
    void buildTheLastRelease() throws IOException, InterruptedException {
        release = LastRelease.build();
    }

    @AfterEach
    void killAll() {
        Stream.of(members).filter(member -> member != null).forEach(Child::close);
        NodeBuffers.remove(firstPort, PORTS);
    }

    /** The members compare their hashes throughout, and one whose hash differed would stop. */
    @Test
    void aGroupChangesOverAndBackAndSendsSnapshotsBothWays() throws Exception {
        for (int id = 0; id < members.length; id++) {
            start(id, false, Kind.HASHED, true);
        }
        for (final boolean isTodays : List.of(true, false)) {
            for (int id = 0; id < members.length; id++) {
                changeOver(id, isTodays, id == 0); // so both possible senders are of the other version
                final long last = number(id, "last");
                while (number(id, "agreed") <= last) {
                    addSome(id);
                }
            }
        }
    }

    /** Only a majority can stop the faulty third member, so the first two have agreed. */
    @Test
    void withoutAHashBothVersionsDigestAStateAlike() throws Exception {
        start(0, false, Kind.UNHASHED, true);
        start(1, true, Kind.UNHASHED, true);
        start(2, true, Kind.FAULTY, true);
        String reason = "";
        while (reason.isEmpty()) {
            addSome(0);
            reason = ask(2, "ended");
        }
        assertTrue(reason.contains("nodes [0, 1] against [2]"), reason);
    }

    private void start(int id, boolean isTodays, Kind kind, boolean founds) throws IOException {
        final Launch launch = Jvm.withFlags(TallyProcess.class, "-Dbalsa.warmUp=false")
            .with(id, dir.resolve("member" + id), firstPort, founds, kind);
        members[id] = (isTodays ? launch : release.running(launch)).start();
        assertEquals(!isTodays, Path.of(URI.create(ask(id, "origin"))).startsWith(release.root().toRealPath()));
    }

    /** Restarts a member with the other version, which first opens the snapshot of its predecessor. */
    private void changeOver(int id, boolean isTodays, boolean fallsBehind) throws IOException, InterruptedException {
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
        start(id, isTodays, Kind.HASHED, false);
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
