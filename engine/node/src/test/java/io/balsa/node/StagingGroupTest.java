package io.balsa.node;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.balsa.aeron.ClusterKey;
import io.balsa.harness.Launch;
import io.balsa.harness.Poll;
import io.balsa.mmap.MmapConfig;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.Membership;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes a staging group from a backup, and from copied directories, beside an original that has a learner. */
@Tag("system")
@Tag("slow")
final class StagingGroupTest {
    private static final byte[] ONE = {1};
    private static final int LEARNER = 3;

    private final ClusterKey key = ClusterKey.generate();
    private final Map<Integer, String> all = Loopback.members(LEARNER + 1);
    private final List<RaftNode<Long>> original = new ArrayList<>();
    private final List<RaftNode<Long>> staging = new ArrayList<>();

    @TempDir
    private Path dir;

    @AfterEach
    void closeAll() {
        staging.forEach(RaftNode::close);
        original.forEach(RaftNode::close);
    }

    private static BalsaNode member(int id, Map<Integer, String> members, Path home, ClusterKey key) {
        return BalsaNode.of(id, members, home).cluster("orders").clusterKey(key).log(new MmapConfig(1 << 20, 1 << 20))
            .raft(raft -> raft.maxCommandBytes(1 << 16).electionTimeout(Duration.ofMillis(600)));
    }

    private static Map<Integer, String> addressesAt(RaftNode<Long> node) {
        final Map<Integer, String> addresses = new TreeMap<>();
        for (final Membership.Member member : node.status().members().membership().members()) {
            addresses.put(member.id(), member.address());
        }
        return addresses;
    }

    /** Starts three voters and a learner at {@code all}, with a count of 1, and returns the learner's builder. */
    private BalsaNode startOriginal() {
        final Map<Integer, String> voters = new TreeMap<>(all);
        final String learnerAddress = voters.remove(LEARNER);
        for (final int id : voters.keySet()) {
            original.add(member(id, voters, dir.resolve("original" + id), key).bootstrap(true)
                .start(BackupsTest.counter()));
        }
        final RaftNode<Long> first = original.getFirst();
        assertEquals(1, first.submit(ONE, PATIENCE).orElseThrow());
        final BalsaNode learner = member(LEARNER, all, dir.resolve("learner"), key).joining(true);
        original.add(learner.start(BackupsTest.counter()));
        Poll.await("the learner is added",
            () -> first.change(Change.addLearner(LEARNER, learnerAddress), PATIENCE) instanceof ChangeOutcome.Done);
        Poll.await("the learner catches up", () -> addressesAt(original.getLast()).equals(all));
        return learner;
    }

    /** The copies lack the learner's address, and so does the membership that they store. */
    @Test
    void copiedDirectoriesLeaveTheOriginalsLearnerAloneEvenAfterARestart() throws Exception {
        startOriginal();
        final Map<Integer, String> members = Loopback.members(LEARNER);
        for (final int id : members.keySet()) {
            original.get(id).read(() -> true, PATIENCE);
        }
        for (final int id : members.keySet()) {
            original.get(id).close();
            Launch.of("cp", "-RL", dir.resolve("original" + id), dir.resolve("staging" + id)).run().expect(0);
        }
        long count = 1;
        for (final Map<Integer, String> given : List.of(members, Map.<Integer, String>of())) {
            for (final int id : members.keySet()) {
                try (OpenNode copy = member(id, given, dir.resolve("staging" + id), key).open()) {
                    assertEquals(members, copy.members());
                    staging.add(copy.start(BackupsTest.counter()));
                }
            }
            assertEquals(++count, staging.getFirst().submit(ONE, PATIENCE).orElseThrow());
            Poll.await("the copies store their own addresses", () -> staging.stream().map(StagingGroupTest::addressesAt)
                .allMatch(stored -> stored.remove(LEARNER).isEmpty() && stored.equals(members)));
            staging.forEach(RaftNode::close);
            staging.clear();
        }
        assertEquals(all, addressesAt(original.getLast()));
        assertEquals(Optional.empty(), original.getLast().status().failure());
    }

    @Test
    void aRestoredGroupWithItsOwnKeyLeavesTheOriginalAndItsLearnerAlone() {
        final BalsaNode learner = startOriginal();
        final RaftNode<Long> first = original.getFirst();
        final BackupFile backup = BackupFile.save(original.getLast(), learner, dir.resolve("backup"), PATIENCE);
        assertEquals(2, first.submit(ONE, PATIENCE).orElseThrow());

        final ClusterKey ownKey = ClusterKey.generate();
        final Map<Integer, String> members = Loopback.members(3);
        final Map<Integer, Path> homes = new TreeMap<>();
        members.keySet().forEach(id -> homes.put(id, dir.resolve("staging" + id)));
        final long clusterId = Restore.of(backup.file(), members).into(homes).clusterId();
        homes.forEach((id, home) -> staging.add(
            member(id, members, home, ownKey).clusterId(clusterId).start(BackupsTest.counter())));

        long count = 1;
        for (final RaftNode<Long> node : staging) {
            assertEquals(++count, node.submit(ONE, PATIENCE).orElseThrow(), "staging counts on from the backup");
            assertEquals(members, addressesAt(node), "staging knows no address of the original");
            assertNotEquals(first.status().clusterId(), node.status().clusterId());
        }
        count = 2;
        for (final RaftNode<Long> node : original) {
            assertEquals(++count, node.submit(ONE, PATIENCE).orElseThrow(), "the original has no command of staging");
            assertEquals(all, addressesAt(node));
            assertEquals(node != original.getLast(), node.status().voter());
            assertEquals(Optional.empty(), node.status().failure());
        }
    }
}
