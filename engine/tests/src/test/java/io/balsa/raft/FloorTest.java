package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that an older group of three rises to the floor by itself, and that its commands wait for that. */
class FloorTest {
    private static final Duration LONG = Duration.ofSeconds(15);
    private static final byte[] COMMAND = {1, 2, 3};
    private static final int OLD = Levels.MEMBERS;

    private final Set<Integer> withoutNoOps = new HashSet<>();
    private final AgentGroup group = new AgentGroup(3, 1024, 256, 64 << 10, id -> machine(),
        config -> config.noOpPerTerm(!withoutNoOps.contains(config.build().nodeId())));
    private final long timeoutMs = group.agent(1).config().electionTimeout().toMillis();

    @ParameterizedTest
    @ValueSource(ints = {2, 5, 8})
    void theLeaderRaisesTheGroupBeforeAnyCommandAlthoughAMemberIsDown(int level) {
        foundAt(level);
        group.stops(3);
        runs(Levels.FLOOR, 1, 2);
        group.winsElection(1);
        final long opened = group.log(1).lastIndex();
        final AgentGroup.Answers proposed = AgentGroup.offer(group.agent(1), 1, 8);
        final List<CompletableFuture<SubmitOutcome<Long>>> submitted = List.of(submit(1), submit(2));
        submitted.forEach(outcome -> assertInstanceOf(SubmitOutcome.Applied.class, await(outcome)));
        assertEquals(1, proposed.committed);
        assertEquals(Levels.FLOOR, level(2));
        assertEquals(opened + 1, group.agent(1).status().members().index(), "the raise follows the no-op");

        runs(Levels.FLOOR, 3);
        assertInstanceOf(SubmitOutcome.Applied.class, await(submit(3)));
    }

    @Test
    void callsThatNeedALevelWaitForTheRaise() {
        foundAt(OLD);
        final long session = await(group.agent(1).openSession(LONG)).orElseThrow();
        runs(Levels.FLOOR, 1, 2);
        group.elect(1);
        final CompletableFuture<Optional<SubmitOutcome.Reason>> feed =
            group.parts(2).levels.ask(Levels.FEED, LONG.toNanos());
        final CompletableFuture<SubmitOutcome<Long>> closed = group.agent(2).closeSession(session, LONG);
        group.runsFor(timeoutMs);
        group.stops(3);
        assertEquals(Optional.empty(), await(feed));
        assertInstanceOf(SubmitOutcome.Applied.class, await(closed));
    }

    @Test
    void aLiveMemberBelowTheFloorStopsCommandsButNoReadsAndIsNamed() {
        foundAt(OLD);
        assertInstanceOf(SubmitOutcome.Applied.class, await(submit(3)));
        runs(Levels.FLOOR, 1, 2);
        group.elect(1);
        final long opened = group.log(1).lastIndex();
        final AgentGroup.Answers proposed = AgentGroup.offer(group.agent(1), 1, 8);
        final CompletableFuture<SubmitOutcome<Long>> forwarded =
            group.agent(3).submit(COMMAND, Duration.ofMillis(timeoutMs));
        assertEquals(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.NOT_UPGRADED),
            await(group.agent(2).submit(COMMAND, Duration.ofMillis(timeoutMs))));
        assertEquals("commands need the group to rise from level 2 to 9, and node 3 knows level 2 only: stop that"
            + " node, and start it on this release with a Storage of level 9", awaitTrouble(1));
        assertEquals(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.TIMEOUT), await(forwarded));
        assertEquals(opened, group.log(1).lastIndex());
        assertEquals(Outcome.Reason.OVERLOADED, proposed.lastReason);
        assertEquals(Optional.empty(), await(readBehindACommand(1)));
        assertTrue(awaitTrouble(2).endsWith("with a Storage of level 9"), trouble(2)::toString);

        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(1).change(Change.remove(3))));
        group.stops(3);
        group.runsUntil(() -> level(1) == Levels.FLOOR && trouble(1).isEmpty(), "the group rises");
        proposes(1);
    }

    @Test
    void aLeaderBelowTheFloorReportsItsFullDisk() {
        foundAt(OLD);
        runs(Levels.FLOOR, 1, 2);
        group.elect(1);
        group.logs.forEach(log -> log.room = RaftLog.Room.DISK_FULL);
        final AgentGroup.Answers proposed = AgentGroup.offer(group.agent(1), 1, 8);
        assertEquals(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.DISK_FULL),
            await(group.agent(1).submit(COMMAND, Duration.ofMillis(timeoutMs))));
        assertEquals(Outcome.Reason.DISK_FULL, proposed.lastReason);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 8})
    void storagesBelowTheFloorRiseToTheirLevelAfterACommandAtLevelOne(int level) {
        runs(Levels.FIRST, 1, 2, 3);
        group.elect(1);
        proposes(1);
        foundAt(level);
        assertServesAt(level);
    }

    @Test
    void aFollowerNamesALeaderBelowTheFloor() {
        foundAt(OLD);
        runs(Levels.FLOOR, 2);
        assertTrue(awaitTrouble(2).contains("node 1 knows level 2 only"), trouble(2)::toString);
    }

    @Test
    void aGroupWithoutNoOpsServesAtItsLevel() {
        foundAt(OLD);
        withoutNoOps.addAll(List.of(1, 2, 3));
        runs(Levels.FLOOR, 1, 2, 3);
        group.winsElection(1);
        assertServesAt(OLD);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5, 8})
    void storagesBelowTheFloorServeAtTheirLevel(int level) {
        foundAt(level);
        assertServesAt(level);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGroupStaysAtLevelOneWithoutNoOpsOrWithAStorageOfThatLevel(boolean hasNoOps) {
        withoutNoOps.addAll(hasNoOps ? List.of() : List.of(1, 2, 3));
        runs(Levels.FLOOR, 1, 2);
        runs(hasNoOps ? Levels.FIRST : Levels.FLOOR, 3);
        group.winsElection(1);
        proposes(1);
        group.runsFor(2 * timeoutMs);
        proposes(1);
        assertEquals(Levels.FIRST, level(1));
    }

    private void assertServesAt(int level) {
        proposes(1);
        for (int id = 1; id <= 3; id++) {
            List.of(submit(id), submit(id)).forEach(one -> assertInstanceOf(SubmitOutcome.Applied.class, await(one)));
        }
        group.runsFor(2 * timeoutMs);
        assertEquals(level, level(1));
        assertEquals(Optional.empty(), trouble(1));
    }

    private static StateMachine<Long> machine() {
        return ExactlyOnce.of(new Ledger(0), Codec.LONG);
    }

    private void foundAt(int level) {
        runs(level, 1, 2, 3);
        group.elect(1);
        group.runsUntil(() -> IntStream.rangeClosed(1, 3).allMatch(id -> level(id) == level), "level " + level);
    }

    private void runs(int level, int... ids) {
        IntStream.of(ids).forEach(id -> group.restarts(id, machine(), storage -> storage.reopenedAtLevel(level)));
    }

    private void proposes(int leader) {
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(leader), 1, 8);
        group.runsUntil(() -> answers.committed == 1, "the command is committed");
    }

    /** Completes with the reason for which the read fails, if it does. */
    private CompletableFuture<Optional<Outcome.Reason>> readBehindACommand(int leader) {
        final CompletableFuture<Optional<Outcome.Reason>> failure = new CompletableFuture<>();
        AgentGroup.offer(group.agent(leader), 1, 8);
        assertEquals(RaftNode.ACCEPTED, group.agent(leader).offerRead(Reading.LEADER, new ReadCompletion() {
            @Override
            public void onReadable(long readIndex) {
                failure.complete(Optional.empty());
            }

            @Override
            public void onNotReadable(Outcome.Reason reason, int leaderHint) {
                failure.complete(Optional.of(reason));
            }
        }));
        return failure;
    }

    private CompletableFuture<SubmitOutcome<Long>> submit(int id) {
        return group.agent(id).submit(COMMAND, LONG);
    }

    private int level(int id) {
        return group.agent(id).leadership().level();
    }

    private Optional<String> trouble(int id) {
        return group.agent(id).status().quorumTrouble();
    }

    private String awaitTrouble(int id) {
        group.runsUntil(() -> trouble(id).isPresent(), "node " + id + " reports a trouble");
        return trouble(id).orElseThrow();
    }

    private <T> T await(CompletableFuture<T> outcome) {
        group.runsUntil(outcome::isDone, "an outcome");
        return outcome.join();
    }
}
