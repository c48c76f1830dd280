package io.balsa.mapreduce.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SplittableRandom;

import io.balsa.harness.LastRelease;
import io.balsa.mapreduce.MapReduce;
import io.balsa.mapreduce.Texts;
import io.balsa.mapreduce.samples.WordCount;
import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.raft.testkit.NodeBuffers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mixes the coordinator, the worker and the client of the last release with those of this version. */
@Tag("processes")
final class MixedServiceIT {
    private final int port = FreePorts.neighbours(3);
    private final String link = "127.0.0.1:" + (port + 2);
    @TempDir
    private Path dir;

    @AfterEach
    void freeBuffers() {
        NodeBuffers.remove(port, 1);
    }

    @Test
    void aServiceIsUpgradedRolledBackAndRaised() throws Exception {
        final Path release = LastRelease.build().root().resolve("mapreduce/bin/mr");
        Files.writeString(dir.resolve("in.txt"), Texts.random(new SplittableRandom(7), 2_000));
        MapReduce.runSequentially(new WordCount().define(Map.of()).input(dir + "/in.txt").reduces(2)
            .output(dir.resolve("expected")));

        try (Mr coordinator = Mr.startWith(release, dir, "coordinator", "--members", "0=127.0.0.1:" + port,
            "--listen", link, "--dir", dir + "/c0", "--bootstrap")) {
            assertCounts(coordinator, Mr.TODAYS, Mr.TODAYS, "first");
        }
        // Each coordinator starts on the directory in which the other one was killed.
        try (Mr coordinator = restart(Mr.TODAYS)) {
            assertCounts(coordinator, release, release, "second");
        }
        try (Mr coordinator = restart(release)) {
            assertCounts(coordinator, release, Mr.TODAYS, "third");
        }
        try (Mr coordinator = restart(Mr.TODAYS); Mr worker = worker(Mr.TODAYS)) {
            assertCounts(coordinator, worker, release, "fourth");
            assertEquals(0, Said.at(link, "member", "upgrade").status());
            coordinator.await(() -> !Said.at(link, "status", "--keys").out().contains("none"), "it does not lock");
            assertCounts(coordinator, worker, Mr.TODAYS, "fifth");
            try (Mr former = Mr.startWith(release, dir, "cancel", "0123456789abcdef", "--coordinators", link,
                "--timeout", "1s")) {
                assertEquals(ExitStatus.UNAVAILABLE, former.awaitEnd(), former::err);
            }
        }
    }

    private Mr worker(Path launcher) throws Exception {
        return Mr.startWith(launcher, dir, "worker", "--coordinators", link, "--slots", "1");
    }

    private Mr restart(Path launcher) throws Exception {
        return Mr.startWith(launcher, dir, "coordinator", "--members", "0=127.0.0.1:" + port, "--listen", link,
            "--dir", dir + "/c0");
    }

    private void assertCounts(Mr coordinator, Path ofWorker, Path ofClient, String out) throws Exception {
        try (Mr worker = worker(ofWorker)) {
            assertCounts(coordinator, worker, ofClient, out);
        }
    }

    private void assertCounts(Mr coordinator, Mr worker, Path ofClient, String out) throws Exception {
        coordinator.await(() -> coordinator.err().contains("is asked at " + link), "it does not serve");
        try (Mr client = Mr.startWith(ofClient, dir, Said.asking(link, "submit", "wc", "--input", dir + "/in.txt",
            "--out", dir + "/" + out, "--reduces", "2", "--wait"))) {
            assertEquals(0, client.awaitEnd(), () -> client.err() + worker.err() + coordinator.err());
        }
        assertEquals(Texts.contents(dir.resolve("expected")), Texts.contents(dir.resolve(out)));
    }
}
