package exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

import exchange.Tally.Add;
import io.balsa.node.BalsaNode;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Membership;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A lease and priorities from the typed API, as the documentation quotes them. */
@Timeout(240)
class LeaseExampleTest {
    private final Duration timeout = Duration.ofSeconds(60);

    @Test
    void bothOutlastASnapshotAndARestart(@TempDir Path dir) throws InterruptedException {
        final Tally tally = new Tally();
        final long lastIndex;
        try (TypedNode<Add, Long> node = TypedNode.start(BalsaNode.development(dir), tally)) {
            node.submit(new Add("ada", 5), timeout).orElseThrow();
            ChangeOutcome preferred = node.raft().setPriorities(Map.of(0, 2), timeout); // by id; all others have 0
            ChangeOutcome leased = node.raft().setLease(Duration.ofMillis(250), timeout); // once for the group
            LookOutcome<Long> seen = node.look(() -> tally.sums.get("ada"), Reading.LEASE, timeout);
            assertInstanceOf(ChangeOutcome.Done.class, preferred);
            lastIndex = assertInstanceOf(ChangeOutcome.Done.class, leased).index();
            assertEquals(5L, assertInstanceOf(LookOutcome.Seen.class, seen).value());
            node.raft().takeSnapshot().join();
        }
        final Tally restored = new Tally();
        try (TypedNode<Add, Long> node = TypedNode.start(BalsaNode.development(dir), restored)) {
            assertEquals(5, node.read(() -> restored.sums.get("ada"), timeout));
            while (node.raft().status().appliedIndex() < lastIndex) { // a status may be an earlier one
                Thread.sleep(5);
            }
            final Membership members = node.raft().status().members().membership();
            assertEquals(Duration.ofMillis(250), members.lease());
            assertEquals(2, members.find(0).orElseThrow().priority());
        }
    }
}
