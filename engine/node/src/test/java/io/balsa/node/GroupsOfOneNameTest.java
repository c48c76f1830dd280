package io.balsa.node;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.balsa.aeron.ClusterKey;
import io.balsa.mmap.MmapConfig;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.Membership;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs two groups that share their name, their key and the id of a member. */
@Tag("system")
final class GroupsOfOneNameTest {
    private static final byte[] ONE = {1};

    private final ClusterKey key = ClusterKey.generate();
    private final List<RaftNode<Long>> nodes = new ArrayList<>();

    @TempDir
    private Path dir;

    @AfterEach
    void closeAll() {
        nodes.forEach(RaftNode::close);
    }

    private RaftNode<Long> found(int id, Map<Integer, String> members) {
        nodes.add(BalsaNode.of(id, members, dir.resolve("node" + nodes.size())).cluster("orders").clusterKey(key)
            .log(new MmapConfig(1 << 20, 1 << 20)).bootstrap(true)
            .raft(raft -> raft.maxCommandBytes(1 << 16).electionTimeout(Duration.ofMillis(600)))
            .start(BackupsTest.counter()));
        return nodes.getLast();
    }

    @Test
    void aMemberOfTheOtherGroupIsNotAdded() {
        final Map<Integer, String> members = Loopback.members(2);
        found(0, members);
        final RaftNode<Long> named = found(1, members);
        final RaftNode<Long> other = found(0, Loopback.members(1));
        assertEquals(1, other.submit(ONE, PATIENCE).orElseThrow());
        assertEquals(2, other.submit(ONE, PATIENCE).orElseThrow());
        assertEquals(1, named.submit(ONE, PATIENCE).orElseThrow());

        final ChangeOutcome.Refused refused =
            assertInstanceOf(ChangeOutcome.Refused.class, other.change(Change.add(1, members.get(1)), PATIENCE));
        assertTrue(refused.reason().contains("belongs to another group"), refused.reason());
        assertEquals(3, other.submit(ONE, PATIENCE).orElseThrow());
        assertEquals(List.of(0),
            other.status().members().membership().members().stream().map(Membership.Member::id).toList());
        assertEquals(2, named.submit(ONE, PATIENCE).orElseThrow());
    }
}
