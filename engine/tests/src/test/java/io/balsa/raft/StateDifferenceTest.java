package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;

import io.balsa.raft.spi.Transport;
import io.balsa.raft.wire.DigestAnswerDecoder;
import io.balsa.raft.wire.DigestQuestionDecoder;
import io.balsa.raft.wire.EnvelopeDecoder;
import io.balsa.raft.wire.HelloDecoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Checks what a group reports when members without a state hash differ, and who takes part. */
class StateDifferenceTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final String ODD_THIRD = ".* differ after entry \\d+, in fees: nodes \\[1, 2] against \\[3];.*";

    private ComparedGroup group = new ComparedGroup();

    private void findThirdOdd() {
        group.machine(3).fee = 1;
        group.round();
        assertLinesMatch(List.of(ODD_THIRD), group.takeLines());
    }

    private void assertNothingFound() {
        assertEquals(List.of(), group.takeLines());
        assertEquals(List.of(), group.alarmed());
    }

    @Test
    void theWarningNamesTheMembersTheComponentAndTheLastEqualEntry() {
        final long equal = group.round();
        assertEquals(List.of(1, 1, 1), group.taken());
        assertNothingFound();
        group.machine(1).fee = 1;
        final String finding = "the members' states differ after entry " + group.round()
            + ", in fees: nodes [1] against [2, 3]; all were equal after entry " + equal;
        final List<String> lines = group.takeLines();
        assertLinesMatch(List.of("node 1: \\Q" + finding + "\\E\\. .*harmless if snapshot\\(\\) puts the entries of a"
            + " hash table into a list.*stateHashEvery\\(0\\) turns this check off"), lines);
        ALL.forEach(id -> assertEquals(Optional.of(finding), group.difference(id)));
    }

    @Test
    void aDifferenceRefusesNothingAndLeavesTheStateCheckAlone() {
        group.round();
        final RaftStatus.StateCheck before = group.nodes.agent(3).status().stateCheck();
        findThirdOdd();
        final long last = group.commit();
        for (final int id : ALL) {
            final Future<LookOutcome<Integer>> read = group.nodes.agent(id).look(() -> id, Reading.ANYWHERE);
            group.nodes.runsUntil(read::isDone, "the read ends");
            assertEquals(new LookOutcome.Seen<>(last, id), read.resultNow());
            assertEquals(before, group.nodes.agent(id).status().stateCheck());
            assertEquals("", group.nodes.failureOf(id));
        }
    }

    @Test
    void noVerdictChangesTheVetoOfTheSnapshotAtAStop() {
        final String amongEquals = stopAfterALongLog();
        assertTrue(amongEquals.startsWith("writes no snapshot at its stop") && group.machine(1).walked > 0);
        group = new ComparedGroup();
        findThirdOdd();
        assertEquals(amongEquals, stopAfterALongLog());
    }

    private String stopAfterALongLog() {
        for (int batch = 0; batch < 11; batch++) {
            AgentGroup.offer(group.nodes.agent(1), 1_000, 8);
            group.rest(1);
        }
        assertTrue(group.nodes.parts(1).stopSnapshot.begin(10));
        group.nodes.parts(1).stopSnapshot.write();
        group.rest(1);
        return group.nodes.parts(1).stopSnapshot.outcome().resultNow();
    }

    @Test
    void allMembersShowTheFindingThroughAnElectionUntilARoundFindsThemEqual() {
        findThirdOdd();
        group.elect(2);
        assertEquals(ALL, group.alarmed());
        group.work(12);
        assertEquals(ALL, group.alarmed());
        assertEquals(List.of(), group.takeLines());
        group.machine(3).fee = 0;
        group.round();
        assertLinesMatch(List.of("node 2: the states of nodes \\[1, 2, 3] are equal again after entry \\d+"),
            group.takeLines());
        assertEquals(List.of(), group.alarmed());
    }

    @Test
    void roundsWithoutTheOddMemberKeepTheFindingUntilItIsRemoved() {
        findThirdOdd();
        group.nodes.stops(3);
        group.round();
        assertEquals(List.of(2, 2, 1), group.taken());
        assertTrue(group.alarmed().containsAll(List.of(1, 2)));
        assertEquals(List.of(), group.takeLines());
        group.change(Change.remove(3));
        group.rest(7);
        assertEquals(Optional.empty(), group.difference(1));
        assertEquals(Optional.empty(), group.difference(2));
    }

    @Test
    void aFindingEndsWhenOneOfTwoMembersIsRemoved() {
        group.change(Change.remove(3));
        group.machine(2).fee = 1;
        group.round();
        assertEquals(List.of(1, 2), group.alarmed());
        group.change(Change.remove(2));
        group.rest(1);
        assertEquals(Optional.empty(), group.difference(1));
    }

    @Test
    void theWarningIsRepeatedAfterAnHourWhoeverLeads() {
        findThirdOdd();
        group.nodes.cyclesTake(25);
        group.work(1_800);
        group.elect(2);
        group.work(1_500);
        assertEquals(List.of(), group.takeLines());
        group.work(300);
        assertLinesMatch(List.of("node 2" + ODD_THIRD), group.takeLines());
    }

    @Test
    void aRoundThatComparedNobodyNeitherClearsNorAgrees() {
        findThirdOdd();
        final Optional<String> finding = group.difference(1);
        group.machine(3).fee = 0;
        hold(DigestAnswerDecoder.TEMPLATE_ID, 2, 3);
        group.work(40);
        assertTrue(group.machine(1).taken > 2);
        assertEquals(List.of(), group.takeLines());
        ALL.forEach(id -> assertEquals(finding, group.difference(id)));
    }

    @Test
    void aLearnerIsComparedToo() {
        group.change(Change.remove(3));
        group.change(Change.addLearner(3, ""));
        findThirdOdd();
    }

    @Test
    void aMachineWithAHashIsNeverTaken() {
        group = new ComparedGroup(machine -> machine.hasHash = true);
        group.machine(3).fee = 1;
        group.work(20);
        assertNothingFound();
        assertEquals(List.of(0, 0, 0), group.taken());
    }

    @Test
    void aMachineOfBytesWithoutAHashHasNoRounds() {
        group = new ComparedGroup(machine -> machine.hasContents = false);
        assertNoMessagesDuringWork();
    }

    @Test
    void eitherSettingTurnsTheRoundsOff() {
        for (final UnaryOperator<RaftConfig.Builder> off : List.<UnaryOperator<RaftConfig.Builder>>of(
            settings -> settings.stateHashEvery(0), settings -> settings.snapshotEveryBytes(0))) {
            group = new ComparedGroup(3, off, machine -> {});
            group.machine(3).fee = 1;
            assertNoMessagesDuringWork();
            assertEquals(List.of(0, 0, 0), group.taken());
        }
    }

    private void assertNoMessagesDuringWork() {
        hold(DigestQuestionDecoder.TEMPLATE_ID, 1);
        hold(DigestAnswerDecoder.TEMPLATE_ID, 2, 3);
        group.work(20);
        ALL.forEach(id -> assertEquals(List.of(), group.nodes.network.port(id).held));
        assertNothingFound();
    }

    @Test
    void aLoneMemberTakesItsStateAtThePaceOfRoundsAndRestsWhenIdle() {
        group = new ComparedGroup(1, settings -> settings, machine -> {});
        group.work(20);
        group.rest(6);
        final int taken = group.machine(1).taken;
        assertTrue(taken >= 4 && taken <= 7, taken + " times");
        group.rest(30);
        assertEquals(List.of(taken), group.taken());
    }

    /** Without this flag, the rounds of a leader of 2.0.0 at level 9 would only warn. */
    @Test
    void aHandshakeSaysThatItsSenderObeysRulings() {
        group.restart(3, new Fees());
        final byte[] hello = recordDuring(3, HelloDecoder.TEMPLATE_ID, () -> group.rest(1)).getFirst();
        final long flags =
            new EnvelopeDecoder().wrap(new UnsafeBuffer(hello), MessageHeaderDecoder.ENCODED_LENGTH).reserved();
        assertEquals(3 << 20, flags & 3 << 20);
    }

    @Test
    void aPeerWithoutTheFlagGetsNeitherMessage() {
        group = new ComparedGroup(3, settings -> settings.stateHashEvery(settings.build().nodeId() == 3 ? 0 : 1024),
            machine -> {});
        final List<byte[]> questions = recordDuring(1, DigestQuestionDecoder.TEMPLATE_ID, () -> group.work(12));
        assertEquals(List.of(2), questions.stream().map(StateDifferenceTest::receiverOf).distinct().toList());
        group.elect(3);
        group.restart(2, new Fees());
        hold(DigestAnswerDecoder.TEMPLATE_ID, 2);
        group.work(12);
        assertEquals(List.of(), group.nodes.network.port(2).held);
        assertNothingFound();
    }

    @Test
    void aRestartedMemberIsComparedSoonInAQuietGroupWithALargeState() {
        group = new ComparedGroup(machine -> machine.values = 2_000_000);
        group.round();
        group.restart(3, Fees.of(1));
        group.rest(2);
        assertLinesMatch(List.of(ODD_THIRD), group.takeLines());
        assertEquals(List.of(1, 1, 1), group.taken(), "the others still have their digests of that entry");
    }

    @Test
    void aRestartedMemberThatLeadsIsComparedSoonToo() {
        group = new ComparedGroup(machine -> machine.values = 2_000_000);
        group.round();
        group.restart(3, Fees.of(1));
        group.elect(3);
        group.rest(2);
        assertLinesMatch(List.of("node 3" + ODD_THIRD), group.takeLines());
    }

    @Test
    void aRestartWithTheRightSettingClearsTheFindingInAQuietGroup() {
        findThirdOdd();
        group.restart(3, new Fees());
        group.rest(2);
        assertEquals(List.of(), group.alarmed());
    }

    @Test
    void onlyMembersWithOneHashVersionAreCompared() {
        final Fees next = Fees.of(1);
        next.hashVersion = 1;
        group.restart(3, next);
        group.round();
        assertEquals(List.of(1, 1, 1), group.taken());
        assertLinesMatch(List.of(".* nodes \\[3] are not compared .*"), group.takeLines());
        assertNothingFound();
        group.machine(2).fee = 2;
        group.round();
        assertLinesMatch(List.of(".* nodes \\[1] against \\[2]; no entry is known .*"), group.takeLines());
    }

    @Test
    void everyRoundComparesAllMembersWhileCommandsAreInFlight() {
        final AgentGroup.Answers answers = new AgentGroup.Answers();
        final UnsafeBuffer command = new UnsafeBuffer(new byte[8]);
        for (int ms = 0; ms < 23_000; ms++) {
            assertEquals(RaftNode.ACCEPTED, group.nodes.agent(1).offer(command, 0, 8, answers));
            group.nodes.cycle();
        }
        group.rest(1);
        assertEquals(List.of(5, 5, 5), group.taken());
        assertNothingFound();
        group.machine(3).fee = 1;
        group.round();
        assertLinesMatch(List.of(ODD_THIRD + "all were equal after entry 2\\d{4}\\..*"), group.takeLines());
    }

    @Test
    void aSilentMemberDelaysTheWarningByAboutASecond() {
        group.machine(2).fee = 1;
        hold(DigestAnswerDecoder.TEMPLATE_ID, 3);
        group.commit();
        group.nodes.runsUntil(() -> group.machine(2).walked == 1, "the round begins");
        group.rest(1);
        assertNothingFound();
        group.rest(1);
        assertLinesMatch(List.of(".* nodes \\[1] against \\[2];.*"), group.takeLines());
    }

    @Test
    void lostQuestionsAndAnswersAreRepeated() {
        group.machine(3).fee = 1;
        hold(DigestQuestionDecoder.TEMPLATE_ID, 1);
        hold(DigestAnswerDecoder.TEMPLATE_ID, 2, 3);
        group.commit();
        group.rest(4);
        hold(0, 1);
        group.rest(3);
        assertNothingFound();
        hold(0, 2, 3);
        group.rest(2);
        assertLinesMatch(List.of(ODD_THIRD), group.takeLines());
        assertEquals(List.of(1, 1, 1), group.taken());
    }

    @Test
    void answersOfAnEarlierRoundAreNotCompared() {
        final List<byte[]> old = recordDuring(3, DigestAnswerDecoder.TEMPLATE_ID, group::round);
        hold(DigestAnswerDecoder.TEMPLATE_ID, 3);
        group.commit();
        group.nodes.runsUntil(() -> group.machine(3).walked == 2, "the next round begins");
        hold(0, 3);
        old.forEach(frame -> send(3, frame));
        group.rest(3);
        assertNothingFound();
    }

    @Test
    void repeatedAndReorderedQuestionsReviveNoFinding() {
        final List<byte[]> old = recordDuring(1, DigestQuestionDecoder.TEMPLATE_ID, this::findThirdOdd);
        group.restart(3, new Fees());
        group.rest(3);
        assertEquals(1, group.takeLines().size());
        for (final byte[] frame : old.reversed()) {
            send(1, frame);
            send(1, frame);
            group.rest(1);
            assertNothingFound();
        }
        assertEquals(List.of(1, 1, 1), group.taken());
    }

    private void hold(int template, int... senders) {
        for (final int id : senders) {
            group.nodes.network.port(id).holdsTemplate = template;
        }
    }

    /** Returns the frames of this template that a member sends during {@code step}. Each is delivered a turn late. */
    private List<byte[]> recordDuring(int from, int template, Runnable step) {
        final Loopback.Port port = group.nodes.network.port(from);
        final List<byte[]> frames = new ArrayList<>();
        port.onWork = () -> {
            hold(0, from);
            port.held.forEach(frame -> send(from, frame));
            frames.addAll(port.held);
            port.held.clear();
            hold(template, from);
        };
        step.run();
        port.onWork = () -> {};
        hold(0, from);
        assertTrue(frames.size() > 1);
        return frames;
    }

    private void send(int from, byte[] frame) {
        group.nodes.network.port(from).offer(receiverOf(frame), Transport.CONTROL, new UnsafeBuffer(frame), 0,
            frame.length);
    }

    private static int receiverOf(byte[] frame) {
        return new EnvelopeDecoder().wrap(new UnsafeBuffer(frame), MessageHeaderDecoder.ENCODED_LENGTH).to();
    }
}
