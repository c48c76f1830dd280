package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.raft.SubmitOutcome.Applied;
import io.balsa.raft.SubmitOutcome.Cause;
import io.balsa.raft.SubmitOutcome.Reason;
import io.balsa.raft.SubmitOutcome.Rejected;
import io.balsa.raft.SubmitOutcome.Unknown;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.StateMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** More is submitted than the machines can apply, which is ten commands in a millisecond. Node 1 leads. */
class OverloadTest {
    private static final int IN_A_MILLISECOND = 10;
    private static final int ELECTION_MS = 30;
    private static final Duration PATIENT = Duration.ofSeconds(15);
    private static final Duration HASTY = Duration.ofMillis(100);
    private static final SubmitOutcome<Long> OVERLOADED = new Rejected<>(Reason.OVERLOADED);
    private static final byte[] COMMAND = {1, 2, 3};

    private final Map<Integer, Ledger> ledgers = new HashMap<>();
    private AgentGroup group = groupOf(64, 1 << 20);

    private AgentGroup groupOf(int commandBytes, int windowBytes) {
        return new AgentGroup(3, 1 << 15, commandBytes, windowBytes, this::machine,
            config -> config.electionTimeout(Duration.ofMillis(ELECTION_MS)).heartbeatInterval(Duration.ofMillis(5))
                .maxCommandBytes(commandBytes).windowBytes(windowBytes).proposalBytes(32 << 20).maxPending(1 << 16)
                .snapshotEveryBytes(0).keepLogBytes(0));
    }

    private StateMachine<Long> machine(int id) {
        ledgers.put(id, new Ledger(0));
        return ExactlyOnce.of(ledgers.get(id), Codec.LONG);
    }

    private void start(int levelOfNode3) {
        for (int id = 1; id <= 3; id++) {
            final int level = id == 3 ? levelOfNode3 : Levels.newest();
            group.restarts(id, machine(id), storage -> storage.foundedToday().reopenedAtLevel(level));
        }
        group.elect(1);
        for (int id = 1; id <= 3; id++) {
            await(group.agent(id).submit(COMMAND, PATIENT)).orElseThrow();
            group.appliesOneInACycle(id);
        }
        group.runsFor(ELECTION_MS);
        ledgers.values().forEach(ledger -> ledger.applied.clear());
    }

    private <T> T await(CompletableFuture<T> outcome) {
        group.runsUntil(outcome::isDone, "an outcome");
        return outcome.join();
    }

    private List<CompletableFuture<SubmitOutcome<Long>>> burst(int id, int commands, Duration timeout) {
        return Stream.generate(() -> group.agent(id).submit(COMMAND, timeout)).limit(commands).toList();
    }

    private long count(List<CompletableFuture<SubmitOutcome<Long>>> outcomes, Class<?> kind) {
        return outcomes.stream().map(this::await).filter(kind::isInstance).count();
    }

    private long unapplied() {
        final RaftStatus status = group.agent(1).status();
        return status.lastIndex() - status.appliedIndex();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 10})
    @Tag("slow")
    void theGroupKeepsItsRateAndIsFreeSoonAfterTheLoad(int times) {
        start(Levels.newest());
        final long term = group.agent(1).status().term();
        final int loadMs = 1_500;
        final List<CompletableFuture<SubmitOutcome<Long>>> outcomes = new ArrayList<>();
        for (int ms = 0; ms < loadMs; ms++) {
            outcomes.addAll(burst(1 + ms % 3, times * IN_A_MILLISECOND, HASTY));
            group.runsFor(1);
        }
        assertTrue(unapplied() <= ELECTION_MS * IN_A_MILLISECOND, unapplied() + " entries wait in the log");
        group.runsFor(HASTY.toMillis());

        assertEquals(0, unapplied());
        final long applied = count(outcomes, Applied.class);
        assertTrue(applied >= 0.9 * loadMs * IN_A_MILLISECOND, applied + " were applied in time");
        assertEquals(applied + count(outcomes, Unknown.class), ledgers.get(1).applied.size());
        assertEquals(term, group.agent(1).status().term());
    }

    @Test
    @Tag("slow")
    void aBurstOfPatientCallersIsAppliedWhole() {
        start(Levels.newest());
        final List<CompletableFuture<SubmitOutcome<Long>>> first = burst(2, 5_000, PATIENT);
        group.runsFor(200);
        final List<CompletableFuture<SubmitOutcome<Long>>> second = burst(2, 5_000, PATIENT);
        final CompletableFuture<SubmitOutcome<Long>> hasty = group.agent(2).submit(COMMAND, HASTY);
        group.runsFor(1);

        assertEquals(OVERLOADED, hasty.getNow(null));
        assertEquals(10_000, count(first, Applied.class) + count(second, Applied.class));
    }

    @Test
    void nothingIsSentForCallersWhoseTimeIsOver() {
        start(Levels.newest());
        final List<CompletableFuture<SubmitOutcome<Long>>> outcomes = burst(2, 15_000, HASTY);
        group.runsFor(3 * HASTY.toMillis());

        assertEquals(0, unapplied());
        assertEquals(OVERLOADED, outcomes.getLast().getNow(null));
        assertEquals(15_000 - count(outcomes, Rejected.class), ledgers.get(1).applied.size());
    }

    @Test
    @Tag("slow")
    void callersThatLeaveAtOnceCannotFillTheLog() {
        start(Levels.newest());
        for (int ms = 0; ms < 1_000; ms++) {
            final List<CompletableFuture<SubmitOutcome<Long>>> outcomes = burst(2, 100, PATIENT);
            group.runsFor(1);
            outcomes.forEach(outcome -> outcome.cancel(false));
        }
        assertTrue(unapplied() <= ELECTION_MS * IN_A_MILLISECOND, unapplied() + " entries wait in the log");
        await(group.agent(2).submit(COMMAND, PATIENT)).orElseThrow();
    }

    @Test
    void aProposalIsRefusedWhileItWouldWaitTooLong() {
        start(Levels.newest());
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 2_000, 1);
        group.runsFor(ELECTION_MS);
        assertTrue(group.parts(1).proposals.rejectIfOverloaded(HASTY));
        assertFalse(group.parts(1).proposals.rejectIfOverloaded(PATIENT));

        group.runsUntil(() -> answers.committed == 2_000, "all are applied");
        group.cycle();
        assertFalse(group.parts(1).proposals.rejectIfOverloaded(Duration.ZERO));
    }

    /** Returns how many entries take one command that waits behind others, and its copy at each member. */
    private long entriesOfACommandAndItsCopies() {
        final CommandId id = new CommandId(await(group.agent(1).openSession(PATIENT)).orElseThrow(), 1);
        AgentGroup.offer(group.agent(1), 500, 1);
        group.runsFor(1);
        final long before = group.agent(1).status().lastIndex();
        final CompletableFuture<SubmitOutcome<Long>> original = group.agent(2).submit(id, COMMAND, PATIENT);
        group.runsFor(1);
        final List<CompletableFuture<SubmitOutcome<Long>>> copies =
            IntStream.rangeClosed(1, 3).mapToObj(member -> group.agent(member).submit(id, COMMAND, PATIENT)).toList();

        assertEquals(new Applied<>(before + 1, before + 1), await(original));
        group.runsFor(1);
        copies.forEach(copy -> assertEquals(original.join(), copy.getNow(null)));
        group.runsFor(10 * ELECTION_MS);
        return group.agent(1).status().lastIndex() - before;
    }

    @Test
    void copiesJoinTheOriginalThatWaitsInTheLog() {
        start(Levels.newest());
        assertEquals(1, entriesOfACommandAndItsCopies());
    }

    /** Plays {@code scene} from within a call of the machine of node 1, and passes its failure on. */
    private void whileTheLeadersMachineHangs(Runnable scene) {
        final CompletableFuture<Void> hangs = new CompletableFuture<>();
        final CompletableFuture<Void> played = hangs.thenRun(scene);
        await(group.agent(1).look(() -> {
            group.callIsAway(1, 1, () -> {});
            return hangs.complete(null);
        }, Reading.STALE, PATIENT));
        await(played);
    }

    @Test
    void followersAnswerRepetitionsBesideALeaderWhoseMachineHangs() {
        start(Levels.newest());
        final CommandId id = new CommandId(await(group.agent(1).openSession(PATIENT)).orElseThrow(), 1);
        whileTheLeadersMachineHangs(() -> {
            final long reply = await(group.agent(2).submit(id, COMMAND, HASTY)).orElseThrow();
            for (int member : List.of(2, 3, 2)) {
                group.runsFor(ELECTION_MS); // both followers have then applied all
                assertEquals(reply, await(group.agent(member).submit(id, COMMAND, HASTY)).orElseThrow());
            }
            assertEquals(4, unapplied(), "each repetition takes one entry");
        });
        group.runsFor(ELECTION_MS);
        ledgers.values().forEach(ledger -> assertEquals(1, ledger.applied.size()));
    }

    @Test
    void aLeaderWhoseMachineHangsHandsOverAndItsCallersLearnWhatIsKnown() {
        start(Levels.newest());
        final List<CompletableFuture<SubmitOutcome<Long>>> submitted = new ArrayList<>();
        whileTheLeadersMachineHangs(() -> {
            final AgentGroup.Answers proposed = AgentGroup.offer(group.agent(1), 3, 1);
            submitted.addAll(burst(1, 2, PATIENT));
            group.runsFor(1);
            final CompletableFuture<Optional<String>> handOver = group.agent(1).handOver(2);
            group.runsFor(2 * ELECTION_MS);
            assertEquals(Optional.empty(), handOver.getNow(null));
            assertEquals(2, group.agent(3).status().leaderId());
            assertEquals(3, proposed.indeterminate);
        });
        assertEquals(2, count(submitted, Applied.class));
        group.runsFor(ELECTION_MS);
        ledgers.values().forEach(ledger -> assertEquals(5, ledger.applied.size()));
    }

    @Test
    @Tag("slow")
    void aBacklogAtAllMembersEndsAHandOverAndCostsNoReply() {
        start(Levels.newest());
        final CompletableFuture<Optional<String>> handOver = group.agent(1).handOver(2);
        final AgentGroup.Answers proposed = AgentGroup.offer(group.agent(1), 2_000, 1);
        assertTrue(await(handOver).isPresent());
        group.runsUntil(() -> unapplied() == 0, "all are applied");
        assertEquals(0, proposed.indeterminate);
    }

    @Test
    void aSaturatedGroupHandsOverAndCostsNoReply() {
        start(Levels.newest());
        final List<CompletableFuture<SubmitOutcome<Long>>> submitted =
            Stream.of(1, 2, 3).flatMap(id -> burst(id, 800, PATIENT).stream()).toList();
        group.runsFor(2 * ELECTION_MS);
        final AgentGroup.Answers before = AgentGroup.offer(group.agent(1), 100, 1);
        group.runsFor(1);
        final CompletableFuture<Optional<String>> handOver = group.agent(1).handOver(2);
        group.runsFor(ELECTION_MS);
        final AgentGroup.Answers during = AgentGroup.offer(group.agent(1), 100, 1);

        assertEquals(Optional.empty(), await(handOver));
        assertEquals(200, before.committed + during.committed);
        assertEquals(submitted.size(), count(submitted, Applied.class));
        assertEquals(2, group.agent(3).status().leaderId());
    }

    @Test
    void equalBytesUnderAnotherIdAreNoCopy() {
        start(Levels.newest());
        final long session = await(group.agent(1).openSession(PATIENT)).orElseThrow();
        final CompletableFuture<SubmitOutcome<Long>> first =
            group.agent(2).submit(new CommandId(session, 1, 1), COMMAND, PATIENT);
        final CompletableFuture<SubmitOutcome<Long>> second =
            group.agent(2).submit(new CommandId(session, 2, 1), COMMAND, PATIENT);

        assertEquals(await(first).orElseThrow() + 1, await(second).orElseThrow());
    }

    @Test
    void aCopyOfACommandThatWasSentIsNeverRejected() {
        start(Levels.newest());
        final CommandId id = new CommandId(await(group.agent(1).openSession(PATIENT)).orElseThrow(), 1);
        AgentGroup.offer(group.agent(1), 5_000, 1);
        group.runsFor(1);
        final CompletableFuture<SubmitOutcome<Long>> original = group.agent(2).submit(id, COMMAND, PATIENT);
        burst(2, 3_000, PATIENT);
        group.runsFor(ELECTION_MS);

        assertEquals(new Unknown<>(Cause.TIMEOUT), await(group.agent(2).submit(id, COMMAND, HASTY)));
        await(original).orElseThrow();
    }

    @Test
    @Tag("slow")
    void aFollowerThatCatchesUpAfterARestartIsNotOverloaded() {
        group = groupOf(1 << 10, 1 << 16); // the log arrives step by step
        start(Levels.newest());
        final CommandId id = new CommandId(await(group.agent(1).openSession(PATIENT)).orElseThrow(), 1);
        group.network.cut(1, 3);
        group.network.cut(2, 3);
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 20_000, 1_000);
        group.runsUntil(() -> answers.committed == 20_000, "the others go on");
        group.restarts(3, machine(3));
        group.appliesOneInACycle(3);
        group.network.heal();
        group.runsUntil(() -> group.agent(3).status().lastIndex() > 20_000, "the log has arrived");
        assertTrue(group.agent(3).status().appliedIndex() < 5_000);

        assertEquals(new Unknown<>(Cause.TIMEOUT), await(group.agent(3).submit(id, COMMAND, HASTY)), "it was sent");
    }

    @Test
    void aNewLeaderAppendsWhatItsOwnEarlierTermHasLost() {
        start(Levels.newest());
        final CommandId id = new CommandId(await(group.agent(1).openSession(PATIENT)).orElseThrow(), 1);
        group.network.cut(1, 2);
        group.network.cut(1, 3);
        AgentGroup.offer(group.agent(1), 100, 1);
        assertEquals(new Unknown<>(Cause.TIMEOUT), await(group.agent(1).submit(id, COMMAND, HASTY)));
        group.runsUntil(() -> group.agent(2).status().commitIndex() > group.agent(1).status().commitIndex(),
            "the others go on");
        group.network.heal();
        group.runsFor(ELECTION_MS);
        group.elect(1);

        await(group.agent(1).submit(id, COMMAND, HASTY)).orElseThrow();
        assertEquals(1, ledgers.get(1).applied.size());
    }
}
