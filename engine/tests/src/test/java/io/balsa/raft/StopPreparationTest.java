package io.balsa.raft;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

import io.balsa.harness.Poll;
import io.balsa.raft.shared.member.RaftHost;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the order and the timeout of a stop after a long log, on real threads. */
@Tag("system")
class StopPreparationTest {
    private final CompletableFuture<Void> entered = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final List<RaftNode<Long>> nodes = new ArrayList<>();

    @AfterEach
    void closeAll() {
        released.complete(null);
        nodes.forEach(RaftNode::close);
    }

    private Ledger heldWriter() {
        final Ledger ledger = new Ledger(0);
        ledger.whileWriting = () -> {
            entered.complete(null);
            released.join();
        };
        return ledger;
    }

    private static RaftConfig config(int id, List<Integer> members) {
        return RaftConfig.builder(id, members).electionTimeout(Duration.ofSeconds(1)).diskStallTimeout(Poll.NEVER)
            .heartbeatInterval(Duration.ofMillis(20)).maxCommandBytes(256).snapshotEveryBytes(1 << 30).build();
    }

    /** Commits until the log has this share of a long one. */
    private static void fill(RaftNode<Long> leader, double share) {
        while (leader.runner().parts().stopSnapshot.logLength() < share) {
            for (int i = 0; i < 200; i++) {
                final CompletableFuture<?> unused = leader.proposeAsync(new byte[1]);
            }
            assertCommits(leader);
        }
    }

    private static void assertCommits(RaftNode<Long> node) {
        assertInstanceOf(Outcome.Committed.class, node.propose(new byte[1], PATIENCE));
    }

    private RaftNode<Long> leaderWithALongLog(List<Integer> members) {
        final Loopback network = new Loopback(members.size(), 8 << 10);
        final PauselessClock clock = new PauselessClock();
        for (final int id : members) {
            final MemoryStorage storage = new MemoryStorage(id, new RingLog(1 << 14, 256)).foundedToday();
            nodes.add(clock.start(config(id, members), storage.withoutFirstState(), network.port(id), heldWriter()));
        }
        final RaftNode<Long> leader = Poll.awaitValue("one leads", () -> nodes.stream()
            .filter(node -> node.leadership().leads() && node.leadership().level() == Levels.newest()).findAny());
        fill(leader, 1);
        return leader;
    }

    @Test
    void aLeaderTransfersThenWritesWhileItServesAndTransfersAgain() throws InterruptedException {
        final RaftNode<Long> leaver = leaderWithALongLog(List.of(1, 2));
        final RaftNode<Long> other = nodes.get(1 - nodes.indexOf(leaver));
        final Thread stopping = Thread.ofPlatform().start(() -> leaver.stop(Poll.NEVER));
        Poll.await("it writes", entered::isDone);
        Poll.await("the other leads", () -> other.leadership().leads());
        assertCommits(other); // It needs both members.

        assertEquals(Optional.empty(), other.handOver(OptionalInt.of(leaver.config().nodeId()), PATIENCE));
        Poll.await("it leads again", () -> leaver.leadership().leads());
        assertCommits(leaver);
        final long term = leaver.leadership().term();
        released.complete(null);
        stopping.join();
        assertEquals(1, leaver.status().snapshots().taken());
        Poll.await("the other was told to lead", () -> other.leadership().term() > term);
    }

    @Test
    void aWriteThatHangsDoesNotHoldTheDrain() {
        final RaftNode<Long> node = leaderWithALongLog(List.of(1));
        final CompletableFuture<Boolean> freed = node.ended().thenApply(failure -> released.complete(null));
        node.stop(Duration.ofSeconds(1));
        assertTrue(freed.join());
        assertTrue(node.runner().parts().stopSnapshot.outcome().resultNow().contains("no more time"));
        assertTrue(node.status().failure().isEmpty());
    }

    @Test
    void aCloseBeginsNoSnapshot() {
        released.complete(null);
        leaderWithALongLog(List.of(1)).close();
        assertFalse(entered.isDone());
    }

    @Test
    void aHostStopsItsOtherMembersWhileOneWrites() throws InterruptedException {
        final RaftHost host = RaftHost.open(1, List.of(), new Loopback(1, 8 << 10).port(1), UnaryOperator.identity());
        final Thread stopping = Thread.ofPlatform().unstarted(() -> host.stop(Poll.NEVER));
        try {
            for (int i = 0; i < 10; i++) {
                final MemoryStorage storage = new MemoryStorage(1, new RingLog(1 << 12, 256)).inCluster(100 + i);
                storage.groupName = "group" + i;
                nodes.add(host.start(config(1, List.of(1)), storage, Map.of(), i == 0 ? heldWriter() : new Ledger(0)));
                nodes.getLast().read(() -> true, PATIENCE);
                fill(nodes.getLast(), i < 5 ? 0.11 : 0);
            }
            stopping.start();
            Poll.await("the others have ended", () -> nodes.stream().skip(1).allMatch(node -> node.ended().isDone()));
            assertCommits(nodes.getFirst());
        } finally {
            released.complete(null);
            host.stop(PATIENCE);
        }
        stopping.join();
        assertEquals(List.of(1L, 1L, 1L, 1L, 1L, 0L, 0L, 0L, 0L, 0L),
            nodes.stream().map(node -> node.status().snapshots().taken()).toList());
    }
}
