package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.wire.TimeoutNowDecoder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Followers learn of a commit without a heartbeat, and a steady load pays nothing for that. Node 1 leads. */
@Tag("slow")
class CommitNoticesTest {
    private static final Duration LONG = Duration.ofSeconds(15);
    private static final byte[] COMMAND = {1, 2, 3};

    private final AgentGroup group = newGroup();
    private long applyMs;

    CommitNoticesTest() {
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, machine(id), MemoryStorage::foundedToday);
        }
        group.elect(1);
        commitAt(1);
        group.ordersForces(false);
        group.runsFor(500);
        awaitHeartbeat();
    }

    /** Returns a group at level 1, which has no sessions. */
    private AgentGroup newGroup() {
        return new AgentGroup(3, 1024, 1 << 10, 1 << 20, this::machine,
            config -> config.heartbeatInterval(Duration.ofMillis(400)).electionTimeout(Duration.ofMillis(1200)));
    }

    private StateMachine<Long> machine(int id) {
        return ExactlyOnce.of((index, term, command, offset, length) -> {
            group.callLasts(id, id == 1 ? applyMs : 0);
            return index;
        }, Codec.LONG);
    }

    /** Causes a round of heartbeats by a read, which leaves the test 400 ms without any. */
    private void awaitHeartbeat() {
        group.runsUntil(group.agent(1).look(() -> 1, Reading.ANYWHERE)::isDone, "the read");
    }

    private long commitAt(int id) {
        final CompletableFuture<SubmitOutcome<Long>> outcome = group.agent(id).submit(COMMAND, LONG);
        group.runsUntil(outcome::isDone, "the reply");
        return outcome.join().orElseThrow();
    }

    private long appliedAt(int id) {
        return group.agent(id).status().appliedIndex();
    }

    private long framesTo(int id) {
        return group.network.port(1).appendFrames[id - 1];
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aLoneCommitReachesEachFollowerByOneNotice(int caller) {
        commitAt(caller);
        group.runsFor(10);
        final long before = framesTo(2) + framesTo(3);

        final long index = commitAt(caller);
        group.runsFor(3);

        assertEquals(index, appliedAt(2));
        assertEquals(index, appliedAt(3));
        group.runsFor(100);
        assertEquals(before + 4, framesTo(2) + framesTo(3));
    }

    @Test
    void aLearnerIsToldToo() {
        for (final Change change : List.of(Change.remove(3), Change.addLearner(3, ""))) {
            final CompletableFuture<ChangeOutcome> outcome = group.agent(1).change(change);
            group.runsUntil(outcome::isDone, "the change");
            assertInstanceOf(ChangeOutcome.Done.class, outcome.join());
        }
        group.runsFor(800);
        awaitHeartbeat();

        final long index = commitAt(1);
        group.runsFor(3);

        assertEquals(index, appliedAt(3));
    }

    @Test
    void theLeaderWakesForTheNoticeAndThenRests() {
        commitAt(1);
        group.cycle();
        assertEquals(2_000_000, group.agent(1).restNs());

        group.runsFor(3);
        assertTrue(group.agent(1).restNs() > 100_000_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void aCallerThatReturnsAtOnceCausesNoNotice(int millisToApply) {
        applyMs = millisToApply;

        assertEquals(20, framesFor(20, 1));
    }

    @Test
    void followersAreNotSetToASlowApplyJustBeforeTheNextCommand() {
        applyMs = 10;
        framesFor(1, 5);

        assertEquals(20, framesFor(20, 5));

        group.runsFor(11);
        assertEquals(appliedAt(1), appliedAt(2));
    }

    private long framesFor(int commands, long pauseMs) {
        final long before = framesTo(2);
        for (int command = 0; command < commands; command++) {
            commitAt(1);
            group.runsFor(pauseMs);
        }
        return framesTo(2) - before;
    }

    @Test
    void aCommandThatWaitsForItsHostWillCarryTheCommit() {
        commitAt(1);
        final long before = framesTo(2);
        group.parts(1).proposals.admitBy(() -> false);

        AgentGroup.offer(group.agent(1), 1, 8);
        group.runsFor(20);

        assertEquals(before, framesTo(2));
    }

    @Test
    void aCommandThatWaitsForALevelHoldsNoNoticeBack() {
        final AgentGroup old = newGroup();
        old.elect(1);
        old.runsFor(500);
        old.runsUntil(old.agent(1).look(() -> 1, Reading.LEADER)::isDone, "the read");
        final CompletableFuture<?> waiting = old.agent(1).submit(COMMAND, LONG);

        final AgentGroup.Answers answers = AgentGroup.offer(old.agent(1), 1, 8);
        old.runsUntil(() -> answers.committed == 1, "the reply");
        old.runsFor(3);

        assertFalse(waiting.isDone());
        assertEquals(answers.lastReply, old.agent(2).status().appliedIndex());
    }

    @Test
    void aCommandThatWaitsForDiskSpaceHoldsNoNoticeBack() {
        final long index = commitAt(1);
        group.log(1).room = RaftLog.Room.DISK_FULL;

        final CompletableFuture<?> waiting = group.agent(1).submit(COMMAND, LONG);
        group.runsFor(3);

        assertFalse(waiting.isDone());
        assertEquals(index, appliedAt(2));
    }

    @Test
    void aCommandThatWaitsForATransferHoldsNoNoticeBack() {
        group.network.port(1).holdsTemplate = TimeoutNowDecoder.TEMPLATE_ID;
        final CompletableFuture<?> transfer = group.agent(1).handOver(3);
        final long index = commitAt(1);

        final CompletableFuture<?> waiting = group.agent(1).submit(COMMAND, LONG);
        group.runsFor(3);

        assertFalse(transfer.isDone());
        assertFalse(waiting.isDone());
        assertEquals(index, appliedAt(2));
    }

    @Test
    void aHeartbeatSparesTheNotice() {
        final long index = commitAt(1);
        final long before = framesTo(2);

        awaitHeartbeat();
        group.runsFor(10);

        assertEquals(index, appliedAt(2));
        assertEquals(before, framesTo(2));
    }

    @Test
    void answeredNoticesStandForThreeHeartbeatsInFour() {
        final long before = group.network.port(1).controlFrames.get(1);

        framesFor(15, 100);
        assertEquals(before, group.network.port(1).controlFrames.get(1));

        framesFor(2, 100);
        assertEquals(before + 1, group.network.port(1).controlFrames.get(1));
    }

    @Test
    void aLostNoticeDoesNotPutTheHeartbeatOff() {
        group.runsFor(300);
        final long index = commitAt(1);
        group.network.cut(1, 2);
        group.runsFor(10);
        group.network.heal();
        assertTrue(appliedAt(2) < index);

        group.runsFor(91);

        assertEquals(index, appliedAt(2));
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 2})
    void aTransferWaitsForNoHeartbeat(int successor) {
        commitAt(1);

        final CompletableFuture<?> transfer = group.agent(1).handOver(successor);
        group.runsFor(5);

        assertTrue(transfer.isDone());
        assertEquals(Role.LEADER, group.agent(2).status().role());
    }
}
