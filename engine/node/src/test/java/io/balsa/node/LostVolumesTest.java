package io.balsa.node;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.balsa.harness.Poll;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A service always starts with {@code bootstrap(true)}, and two of its three hosts return with empty volumes. */
@Tag("system")
class LostVolumesTest {
    private static final byte[] ONE = {1};

    @TempDir
    private Path dir;
    private final Map<Integer, String> members = Loopback.members(3);

    @ParameterizedTest(name = "the survivor has forgotten its commit index: {0}")
    @ValueSource(booleans = {false, true})
    void theyServeNothingAndTheSurvivorsDataAreRescued(boolean wasKilled) throws IOException {
        try (RaftNode<Long> survivor = start(0, "0");
             RaftNode<Long> second = start(1, "1");
             RaftNode<Long> third = start(2, "2")) {
            second.submit(ONE, PATIENCE).orElseThrow();
            third.submit(ONE, PATIENCE).orElseThrow();
            assertEquals(3, survivor.submit(ONE, PATIENCE).orElseThrow());
        }
        if (wasKilled) {
            Files.delete(dir.resolve("0/.committed"));
        }
        try (RaftNode<Long> second = start(1, "empty1"); RaftNode<Long> third = start(2, "empty2")) {
            final List<RaftNode<Long>> wiped = List.of(second, third);
            for (final RaftNode<Long> node : wiped) {
                awaitWords(node, "waits for all its founders, and lacks node 0.");
                assertInstanceOf(Outcome.Rejected.class, node.propose(ONE, PATIENCE));
            }
            try (RaftNode<Long> survivor = start(0, "0")) {
                wiped.forEach(node -> awaitWords(node, "this empty directory was to found a group"));
                wiped.forEach(node -> assertEquals(0, node.status().lastIndex()));
                assertEquals(Outcome.Rejected.NO_LEADER, survivor.status().leaderId());
            }
        }
        Rescue.of(dir.resolve("0")).oldMembersAreStopped(true).saveTo(dir.resolve("rescued"), BackupsTest.counter());
        final Map<Integer, String> alone = Loopback.members(1);
        final Restore.Group group = Restore.of(dir.resolve("rescued"), alone).into(Map.of(0, dir.resolve("new")));
        try (RaftNode<Long> node =
            BalsaNode.of(0, alone, dir.resolve("new")).clusterId(group.clusterId()).start(BackupsTest.counter())) {
            assertEquals(4, node.submit(ONE, PATIENCE).orElseThrow());
        }
    }

    private RaftNode<Long> start(int id, String name) {
        return BalsaNode.of(id, members, dir.resolve(name)).bootstrap(true).start(BackupsTest.counter());
    }

    private static void awaitWords(RaftNode<Long> node, String words) {
        Poll.await(words, () -> {
            final RaftStatus status = node.status();
            return status.failure().or(status::quorumTrouble).orElse("").contains(words);
        });
    }
}
