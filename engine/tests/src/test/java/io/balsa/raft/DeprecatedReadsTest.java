package io.balsa.raft;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.balsa.harness.OwnThread;
import io.balsa.raft.internal.call.Promise;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A read without a {@link Reading} is answered by the leader alone, also where a follower could answer. */
@SuppressWarnings("deprecation")
@OwnThread
class DeprecatedReadsTest {
    private static final LookOutcome<Integer> UNSEEN = new LookOutcome.NotReadable<>(Outcome.Reason.NOT_LEADER, 1);
    private static final ReadOutcome REFUSED = new ReadOutcome.NotReadable(Outcome.Reason.NOT_LEADER, 1);

    private final Promise.OfRead offered = new Promise.OfRead(Runnable::run);

    @Test
    @Tag("system")
    void atANode() {
        final Loopback network = new Loopback(2, AgentGroup.MAX_FRAME);
        // Member 2 never campaigns within the test, and member 1 never steps down.
        try (RaftNode<Long> leader = start(1, Duration.ofMillis(150), network);
             RaftNode<Long> follower = start(2, Duration.ofMinutes(5), network)) {
            assertEquals(1, follower.read(() -> 1, PATIENCE));

            assertInstanceOf(LookOutcome.Seen.class, leader.look(() -> 1, PATIENCE));
            assertInstanceOf(LookOutcome.Seen.class, leader.lookAsync(() -> 1).join());
            assertInstanceOf(ReadOutcome.Readable.class, leader.awaitReadable(PATIENCE));
            assertInstanceOf(ReadOutcome.Readable.class, leader.readableAsync().join());

            assertEquals(UNSEEN, follower.look(() -> 1, PATIENCE));
            assertEquals(UNSEEN, follower.lookAsync(() -> 1).join());
            assertEquals(REFUSED, follower.awaitReadable(PATIENCE));
            assertEquals(REFUSED, follower.readableAsync().join());
            assertEquals(REFUSED, offered.future(follower.offerRead(offered)).join());
        }
    }

    private static RaftNode<Long> start(int id, Duration electionTimeout, Loopback network) {
        final RaftConfig config =
            RaftConfig.builder(id, List.of(1, 2)).electionTimeout(electionTimeout).checkQuorum(false)
                .maxCommandBytes(64).build();
        return RaftNode.start(config, new MemoryStorage(id, new RingLog(256, 1024)).foundedToday(), network.port(id),
            new Ledger(0));
    }

    @Test
    void atAnAgent() {
        final AgentGroup group = new AgentGroup(3, 1024, 1024, 64 << 10, id -> new Ledger(0));
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, new Ledger(0), storage -> storage.reopenedAtLevel(Levels.newest()));
        }
        final RaftAgent<Long> leader = group.elect(1);
        final RaftAgent<Long> follower = group.agent(2);
        group.runsFor(200);

        final CompletableFuture<LookOutcome<Integer>> anywhere = follower.look(() -> 1, Reading.ANYWHERE);
        final CompletableFuture<LookOutcome<Integer>> atLeader = leader.look(() -> 1);
        final CompletableFuture<LookOutcome<Integer>> atFollower = follower.look(() -> 1);
        final CompletableFuture<ReadOutcome> read = offered.future(follower.offerRead(offered));
        group.runsFor(100);
        assertInstanceOf(LookOutcome.Seen.class, anywhere.resultNow());
        assertInstanceOf(LookOutcome.Seen.class, atLeader.resultNow());
        assertEquals(UNSEEN, atFollower.resultNow());
        assertEquals(REFUSED, read.resultNow());
    }
}
