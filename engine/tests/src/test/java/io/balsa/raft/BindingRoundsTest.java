package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

import io.balsa.raft.spi.Levels;
import io.balsa.raft.wire.DigestQuestionDecoder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks when a round stops a member or makes a group refuse, and when it only warns. */
class BindingRoundsTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);

    private ComparedGroup group = found(false);

    private static ComparedGroup found(boolean hasHash) {
        final ComparedGroup group = new ComparedGroup(machine -> {
            machine.binds = true;
            machine.hasHash = hasHash;
        });
        group.nodes.nodesMayStop();
        return group;
    }

    private List<Integer> stopped() {
        return ALL.stream().filter(id -> !group.nodes.failureOf(id).isEmpty()).toList();
    }

    private List<Integer> refusing() {
        return ALL.stream().filter(id -> group.nodes.failureOf(id).isEmpty()
            && group.nodes.agent(id).status().stateCheck().mismatch().isPresent()).toList();
    }

    private LookOutcome<Integer> read(int id) {
        final Future<LookOutcome<Integer>> read = group.nodes.agent(id).look(() -> id, Reading.ANYWHERE);
        group.nodes.runsUntil(read::isDone, "the read ends");
        return read.resultNow();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOutvotedMemberOfAQuietGroupStops(boolean hasHash) {
        group = found(hasHash);
        final long equal = group.round();
        group.machine(3).fee = 1;
        final long index = group.round();
        assertEquals(List.of(3), stopped());
        assertTrue(group.nodes.failureOf(3).startsWith("the state of this node differs from that of the majority since"
            + " some entry in (" + equal + ", " + index + "] (found by a round" + (hasHash ? "" : ", in fees")
            + ": nodes [1, 2] against [3])"), group.nodes.failureOf(3));
        assertEquals(index, group.nodes.agent(1).status().lastIndex(), "no entry was needed");
        assertInstanceOf(LookOutcome.Seen.class, read(2));
    }

    @Test
    void anOutvotedMemberWithoutAHashStops() {
        group.machine(3).fee = 1;
        group.round();
        assertEquals(List.of(3), stopped());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOutvotedLeaderStopsAndTheOthersGoOn(boolean hasHash) {
        group = found(hasHash);
        group.machine(1).fee = 1;
        group.round();
        group.rest(3);
        assertEquals(List.of(1), stopped());
        assertInstanceOf(LookOutcome.Seen.class, read(2));
    }

    @Test
    void aLearnerIsOutvotedAndHasNoVote() {
        group.change(Change.remove(3));
        group.change(Change.addLearner(3, ""));
        group.round();
        group.machine(2).fee = 1;
        group.machine(3).fee = 1;
        group.round();
        assertEquals(List.of(), stopped());
        assertEquals(ALL, refusing());

        group.restart(2, Fees.binding(0, false));
        group.rest(5);
        assertEquals(List.of(3), stopped());
        assertEquals(List.of(), refusing());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void twoVotersThatDifferRefuseUntilTheThirdDecides(boolean hasHash) {
        group = found(hasHash);
        group.round();
        group.nodes.stops(3);
        group.machine(2).fee = 1;
        group.round();
        assertEquals(List.of(1, 2), refusing());
        assertInstanceOf(LookOutcome.NotReadable.class, read(1));

        group.restart(3, Fees.binding(0, hasHash));
        group.nodes.runsUntil(() -> !refusing().contains(1), "the group serves again");
        group.nodes.runsFor(100);
        assertEquals(List.of(2), stopped());
        assertInstanceOf(LookOutcome.Seen.class, read(3));
    }

    private void splitInThree() {
        group.round();
        ALL.forEach(id -> group.machine(id).fee = id);
        group.round();
        assertEquals(ALL, refusing());
    }

    @Test
    void aRefusalOutlastsAnElectionAndWalksNoStateMeanwhile() {
        splitInThree();
        group.elect(2);
        for (int step = 0; step < 100; step++) {
            group.nodes.runsFor(50);
            assertEquals(ALL, refusing());
        }
        final List<Integer> taken = group.taken();
        group.rest(20);
        assertEquals(taken, group.taken());
    }

    @Test
    void aRefusalEndsOnceTheMembersAgreeAgain() {
        splitInThree();
        for (final int id : List.of(3, 2, 1)) {
            group.restart(id, Fees.binding(0, false));
            group.rest(id == 2 ? 0 : 3);
        }
        group.rest(5);
        assertEquals(List.of(), refusing());
        assertEquals(List.of(), stopped());
    }

    @Test
    void aRefusalEndsIfNoRoundCouldEndIt() {
        splitInThree();
        for (final int id : List.of(2, 3)) {
            final Fees failing = Fees.binding(0, false);
            failing.whileTaking = () -> {
                throw new IllegalStateException("planted");
            };
            group.restart(id, failing);
        }
        group.rest(5);
        assertEquals(List.of(), refusing());
    }

    @Test
    void membersThatNeverAgreedAreOnlyWarned() {
        ALL.forEach(id -> group.machine(id).fee = id);
        group.work(30);
        assertEquals(List.of(), refusing());
        assertEquals(List.of(), stopped());
        assertEquals(ALL, group.alarmed());
    }

    @Test
    void membersThatAreEqualOnlyByOneSnapshotHaveNotAgreed() {
        group.commit();
        final List<CompletableFuture<Long>> snapshots =
            ALL.stream().map(id -> group.nodes.agent(id).takeSnapshot()).toList();
        group.nodes.runsUntil(() -> snapshots.stream().allMatch(Future::isDone), "the snapshots are taken");
        ALL.forEach(id -> group.restart(id, Fees.binding(id, false)));
        group.elect(1);
        group.rest(7);
        assertEquals(List.of(1, 1, 1), group.taken());
        group.work(20);
        assertEquals(List.of(), refusing());
        assertEquals(ALL, group.alarmed());
    }

    @Test
    void twoMembersThatAreWrongInDifferentComponentsMakeTheGroupRefuse() {
        ALL.forEach(id -> group.machine(id).stamp = () -> 7);
        group.round();
        group.machine(2).fee = 1;
        group.machine(3).stamp = () -> 8;
        group.round();
        assertEquals(List.of(), stopped());
        assertEquals(ALL, refusing());
    }

    @Test
    void aDifferenceThatTheRepeatedRoundLacksStopsNobody() {
        ALL.forEach(id -> group.machine(id).stamp = () -> 7);
        group.round();
        final Fees odd = group.machine(3);
        odd.stamp = () -> odd.taken == 2 ? 8 : 7;
        group.round();
        assertEquals(List.of(3, 3, 3), group.taken());
        assertEquals(List.of(), stopped());
        assertEquals(List.of(), group.alarmed());
    }

    @Test
    void aScalarThatDifferedBeforeAnyCommandNeverBinds() {
        for (final int id : ALL) {
            final Fees machine = Fees.binding(0, false);
            machine.stamp = () -> 100 + id;
            group.restart(id, machine);
            machine.stamp = () -> id == 3 ? 8 : 7;
        }
        group.elect(1);
        group.work(20);
        assertEquals(List.of(), stopped());
        assertEquals(ALL, group.alarmed());
    }

    @Test
    void agreementOnAValueThatNoCommandHasChangedBindsNothing() {
        for (final int id : ALL) {
            final Fees machine = Fees.binding(0, false);
            machine.stamp = () -> 7;
            group.restart(id, machine);
        }
        group.elect(1);
        group.round();
        ALL.forEach(id -> group.machine(id).stamp = () -> 100 + id);
        group.work(20);
        assertEquals(List.of(), refusing());
    }

    @Test
    void aComponentThatOneSideLacksNeverBinds() {
        group.machine(1).stamp = () -> 7;
        group.machine(2).stamp = () -> 7;
        group.work(20);
        assertEquals(List.of(), stopped());
        assertEquals(ALL, group.alarmed());
    }

    @Test
    void anOutvoteIsRepeatedAndSparesTheNextIncarnation() {
        group.machine(3).fee = 1;
        group.commit();
        group.nodes.runsUntil(() -> group.machine(3).walked == 2, "the round is repeated");
        group.nodes.network.port(1).holdsTemplate = DigestQuestionDecoder.TEMPLATE_ID;
        group.rest(3);
        assertEquals(List.of(), stopped());
        group.restart(3, Fees.binding(0, false));
        group.nodes.network.port(1).holdsTemplate = 0;
        group.rest(10);
        assertEquals(List.of(), stopped());
        assertEquals(List.of(), group.alarmed());
    }

    @Test
    void roundsBindAtTheFloorAlthoughAVoterTakesNoPart() {
        final boolean[] takesNoPart = {false};
        group = new ComparedGroup(4, settings -> takesNoPart[0] ? settings.stateHashEvery(0) : settings,
            machine -> machine.binds = true, directory -> directory.foundedToday().reopenedAtLevel(Levels.FLOOR));
        group.nodes.nodesMayStop();
        group.change(Change.remove(3));
        group.change(Change.addLearner(3, ""));
        takesNoPart[0] = true;
        group.restart(4, Fees.binding(0, false));
        group.machine(3).fee = 1;
        group.work(20);
        assertEquals(List.of(3), stopped());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberWithOtherRulesIsNamedOnce(boolean hasHash) {
        group = found(hasHash);
        final Fees next = Fees.binding(1, hasHash);
        next.hashVersion = 1;
        group.restart(3, next);
        group.work(20);
        assertLinesMatch(List.of("node 1: the states of nodes \\[3] are not compared with those of nodes \\[1, 2], .*"),
            group.takeLines());
        assertEquals(List.of(), stopped());
    }

    @Test
    void aRestartedMemberHoldsLinearizableReadsUntilItsCheck() {
        group = found(true);
        group.commit();
        group.restart(3, Fees.binding(1, true));
        final Future<LookOutcome<Integer>> stale = group.nodes.agent(3).look(() -> 0, Reading.STALE);
        assertInstanceOf(LookOutcome.NotReadable.class, read(3));
        assertEquals(List.of(3), stopped());
        assertInstanceOf(LookOutcome.Seen.class, stale.resultNow());
    }

    @Test
    void anIdleGroupWithAHashFallsSilent() {
        group = found(true);
        group.round();
        ALL.forEach(id -> group.nodes.network.port(id).holdsTemplate = DigestQuestionDecoder.TEMPLATE_ID);
        group.rest(30);
        ALL.forEach(id -> assertEquals(List.of(), group.nodes.network.port(id).held));
        assertEquals(List.of(0, 0, 0), group.taken());
    }
}
