package exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

import exchange.Tally.Add;
import io.balsa.aeron.ClusterKey;
import io.balsa.node.BalsaNode;
import io.balsa.node.LocalGroup;
import io.balsa.raft.CommandId;
import io.balsa.raft.CommandStream;
import io.balsa.raft.RaftEvent;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.core.Role;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The smallest replicated state, as the documentation quotes it. */
@Timeout(120)
class TallyTest {
    private final Duration timeout = Duration.ofSeconds(60);

    static TypedNode<Add, Long> start(int id, Map<Integer, String> members, Path dir, Path keyFile,
                                      boolean firstStart, Tally tally) {
        BalsaNode member = BalsaNode.of(id, members, dir).cluster("tally").bootstrap(firstStart);
        return TypedNode.start(member.clusterKey(ClusterKey.read(keyFile)), tally);
    }

    @Test
    void theProgramKeepsItsSumBetweenRuns(@TempDir Path dir) {
        Tally.main(new String[] {dir.toString()});
        Tally.main(new String[] {dir.toString()});
        final Tally tally = new Tally();
        try (TypedNode<Add, Long> node = TypedNode.start(BalsaNode.development(dir), tally)) {
            assertEquals(10, node.read(() -> tally.sums.get("ada"), timeout));
        }
    }

    @Test
    void threeMembersWithAKey(@TempDir Path dir) {
        final int port = FreePorts.neighbours(6);
        final Map<Integer, String> members =
            Map.of(0, "127.0.0.1:" + port, 1, "127.0.0.1:" + (port + 2), 2, "127.0.0.1:" + (port + 4));
        final Path key = dir.resolve("cluster.key");
        ClusterKey.generate().write(key);
        final Tally tally = new Tally();
        try (TypedNode<Add, Long> first = start(0, members, dir.resolve("0"), key, true, new Tally());
             TypedNode<Add, Long> second = start(1, members, dir.resolve("1"), key, true, new Tally());
             TypedNode<Add, Long> third = start(2, members, dir.resolve("2"), key, true, tally)) {
            assertEquals(5, first.submit(new Add("ada", 5), timeout).orElseThrow());
            assertEquals(7, second.submit(new Add("ada", 2), timeout).orElseThrow());
            assertEquals(7, third.read(() -> tally.sums.get("ada"), timeout));
        }
    }

    @Test
    void aMember(@TempDir Path dir) {
        final int id = 0;
        final Map<Integer, String> members = Map.of(id, "127.0.0.1:" + FreePorts.neighbours(2));
        for (final boolean firstStart : List.of(true, false)) {
            Tally tally = new Tally();
            BalsaNode member = BalsaNode.of(id, members, dir).cluster("tally").bootstrap(firstStart);
            TypedNode<Add, Long> node = TypedNode.start(member, tally);
            long sum = node.submit(new Add("ada", 5), timeout).orElseThrow(); // at any member, exactly once
            long now = node.read(() -> tally.sums.get("ada"), timeout);       // linearizable
            node.raft().takeSnapshot().join();
            node.close();
            assertEquals(firstStart ? List.of(5L, 5L) : List.of(10L, 10L), List.of(sum, now));
        }
    }

    @Test
    void aStream(@TempDir Path dir) {
        try (TypedNode<Add, Long> node = TypedNode.start(BalsaNode.development(dir), new Tally())) {
            CommandStream<Add, Long> stream = node.stream();
            CompletableFuture<SubmitOutcome<Long>> first = stream.submitAsync(new Add("ada", 5), timeout);
            if (first.getNow(null) instanceof SubmitOutcome.Rejected<Long> rejected) {
                rejected.orElseThrow(); // it is left out, so the next one must not follow
            }
            long sum = stream.submitAsync(new Add("ada", -3), timeout).join().orElseThrow(); // always the second
            stream.close();
            assertEquals(2, sum);
        }
    }

    @Test
    void aGroupInOneProcess(@TempDir Path dir) {
        LocalGroup<TypedNode<Add, Long>> group = LocalGroup.start(3, dir, one -> TypedNode.start(one, new Tally()));
        try (group) {
            assertEquals(5, group.member(0).submit(new Add("ada", 5), timeout).orElseThrow());
            group.stop(0);
            assertEquals(7, group.member(1).submit(new Add("ada", 2), timeout).orElseThrow());
        }
    }

    @Test
    void aSessionAndAListener(@TempDir Path dir) throws InterruptedException {
        TypedNode<Add, Long> node = TypedNode.start(BalsaNode.development(dir), new Tally());
        try (node) {
            long session = node.openSession(timeout).orElseThrow();
            SubmitOutcome<Long> outcome = node.submit(new CommandId(session, 1), new Add("ada", 5), timeout);
            assertEquals(5, outcome.orElseThrow());
            assertEquals(outcome, node.submit(new CommandId(session, 1), new Add("ada", 5), timeout));

            final BlockingQueue<Role> roles = new LinkedBlockingQueue<>();
            node.raft().addListener((event, at) -> {
                if (event instanceof RaftEvent.RoleChanged changed) { roles.add(changed.role()); }
            });
            assertEquals(Role.LEADER, roles.take());
        }
    }
}
