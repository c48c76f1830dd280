package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads by lease at whole nodes, in virtual time. Node 1 leads. */
class LeaseReadsTest {
    private static final Duration LEASE = Duration.ofMillis(250);

    private final AgentGroup group =
        new AgentGroup(3, 1024, 1024, 64 << 10, id -> new Ledger(0), AgentGroup.MANUAL_SNAPSHOTS);

    @BeforeEach
    void start() {
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, new Ledger(0), storage -> storage.reopenedAtLevel(Levels.newest()));
        }
        group.elect(1);
        group.runsFor(200);
        assertEquals(LEASE, done(group.agent(2).setLease(LEASE)).lease());
    }

    private <T> T await(CompletableFuture<T> outcome) {
        group.runsUntil(outcome::isDone, "an outcome");
        return outcome.join();
    }

    private Membership done(CompletableFuture<ChangeOutcome> outcome) {
        return assertInstanceOf(ChangeOutcome.Done.class, await(outcome)).members();
    }

    private String refusal(CompletableFuture<ChangeOutcome> outcome) {
        return assertInstanceOf(ChangeOutcome.Refused.class, await(outcome)).reason();
    }

    private CompletableFuture<LookOutcome<Integer>> look(int id, Reading reading) {
        return group.agent(id).look(() -> id, reading);
    }

    private void cutOffNode1() {
        group.network.cut(1, 2);
        group.network.cut(1, 3);
    }

    /** Returns whether node 2 or 3 leads, and has committed more than node 1 knows. */
    private boolean hasSuccessor() {
        return IntStream.of(2, 3).anyMatch(id -> group.agent(id).leadership().leads()
            && group.agent(id).status().commitIndex() > group.agent(1).status().lastIndex());
    }

    @Test
    void aReadSendsNoFrameAndWaitsForNoRound() {
        cutOffNode1();
        final CompletableFuture<LookOutcome<Integer>> byRound = look(1, Reading.LEADER);
        group.cycle();
        final long frames = group.network.port(1).controlFrames.get(1);
        final CompletableFuture<LookOutcome<Integer>> byLease = look(1, Reading.LEASE);
        group.cycle();
        group.cycle();
        assertEquals(new LookOutcome.Seen<>(group.agent(1).status().commitIndex(), 1), byLease.resultNow());
        assertEquals(frames, group.network.port(1).controlFrames.get(1));
        assertFalse(byRound.isDone(), "other readings never rely on the lease");
    }

    @Test
    void aReadWaitsUntilAllThatIsCommittedIsApplied() {
        group.appliesOneInACycle(1);
        AgentGroup.offer(group.agent(1), 100, 8);
        final long last = group.agent(1).status().lastIndex() + 100;
        group.runsUntil(() -> group.agent(1).status().commitIndex() == last, "the commit");
        assertTrue(group.agent(1).status().appliedIndex() < last - 10);
        assertEquals(new LookOutcome.Seen<>(last, 1), await(look(1, Reading.LEASE)));
    }

    @Test
    void withoutAValidLeaseItIsAReadAtTheLeader() {
        assertEquals(new LookOutcome.NotReadable<>(Outcome.Reason.NOT_LEADER, 1), await(look(2, Reading.LEASE)));
        done(group.agent(1).setLease(Duration.ZERO));
        assertInstanceOf(LookOutcome.Seen.class, await(look(1, Reading.LEASE)));
        cutOffNode1();
        assertInstanceOf(LookOutcome.NotReadable.class, await(look(1, Reading.LEASE)));
    }

    @Test
    void aReadThatArrivesInAPausedCycleIsJudgedByTheNextOne() {
        final long cycleNs = group.nowNs(1);
        cutOffNode1();
        group.suspends(1, false, this::hasSuccessor);
        final CompletableFuture<LookOutcome<Integer>> read = look(1, Reading.LEASE);
        group.agent(1).doWork(cycleNs);
        assertInstanceOf(LookOutcome.NotReadable.class, await(read));
    }

    @Test
    void aTimeThatIsRepeatedAfterAPauseJudgesNoRead() {
        final long cycleNs = group.nowNs(1);
        cutOffNode1();
        group.suspends(1, false, this::hasSuccessor);
        final CompletableFuture<LookOutcome<Integer>> read = look(1, Reading.LEASE);
        group.agent(1).doWork(cycleNs);
        group.agent(1).doWork(cycleNs);
        assertInstanceOf(LookOutcome.NotReadable.class, await(read));
    }

    @Test
    void theLeaderCountsReadsByLeaseAndThoseThatTookARound() {
        assertInstanceOf(LookOutcome.Seen.class, await(look(1, Reading.LEASE)));
        final CompletableFuture<LookOutcome<Integer>> inRepeatedTime = look(1, Reading.LEASE);
        group.cycle();
        group.agent(1).doWork(group.nowNs(1));
        assertInstanceOf(LookOutcome.Seen.class, await(inRepeatedTime));
        await(look(1, Reading.LEADER));
        await(look(2, Reading.LEASE));
        assertEquals(new RaftMetrics.Leases(1, 1, 0), group.parts(1).reads.leaseCounts());
        assertEquals(new RaftMetrics.Leases(0, 0, 0), group.parts(2).reads.leaseCounts());
    }

    /** This is the limit that the manual states, and no bug. */
    @Test
    void aLeaderWhoseClockStoodStillReadsAStaleState() {
        cutOffNode1();
        group.suspends(1, true, this::hasSuccessor);
        final LookOutcome<Integer> read = await(look(1, Reading.LEASE));
        assertTrue(assertInstanceOf(LookOutcome.Seen.class, read).index() < Math
            .max(group.agent(2).status().commitIndex(), group.agent(3).status().commitIndex()));
        group.runsFor(LEASE.toMillis());
        assertInstanceOf(LookOutcome.NotReadable.class, await(look(1, Reading.LEASE)));
    }

    @Test
    void aWallClockThatWentOnEndsThatLease() {
        group.parts(1).reads.compareWith(group::elapsedMs);
        group.runsFor(1_000);
        assertTrue(group.nowNs(1) < group.access(1).leaseEndNs(), "while the clocks agree");
        cutOffNode1();
        group.suspends(1, true, this::hasSuccessor);
        assertInstanceOf(LookOutcome.NotReadable.class, await(look(1, Reading.LEASE)));
        assertEquals(new RaftMetrics.Leases(0, 1, 1), group.parts(1).reads.leaseCounts());
    }

    @Test
    void aNodeThatClosesAnswersTheReadsThatWaitForTheNextCycle() {
        final CompletableFuture<LookOutcome<Integer>> read = look(1, Reading.LEASE);
        group.cycle();
        group.agent(1).close();
        assertEquals(new LookOutcome.NotReadable<>(Outcome.Reason.STOPPED, -1), read.resultNow());
    }

    @Test
    void changesOfMembersAndRestartsKeepLeaseAndPriorities() {
        done(group.agent(3).setPriorities(Map.of(1, 255, 2, 7)));
        done(group.agent(1).change(Change.move(2, "there")));
        done(group.agent(1).change(Change.remove(3)));
        final CompletableFuture<ChangeOutcome> waits = group.agent(1).change(Change.add(3, "nowhere"));
        group.network.cut(1, 3);
        group.runsFor(50);
        done(group.agent(1).setPriorities(Map.of(1, 255, 2, 8)));
        assertFalse(waits.isDone());
        done(group.agent(1).change(Change.cancel()));
        group.restarts(2, new Ledger(0));
        final Membership members = group.agent(2).status().members().membership();
        assertEquals(LEASE, members.lease());
        assertEquals("[255, 8]", members.members().stream().map(Membership.Member::priority).toList().toString());
    }

    @Test
    void wrongValuesAreRefusedInOneLine() {
        assertEquals("a lease of 301 ms would delay elections; choose at most the election timeout, 300 ms",
            refusal(group.agent(2).setLease(Duration.ofMillis(301))));
        assertEquals("node 9 is no member: those are [1, 2, 3]", refusal(group.agent(2).setPriorities(Map.of(9, 0))));
        assertThrows(IllegalArgumentException.class, () -> group.agent(1).setLease(Duration.ofMillis(-1)));
        assertThrows(IllegalArgumentException.class, () -> group.agent(1).setLease(Duration.ofNanos(1)));
        assertThrows(IllegalArgumentException.class, () -> group.agent(1).setPriorities(Map.of(1, 256)));
        assertThrows(IllegalArgumentException.class, () -> group.agent(1).setPriorities(Map.of(-1, 1)));
    }

    /** Returns a group in the term of its first leader, node 1, which cannot rise since node 3 is cut off. */
    private static AgentGroup newGroupWithoutNode3() {
        final AgentGroup fresh = new AgentGroup(3, 1024, 1024, 64 << 10, id -> new Ledger(0));
        for (int id = 1; id <= 2; id++) {
            fresh.restarts(id, new Ledger(0), storage -> storage.reopenedAtLevel(Levels.newest()));
        }
        fresh.elect(1);
        fresh.runsFor(200);
        final CompletableFuture<ChangeOutcome> early = fresh.agent(1).setLease(LEASE);
        fresh.runsFor(10);
        assertInstanceOf(ChangeOutcome.Refused.class, early.resultNow(), "node 3 knows level 1 only");
        fresh.network.cut(1, 3);
        fresh.network.cut(2, 3);
        fresh.restarts(3, new Ledger(0), storage -> storage.reopenedAtLevel(Levels.newest()));
        fresh.runsFor(700);
        return fresh;
    }

    @Test
    void changesOfANewGroupWaitForItsLevel() {
        final AgentGroup fresh = newGroupWithoutNode3();
        final List<CompletableFuture<ChangeOutcome>> changes = List.of(fresh.agent(1).setLease(LEASE),
            fresh.agent(2).setPriorities(Map.of(1, 1)), fresh.agent(1).change(Change.remove(3)));
        fresh.runsFor(200);
        assertEquals(Levels.FIRST, fresh.agent(1).leadership().level());
        assertTrue(changes.stream().noneMatch(CompletableFuture::isDone));
        fresh.network.heal();
        fresh.runsUntil(() -> changes.stream().allMatch(CompletableFuture::isDone), "the outcomes");
        changes.forEach(change -> assertInstanceOf(ChangeOutcome.Done.class, change.resultNow()));
    }

    @Test
    void aChangeIsRefusedIfAFounderStaysAway() {
        final AgentGroup fresh = newGroupWithoutNode3();
        final CompletableFuture<ChangeOutcome> lease = fresh.agent(1).setLease(LEASE);
        fresh.runsUntil(lease::isDone, "an outcome");
        assertTrue(refusal(lease).contains("on all nodes"));
        assertTrue(new ChangeOutcome.Refused(refusal(lease)).isTemporary());
    }

    @Test
    void aGroupBelowTheLevelRefusesBoth() {
        final AgentGroup older = new AgentGroup(3, 1024, 1024, 64 << 10, id -> new Ledger(0));
        for (int id = 1; id <= 3; id++) {
            older.restarts(id, new Ledger(0), storage -> storage.reopenedAtLevel(Levels.LEADER_POLICY - 1));
        }
        older.elect(1);
        older.runsFor(200);
        final CompletableFuture<ChangeOutcome> lease = older.agent(1).setLease(LEASE);
        final CompletableFuture<ChangeOutcome> priorities = older.agent(2).setPriorities(Map.of(2, 1));
        older.runsFor(10);
        assertTrue(refusal(lease).contains("member upgrade"));
        assertTrue(refusal(priorities).contains("member upgrade"));
    }
}
