package io.balsa.mapreduce.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;

import io.balsa.raft.testkit.FreePorts;
import io.balsa.raft.testkit.NodeBuffers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lets coordinators join a service with processes, as the manual says. */
@Tag("slow")
final class CoordinatorJoinIT {
    private final int port = FreePorts.neighbours(6);
    @TempDir
    private Path dir;

    @AfterEach
    void freeBuffers() {
        NodeBuffers.remove(port, 6);
    }

    @Test
    void aNewCoordinatorTakesThePlaceOfTheOnlyOne() throws Exception {
        final String[] joins = {"coordinator", "--id", "1", "--join", at(2), "--replace", "0", "--raft", at(3),
            "--listen", at(5), "--dir", dir + "/1", "--log-writer", "calls"};
        try (Mr first = Mr.start(dir, "coordinator", "--members", "0=" + at(0), "--listen", at(2), "--dir", dir + "/0",
            "--bootstrap")) {
            first.await(() -> Said.at(at(2), "member", "upgrade").status() == 0, "it does not lead");
            try (Mr second = Mr.start(dir, joins)) {
                second.await(() -> second.err().contains("coordinator 1 is a member"), "it was not admitted");
                assertTrue(second.err().contains("log writer 'calls'"), second::err);
            }
        }
        try (Mr again = Mr.start(dir, joins)) {
            again.await(() -> again.err().contains("is asked at"), "it has not started");
            assertEquals("node 1 voter " + at(3) + " leads\n",
                Said.at(at(5), "member", "list").out());
        }
    }

    @Test
    void aLearnerWaitsForItsServiceAndStaysOutOnceItIsRemoved() throws Exception {
        final String[] joins = {"coordinator", "--id", "1", "--join", at(2), "--learner", "--raft", at(3),
            "--listen", at(5), "--dir", dir + "/1"};
        final Mr learner = Mr.start(dir, joins);
        try {
            learner.await(() -> learner.err().contains("waiting for the cluster"), "it does not wait");
            try (Mr first = Mr.start(dir, "coordinator", "--members", "0=" + at(0), "--listen", at(2), "--dir",
                dir + "/0", "--bootstrap")) {
                first.await(() -> learner.err().contains("coordinator 1 is a member"), "it was not admitted");
                first.await(() -> Said.at(at(2), "status", "--check", "--all").status() == 0,
                    "the learner lacks the log");
                learner.close();
                assertEquals(0, Said.at(at(2), "member", "remove", "1").status());
                Files.delete(dir.resolve("1/.admitted")); // as an older version left the directory
                try (Mr again = Mr.start(dir, joins)) {
                    again.await(() -> again.err().contains("stays out"), "it does not say that it is out");
                    assertEquals("node 0 voter " + at(0) + " leads\n",
                        Said.at(at(2), "member", "list").out());
                }
            }
        } finally {
            learner.close();
        }
    }

    private String at(int offset) {
        return "127.0.0.1:" + (port + offset);
    }
}
