package io.balsa.raft;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.balsa.harness.OwnThread;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A loop that forces a batch itself loses nothing of its duties when that force stalls. */
@OwnThread
@Tag("system")
class LoopForcesTest {
    private static final int HEARTBEATS = 10;

    private final NodeGroup group = new NodeGroup(3, Duration.ofSeconds(1), Duration.ofMillis(50));
    private final CompletableFuture<Thread> stalled = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private int leader;
    private int follower;
    private int commands;

    @BeforeEach
    void elect() {
        leader = group.leader();
        follower = leader % 3 + 1;
    }

    @AfterEach
    void close() {
        released.complete(true);
        group.close();
    }

    private void commit() {
        assertInstanceOf(Outcome.Committed.class, group.propose(leader, commands++));
    }

    private void stallLoopOf(int id) {
        final RingLog log = group.storage(id).log;
        log.force = () -> {
            stalled.complete(Thread.currentThread());
            if (!released.join()) {
                throw new OutOfMemoryError("planted");
            }
        };
        log.isQuick = true;
        commitUntil(stalled::isDone, "node " + id + " forces on its loop");
    }

    private void commitUntil(BooleanSupplier happened, String what) {
        group.until(() -> {
            commit();
            return happened.getAsBoolean();
        }, what);
    }

    @Test
    void heartbeatsAndTheStateMachineGoOnDuringAStalledForce() throws InterruptedException {
        final long term = group.node(leader).status().term();
        stallLoopOf(follower);
        group.heartbeatsPass(leader, HEARTBEATS);
        commit();
        group.allApplied(commands, follower);
        assertTrue(group.node(follower).status().durableIndex() < group.node(follower).status().appliedIndex());

        group.machine(follower).dwellOn(commands);
        commit();
        group.machine(follower).awaitEntered();
        group.heartbeatsPass(leader, HEARTBEATS); // so a slow call is taken over as well
        group.machine(follower).release();
        assertEquals(1, group.storage(follower).log.forcedByLoop.get());

        released.complete(true);
        assertTrue(stalled.join().join(PATIENCE), "the thread that lost the loop ends");
        assertFalse(group.node(follower).ended().isDone(), "and the node goes on without it");
        commitUntil(() -> group.storage(follower).log.forcedByLoop.get() >= 3, "the new loop forces too");
        group.allApplied(commands, 1, 2, 3);
        assertEquals(term, group.node(follower).status().term());
        group.endsWith(commands);
    }

    @Test
    void aSlowCallThatFollowsAForceIsTakenOver() throws InterruptedException {
        group.storage(follower).log.isQuick = true;
        commitUntil(() -> group.storage(follower).log.forcedByLoop.get() > 0, "it forces on its loop");
        group.machine(follower).dwellOn(commands);
        commit();
        commit();
        group.machine(follower).awaitEntered();
        group.heartbeatsPass(leader, 2);
        group.machine(follower).release();
        group.allApplied(commands, 1, 2, 3);
        group.endsWith(commands);
    }

    @Test
    void aFollowerVotesDuringAStalledForce() {
        stallLoopOf(follower);
        final int other = follower % 3 + 1;
        commit();
        group.allApplied(commands, other);
        final long term = group.node(leader).status().term();
        group.node(leader).close();
        group.until(() -> group.node(other).status().term() > term
            && group.node(other).status().leaderId() != Outcome.Rejected.NO_LEADER, "both have elected a leader");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aForceThatThrowsEndsTheNodeOnTheThreadThatHasTheLoop(boolean isTakenOver) {
        if (!isTakenOver) {
            released.complete(false);
        }
        stallLoopOf(follower);
        if (isTakenOver) {
            group.heartbeatsPass(leader, 2);
            released.complete(false);
        }
        assertTrue(group.node(follower).ended().join().orElseThrow().contains("planted"));
        assertEquals(isTakenOver, group.storage(follower).log.closedBy != stalled.join());
        assertEquals(1, group.storage(follower).log.closes.get());
    }

    @Test
    void aNodeClosesDuringAStalledForce() {
        stallLoopOf(follower);
        group.node(follower).close();
        assertEquals(Optional.empty(), group.node(follower).ended().join());
        assertEquals(1, group.storage(follower).log.closes.get());
    }

    @Test
    void aLeaderCommitsOnTheOtherDisksDuringAStalledForce() {
        final long term = group.node(leader).status().term();
        final RingLog log = group.storage(leader).log;
        log.isQuick = true;
        log.hangs = true;
        commit();
        commit();
        assertEquals(0, log.forcedByLoop.get());
        assertInstanceOf(ReadOutcome.Readable.class, group.node(leader).awaitReadable(Reading.LEADER, PATIENCE));
        final RaftStatus status = group.node(leader).status();
        assertTrue(status.durableIndex() < status.commitIndex());
        assertEquals(term, status.term());
    }
}
