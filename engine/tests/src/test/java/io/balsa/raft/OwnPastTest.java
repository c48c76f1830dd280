package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.balsa.raft.spi.Codec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a member compares its replay with its own past, and when it records that past. */
class OwnPastTest {
    private static final String CONTRADICTION = "the replay of the log gives another state after entry ";

    private UnaryOperator<RaftConfig.Builder> settings = UnaryOperator.identity();
    private ComparedGroup group;
    private List<Integer> all;
    private boolean hasHash;

    private void found(int members, boolean withHash) {
        hasHash = withHash;
        all = IntStream.rangeClosed(1, members).boxed().toList();
        group = new ComparedGroup(members, builder -> settings.apply(builder), machine -> {
            machine.binds = true;
            machine.hasHash = withHash;
        }, directory -> directory.foundedToday().keepingPast());
        group.nodes.nodesMayStop();
    }

    /** Closes all members, and starts them with a release that has this fee. */
    private void release(long fee) {
        restartAll(id -> Fees.binding(fee, hasHash));
    }

    private void restartAll(IntFunction<Fees> machines) {
        all.forEach(group.nodes::stops);
        all.forEach(id -> group.restart(id, machines.apply(id)));
        group.rest(5);
    }

    /** Restarts a member with the record that it had before its close, as after {@code kill -9}. */
    private void kill(int id, Fees next) {
        final Optional<byte[]> record = votes(id).past;
        group.restart(id, next, directory -> {
            directory.votes.past = record;
            return directory.reopened();
        });
    }

    private MemoryStorage.Votes votes(int id) {
        return group.nodes.storage(id).votes;
    }

    private List<Integer> contradicted() {
        return all.stream().filter(id -> group.nodes.failureOf(id).startsWith(CONTRADICTION)).toList();
    }

    private void assertAllServe() {
        for (final int id : all) {
            assertEquals("", group.nodes.failureOf(id));
            final Future<LookOutcome<Integer>> read = group.nodes.agent(id).look(() -> id, Reading.ANYWHERE);
            group.nodes.runsUntil(read::isDone, "the read ends");
            assertInstanceOf(LookOutcome.Seen.class, read.resultNow());
        }
    }

    /** The first members to stop take the majority with them, so the last may never learn the commit index. */
    private void assertNoneServes() {
        assertTrue(2 * contradicted().size() > all.size(), contradicted().toString());
    }

    @ParameterizedTest
    @CsvSource({"1,true", "3,true", "1,false", "3,false"})
    void aChangedApplyStopsTheMembersAndTheFormerReleaseStarts(int members, boolean withHash) {
        found(members, withHash);
        group.round();
        final long last = group.commit();
        group.nodes.runsFor(200);
        release(1);
        assertNoneServes();
        final String line = group.nodes.failureOf(contradicted().getFirst());
        assertTrue(line.startsWith(CONTRADICTION + last + " ") && line.contains("declare a version")
            && line.contains("raise stateHashVersion") && line.endsWith("BalsaNode.acceptReplay(" + last + ")"), line);
        release(1);
        assertNoneServes();
        release(0);
        assertAllServe();
    }

    @Test
    void aComponentThatAReplayMakesZeroContradictsThePast() {
        found(1, false);
        group.commit();
        release(-1);
        assertEquals(all, contradicted());
    }

    @Test
    void aStaleReadThatASlowReplayHasHeldIsRefused() {
        found(1, true);
        group.round();
        final Fees next = Fees.binding(1, true);
        final List<Boolean> wereReadable = new ArrayList<>();
        next.whileApplying = () -> {
            group.nodes.agent(1).offerRead(Reading.STALE, new ReadCompletion() {
                @Override
                public void onReadable(long index) {
                    wereReadable.add(true);
                }

                @Override
                public void onNotReadable(Outcome.Reason reason, int leaderHint) {
                    wereReadable.add(false);
                }
            });
            group.nodes.callLasts(1, 20);
        };
        kill(1, next);
        group.rest(3);
        assertEquals(all, contradicted());
        assertEquals(List.of(false), wereReadable);
    }

    @Test
    void aChangedApplyStopsASoleVoter() {
        found(1, true);
        group.commit();
        release(1);
        assertEquals(all, contradicted());
    }

    @ParameterizedTest
    @CsvSource({"1,true", "3,true", "1,false", "3,false"})
    void aKillOfAllLeavesARecord(int members, boolean withHash) {
        found(members, withHash);
        group.round();
        all.forEach(id -> kill(id, Fees.binding(1, withHash)));
        group.rest(5);
        assertNoneServes();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anIdleMemberWritesNothingAndABusyOneFewRecords(boolean withHash) {
        found(3, withHash);
        group.rest(10);
        assertEquals(0, votes(2).pastWrites);
        group.work(30);
        group.rest(10);
        final int writes = votes(2).pastWrites;
        assertTrue(writes >= 5 && writes <= 11, writes + " writes");
        group.rest(60);
        assertEquals(writes, votes(2).pastWrites);
    }

    @Test
    void noCommandWaitsForAWrite() {
        found(1, true);
        group.nodes.offLoop(1).hold();
        group.work(20);
        assertEquals(1, group.nodes.offLoop(1).waiting());
    }

    @Test
    void anAcceptedReplayChangesHistoryOnce() {
        found(1, true);
        final long last = group.commit();
        settings = builder -> builder.acceptedReplays(Set.of(last));
        release(1);
        assertAllServe();
        release(1);
        assertAllServe();
        release(2);
        assertEquals(all, contradicted());
    }

    @Test
    void anotherIndexAcceptsNothing() {
        found(1, true);
        final long last = group.commit();
        settings = builder -> builder.acceptedReplays(Set.of(last - 1, last + 1));
        release(1);
        assertEquals(all, contradicted());
    }

    @Test
    void aRunWithoutChecksDropsTheRecord() {
        found(1, true);
        group.commit();
        settings = builder -> builder.stateHashEvery(0);
        release(1);
        assertAllServe();
        settings = UnaryOperator.identity();
        release(1);
        assertAllServe();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRaisedHashVersionIsNotCompared(boolean withHash) {
        found(1, withHash);
        group.commit();
        restartAll(id -> {
            final Fees next = Fees.binding(1, withHash);
            next.hashVersion = 1;
            return next;
        });
        assertAllServe();
    }

    @Test
    void anAddedHashIsNotComparedWithComponents() {
        found(1, false);
        group.commit();
        restartAll(id -> Fees.binding(0, true));
        assertAllServe();
    }

    @Test
    void aTornRecordIsIgnored() {
        found(1, true);
        group.round();
        votes(1).past = Optional.of(new byte[] {1, 2, 3});
        kill(1, Fees.binding(1, true));
        group.rest(2);
        assertAllServe();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOutvotedMemberForgetsItsPastAndIsRepairedByAReplay(boolean withHash) {
        found(3, withHash);
        group.round();
        group.machine(3).fee = 1;
        group.round();
        assertTrue(group.nodes.failureOf(3).startsWith("the state of this node differs"));
        group.restart(3, Fees.binding(0, withHash));
        group.rest(5);
        assertAllServe();
    }

    @Test
    void aComponentWithTheTimeOfTheCallContradictsNothing() {
        found(1, false);
        group.machine(1).stamp = group.nodes::elapsedMs;
        group.round();
        group.restart(1, Fees.binding(0, false));
        group.machine(1).stamp = () -> group.nodes.elapsedMs() / 1_000;
        group.rest(5);
        assertAllServe();
    }

    @Test
    void componentsOnWhichTheMembersNeverAgreedAreNotRecorded() {
        found(3, false);
        all.forEach(id -> group.machine(id).fee = id);
        group.round();
        restartAll(id -> Fees.binding(10 + id, false));
        assertAllServe();
    }

    @Test
    void theRecordKeepsComponentsBindingOverARestartOfAll() {
        found(3, false);
        group.round();
        release(0);
        all.forEach(id -> group.machine(id).fee = id);
        group.elect(1);
        group.round();
        assertTrue(group.nodes.agent(1).status().stateCheck().mismatch().isPresent());
    }

    @Test
    void aReplayThatIsNotCheckedYetIsShownAndStoredNowhere() {
        found(3, true);
        for (int command = 0; command < 10; command++) {
            group.commit();
        }
        group.rest(7);
        group.restart(3, Fees.binding(1, true));
        group.nodes.appliesOneInACycle(3);
        group.nodes.runsUntil(() -> group.nodes.agent(3).status().appliedIndex() > 5, "the replay begins");
        final Future<LookOutcome<Integer>> stale = group.nodes.agent(3).look(() -> 0, Reading.STALE);
        final Future<Long> snapshot = group.nodes.agent(3).takeSnapshot();
        final long stored = group.nodes.agent(3).status().snapshots().index();
        group.rest(1);
        assertEquals(List.of(3), contradicted());
        assertInstanceOf(LookOutcome.NotReadable.class, stale.resultNow());
        assertEquals(Future.State.FAILED, snapshot.state());
        assertEquals(stored, group.nodes.agent(3).status().snapshots().index());
    }

    @Test
    void aRetryGetsNoReplyFromAReplayThatIsNotCheckedYet() {
        found(1, true);
        group.nodes.restarts(1, ExactlyOnce.of(Fees.binding(0, true), Codec.LONG));
        group.elect(1);
        final Future<SubmitOutcome<Long>> session = group.nodes.agent(1).openSession(Duration.ofSeconds(9));
        group.rest(1);
        final CommandId id = new CommandId(session.resultNow().orElseThrow(), 1);
        final Future<SubmitOutcome<Long>> first = group.nodes.agent(1).submit(id, new byte[8], Duration.ofSeconds(9));
        group.rest(1);
        assertEquals(1, first.resultNow().orElseThrow());

        group.nodes.restarts(1, ExactlyOnce.of(Fees.binding(1, true), Codec.LONG));
        final Future<SubmitOutcome<Long>> retry = group.nodes.agent(1).submit(id, new byte[8], Duration.ofSeconds(9));
        group.rest(2);
        assertEquals(all, contradicted());
        assertFalse(retry.resultNow() instanceof SubmitOutcome.Applied, retry.resultNow().toString());
    }

    @Test
    void aWrongMajorityReportsNoHashThatCouldStopTheRightMember() {
        settings = builder -> builder.stateHashEvery(8);
        found(3, true);
        group.work(20);
        group.rest(7);
        group.restart(2, Fees.binding(1, true));
        group.restart(3, Fees.binding(1, true));
        group.nodes.appliesOneInACycle(2);
        group.nodes.appliesOneInACycle(3);
        group.nodes.runsUntil(() -> {
            assertEquals(0, group.nodes.agent(2).status().stateCheck().index());
            return contradicted().size() == 2;
        }, "both stop");
        assertEquals("", group.nodes.failureOf(1));
    }

    @Test
    void aMemberWithoutALeaderShowsItsSnapshot() {
        found(3, true);
        group.round();
        group.nodes.stops(1);
        group.nodes.stops(2);
        kill(3, Fees.binding(0, true));
        final Future<LookOutcome<Integer>> stale = group.nodes.agent(3).look(() -> 0, Reading.STALE);
        group.rest(1);
        assertInstanceOf(LookOutcome.Seen.class, stale.resultNow());
    }

    @Test
    void theLeadersSnapshotTakesThePlaceOfTheCheck() {
        settings = builder -> builder.keepLogBytes(0);
        found(3, true);
        group.round();
        group.nodes.stops(3);
        group.work(3);
        final Future<Long> snapshot = group.nodes.agent(1).takeSnapshot();
        group.rest(1);
        group.restart(3, Fees.binding(0, true));
        group.rest(5);
        assertEquals(snapshot.resultNow(), group.nodes.agent(3).status().snapshots().index());
        assertAllServe();
    }

    @Test
    void aMemberThatFailsRecordsNothingMore() {
        found(1, true);
        group.round();
        final int writes = votes(1).pastWrites;
        group.machine(1).whileApplying = () -> {
            throw new IllegalStateException("a poison pill");
        };
        AgentGroup.offer(group.nodes.agent(1), 1, 8);
        group.rest(5);
        assertFalse(group.nodes.failureOf(1).isEmpty());
        assertEquals(writes, votes(1).pastWrites);
        release(0);
        assertAllServe();
    }

    @Test
    void aPoisonPillCanBePassedOver() {
        found(1, true);
        final long last = group.round();
        final long term = group.nodes.agent(1).status().term();
        group.machine(1).whileApplying = () -> {
            throw new IllegalStateException("a poison pill");
        };
        AgentGroup.offer(group.nodes.agent(1), 1, 8);
        group.rest(1);
        settings = builder -> builder.passedOver(Set.of(new EntryId(last + 1, term)));
        release(0);
        assertAllServe();
        release(0);
        assertAllServe();
        settings = builder -> builder.passedOver(Set.of(new EntryId(last, term), new EntryId(last + 1, term)));
        release(0);
        assertEquals(all, contradicted(), "passing over an applied command changes history");
    }

    /** An unsafe recovery leaves such a log: it is shorter than the record, and goes on in a later term. */
    @Test
    void aRecordBeyondALogThatLostItsEndIsDropped() {
        found(1, true);
        final long kept = group.commit();
        group.work(8);
        group.rest(5);
        group.nodes.stops(1);
        group.nodes.log(1).truncateFrom(kept + 1);
        kill(1, Fees.binding(0, true));
        group.rest(2);
        assertAllServe();
        group.work(12);
        assertAllServe();
    }
}
