package exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

import exchange.Tally.Add;
import io.balsa.node.BalsaNode;
import io.balsa.node.Rescue;
import io.balsa.node.Restore;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Founds groups: with data that existed before Balsa, and without a mistaken command. */
@Timeout(120)
class RestoreRecipesTest {
    private final Duration timeout = Duration.ofMinutes(1);
    private final int port = FreePorts.neighbours(4);
    private final Map<Integer, String> members = Map.of(0, "127.0.0.1:" + port);

    @TempDir
    private Path dir;

    @Test
    void existingDataReachALaterNewcomer() {
        final Map<String, Long> existing = Map.of("ada", 1_000L);
        final BalsaNode member = BalsaNode.of(0, members, dir.resolve("0")).cluster("tally");
        Tally loaded = new Tally();
        loaded.sums.putAll(existing);
        TypedNode<Add, Long> node = TypedNode.start(member.bootstrap(true), loaded);
        try (node) {
            assertEquals(1_002, node.submit(new Add("ada", 2), timeout).orElseThrow());
        }

        final String address = "127.0.0.1:" + (port + 2);
        final BalsaNode joining = BalsaNode.of(1, Map.of(0, members.get(0), 1, address), dir.resolve("1"))
            .cluster("tally").joining(true);
        final Tally tally = new Tally();
        try (TypedNode<Add, Long> founder = TypedNode.start(member, new Tally());
             TypedNode<Add, Long> newcomer = TypedNode.start(joining, tally)) {
            assertEquals(1_005, founder.submit(new Add("ada", 3), timeout).orElseThrow());
            assertInstanceOf(ChangeOutcome.Done.class, founder.raft().change(Change.addLearner(1, address), timeout));
            assertEquals(1_005, newcomer.read(() -> tally.sums.get("ada"), timeout));
        }
    }

    @Test
    void aRescueLeavesOutAMistakenCommandAndKeepsTheLaterOnes() {
        final Path survivor = dir.resolve("old");
        final Path file = dir.resolve("undone.backup");
        final long index;
        final long term;
        final BalsaNode member = BalsaNode.development(survivor).raft(raft -> raft.stateHashEvery(1));
        try (TypedNode<Add, Long> node = TypedNode.start(member, new Tally())) {
            node.submit(new Add("ada", 1), timeout).orElseThrow();
            index = ((SubmitOutcome.Applied<Long>) node.submit(new Add("ada", 20), timeout)).index();
            term = node.raft().leadership().term();
            node.submit(new Add("ada", 300), timeout).orElseThrow();
            node.raft().close();
        }
        TypedNode.rescue(Rescue.of(survivor).oldMembersAreStopped(true).passOver(index, term), file, new Tally());
        try (TypedNode<Add, Long> node = startFounder(restore(file))) {
            assertEquals(4_301, node.submit(new Add("ada", 4_000), timeout).orElseThrow());
        }
    }

    private long restore(Path file) {
        return Restore.of(file, members).into(Map.of(0, dir.resolve("0"))).clusterId();
    }

    private TypedNode<Add, Long> startFounder(long clusterId) {
        return TypedNode.start(BalsaNode.of(0, members, dir.resolve("0")).cluster("tally").clusterId(clusterId),
            new Tally());
    }
}
