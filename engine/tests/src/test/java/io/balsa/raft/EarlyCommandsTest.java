package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.balsa.raft.SubmitOutcome.Reason;
import io.balsa.raft.shared.PortBatch;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.spi.Versioned;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** A command is one byte, which is its version. Node 1 leads. */
class EarlyCommandsTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final int NEWEST = 2;

    private final Counter[] counters = new Counter[4];
    private AgentGroup group;

    /** Replies with the number of commands so far. */
    private static final class Counter implements StateMachine<Long>, Versioned {
        int version;
        int questions;
        long count;

        @Override
        public int newestVersion() {
            return NEWEST;
        }

        @Override
        public void onVersion(int from, int to) {
            version = to;
        }

        @Override
        public int versionOf(DirectBuffer command, int offset, int length) {
            questions++;
            if (length != 1) {
                throw new IllegalArgumentException("no command");
            }
            return command.getByte(offset);
        }

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            assertTrue(command.getByte(offset) <= version, "a command is in the log before its version");
            return ++count;
        }

        @Override
        public Optional<View> freeze() {
            final long frozen = count;
            return Optional.of(out -> new DataOutputStream(out).writeLong(frozen));
        }

        @Override
        public void restore(InputStream state) throws IOException {
            count = new DataInputStream(state).readLong();
        }
    }

    private void startFounders(int version) {
        group = new AgentGroup(3, 4096, 256, 64 << 10, id -> new Counter(),
            config -> config.foundingVersion(version).keepLogBytes(0));
        group.cyclesTake(2);
        for (int id = 1; id <= 3; id++) {
            counters[id] = new Counter();
            group.restarts(id, ExactlyOnce.of(counters[id], Codec.LONG), MemoryStorage::foundedToday);
        }
    }

    private void found(int version) {
        startFounders(version);
        group.elect(1);
        group.runsFor(200);
    }

    private static byte[] of(int version) {
        return new byte[] {(byte) version};
    }

    private <T> T done(CompletableFuture<T> future) {
        group.runsUntil(future::isDone, "it is answered");
        return future.join();
    }

    private SubmitOutcome<Long> submit(int at, int version) {
        return done(group.agent(at).submit(of(version), LONG));
    }

    private static List<CompletableFuture<SubmitOutcome<Long>>> send(CommandStream<byte[], Long> stream,
                                                                     int... versions) {
        return IntStream.of(versions).mapToObj(version -> stream.submitAsync(of(version), LONG)).toList();
    }

    /** Returns the reply or the reason of each. */
    private String ends(List<CompletableFuture<SubmitOutcome<Long>>> outcomes) {
        return outcomes.stream().map(this::done)
            .map(end -> end instanceof SubmitOutcome.Rejected<Long> no ? no.reason() : (Object) end.orElseThrow())
            .toList().toString();
    }

    private void raise(int version) {
        assertInstanceOf(ChangeOutcome.Done.class, done(group.agent(1).raiseVersion(version)));
    }

    private void isolateNode3() {
        group.network.cut(3, 1);
        group.network.cut(3, 2);
    }

    private AgentGroup.Answers offer(int at, int version) {
        final AgentGroup.Answers answers = new AgentGroup.Answers();
        assertEquals(RaftNode.ACCEPTED, group.agent(at).offer(new UnsafeBuffer(of(version)), 0, 1, answers));
        return answers;
    }

    private AgentGroup.Answers answered(AgentGroup.Answers answers) {
        group.runsUntil(() -> answers.committed + answers.rejected > 0, "it is answered");
        return answers;
    }

    @Test
    void eachMemberRejectsACommandUntilItsVersionIsCommitted() {
        found(0);
        final long lastIndex = group.agent(1).status().lastIndex();
        for (int id = 1; id <= 3; id++) {
            assertEquals(new SubmitOutcome.Rejected<>(Reason.NOT_UPGRADED), submit(id, 1));
        }
        assertEquals(lastIndex, group.agent(1).status().lastIndex());
        assertTrue(assertThrows(RuntimeException.class, submit(2, 1)::orElseThrow).getMessage()
            .contains("needs a later version"));
        assertEquals("[NOT_UPGRADED, 1]",
            ends(List.of(group.agent(2).submit(of(1), LONG), group.agent(2).submit(of(0), LONG))));
        raise(1);
        assertEquals(2, submit(3, 1).orElseThrow());
        assertEquals(new SubmitOutcome.Rejected<>(Reason.NOT_UPGRADED), submit(3, 2));
    }

    @Test
    void theMachineIsAskedOnlyBelowItsNewestVersion() {
        found(1);
        assertThrows(IllegalArgumentException.class, () -> group.agent(1).submit(new byte[2], LONG));
        assertEquals(new SubmitOutcome.Rejected<>(Reason.TOO_LARGE), done(group.agent(1).submit(new byte[300], LONG)));
        raise(NEWEST);
        counters[1].questions = 0;
        assertEquals(1, submit(1, 2).orElseThrow());
        assertEquals("[2]", ends(send(group.agent(1).stream(), 2)));
        assertEquals(3, answered(offer(1, 2)).lastReply);
        assertEquals(0, counters[1].questions);
    }

    @Test
    void aMemberThatLagsReadsBeforeItRejects() {
        found(0);
        isolateNode3();
        raise(1);
        final CompletableFuture<SubmitOutcome<Long>> valid = group.agent(3).submit(of(1), LONG);
        final CompletableFuture<SubmitOutcome<Long>> early = group.agent(3).submit(of(2), LONG);
        assertEquals(new SubmitOutcome.Rejected<>(Reason.NO_LEADER),
            done(group.agent(3).submit(of(1), Duration.ofMillis(100))));
        group.network.heal();
        assertEquals("[1, NOT_UPGRADED]", ends(List.of(valid, early)));
    }

    @Test
    void aMemberThatCatchesUpByASnapshotLearnsTheVersionBeforeItRejects() {
        found(0);
        isolateNode3();
        raise(1);
        assertEquals(1, submit(1, 1).orElseThrow());
        done(group.agent(1).takeSnapshot());
        final CompletableFuture<SubmitOutcome<Long>> valid = group.agent(3).submit(of(1), LONG);
        group.runsUntil(() -> group.log(1).firstIndex() > group.log(3).lastIndex() + 1, "the leader has compacted");
        group.network.heal();
        assertEquals(2, done(valid).orElseThrow());
    }

    /** Node 3 stands still once the leader has answered its read, and so misses the raise. */
    @Test
    void aReadFromBeforeTheCallProvesNothing() {
        found(0);
        final CompletableFuture<SubmitOutcome<Long>> before = group.agent(3).submit(of(1), LONG);
        group.cycle();
        group.cycle();
        final long untilMs = group.elapsedMs() + 20;
        group.suspends(3, true, () -> group.elapsedMs() >= untilMs);
        isolateNode3();
        final CompletableFuture<ChangeOutcome> raise = group.agent(1).raiseVersion(1);
        group.suspends(3, true, raise::isDone);
        assertInstanceOf(ChangeOutcome.Done.class, raise.join());
        assertFalse(before.isDone());
        final CompletableFuture<SubmitOutcome<Long>> after = group.agent(3).submit(of(1), LONG);
        assertEquals(new SubmitOutcome.Rejected<>(Reason.NOT_UPGRADED), done(before));
        group.network.heal();
        assertEquals(1, done(after).orElseThrow());
    }

    @Test
    void aStreamEndsAtAnEarlyCommandOnceTheEarlierOnesAreApplied() {
        found(0);
        final CommandStream<byte[], Long> stream = group.agent(2).stream();
        assertEquals("[1]", ends(send(stream, 0)));
        group.network.port(2).loses[0][Transport.APPEND] = true; // reads still reach the leader
        final List<CompletableFuture<SubmitOutcome<Long>>> outcomes = send(stream, 0, 1, 0);
        group.runsFor(100);
        group.network.heal();
        assertEquals("[2, NOT_UPGRADED, STOPPED]", ends(outcomes));
        assertTrue(stream.failure().orElseThrow()
            .startsWith("the command needs version 1 of the rules, and the group is at version 0: "));
        raise(1);
        assertEquals("[3]", ends(send(group.agent(2).stream(), 1)));
    }

    @Test
    void aStreamAtAMemberThatLagsGoesOnInOrder() {
        found(0);
        final CommandStream<byte[], Long> stream = group.agent(3).stream();
        assertEquals("[1]", ends(send(stream, 0)));
        isolateNode3();
        raise(1);
        final List<CompletableFuture<SubmitOutcome<Long>>> outcomes = send(stream, 1, 0, 1, 0);
        group.runsFor(100);
        assertFalse(outcomes.stream().anyMatch(CompletableFuture::isDone));
        group.network.heal();
        assertEquals("[2, 3, 4, 5]", ends(outcomes));
    }

    @Test
    void aPortsBatchEndsWithItsEarlyCommand() {
        found(0);
        final long session = done(group.agent(2).openSession(LONG)).orElseThrow();
        final List<String> reported = new ArrayList<>();
        final PortBatch<Long> batch = new PortBatch<>(List.of(of(0), of(1), of(0)), true, new PortBatch.Receiver<>() {
            @Override
            public void onReply(long sequence, long index, Long reply) {
            }

            @Override
            public void onEarly(long sequence, int version, String why) {
                reported.add(sequence + " needs " + version);
            }
        });
        assertEquals("[1, NOT_UPGRADED]", ends(group.access(2).submitInOrder(new CommandId(session, 1), batch, LONG)));
        assertEquals(List.of("2 needs 1"), reported);
    }

    @Test
    void aStopAnswersTheCommandsThatWait() {
        found(0);
        isolateNode3();
        final CompletableFuture<SubmitOutcome<Long>> waiting = group.agent(3).submit(of(1), LONG);
        group.runsFor(20);
        group.agent(3).close();
        assertEquals(new SubmitOutcome.Rejected<>(Reason.STOPPED), waiting.getNow(null));
    }

    @Test
    void anOfferThrowsOnlyAtALeaderWhoseLogLacksTheRaise() {
        found(0);
        assertTrue(assertThrows(IllegalArgumentException.class, () -> offer(1, 1)).getMessage()
            .contains("needs version 1 of the rules"));
        assertEquals(Outcome.Reason.NOT_LEADER, answered(offer(2, 1)).lastReason);
        final CompletableFuture<ChangeOutcome> raise = group.agent(1).raiseVersion(1);
        group.runsUntil(() -> group.agent(1).status().members().membership().version() == 1, "it is appended");
        assertFalse(raise.isDone());
        assertEquals(1, answered(offer(1, 1)).lastReply);
    }

    @Test
    void aNewGroupTakesTheCommandsOfItsFirstVersionAndNoLaterOnes() {
        startFounders(1);
        final List<CompletableFuture<SubmitOutcome<Long>>> submitted =
            List.of(group.agent(2).submit(of(1), LONG), group.agent(2).submit(of(2), LONG));
        group.winsElection(1);
        final AgentGroup.Answers valid = offer(1, 1);
        final AgentGroup.Answers early = offer(1, 2);
        assertEquals(1, answered(valid).lastReply);
        assertEquals(Outcome.Reason.OVERLOADED, answered(early).lastReason);
        assertThrows(IllegalArgumentException.class, () -> offer(1, 2));
        assertEquals("[2, NOT_UPGRADED]", ends(submitted));
    }
}
