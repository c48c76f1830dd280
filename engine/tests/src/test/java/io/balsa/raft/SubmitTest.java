package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.raft.SubmitOutcome.Applied;
import io.balsa.raft.SubmitOutcome.Cause;
import io.balsa.raft.SubmitOutcome.Reason;
import io.balsa.raft.SubmitOutcome.Rejected;
import io.balsa.raft.SubmitOutcome.Unknown;
import io.balsa.raft.internal.NodeReports;
import io.balsa.raft.internal.session.SessionEntry;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.wire.ForwardEncoder;
import io.balsa.raft.wire.ForwardRefusalEncoder;
import io.balsa.raft.wire.ForwardRunEncoder;
import io.balsa.raft.wire.MessageHeaderEncoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that are submitted at any member, one situation a test. Node 1 leads at first; two sessions fit. */
@Tag("slow")
class SubmitTest {
    private static final Duration LONG = Duration.ofSeconds(15);
    private static final Duration SHORT = Duration.ofMillis(100);
    private static final int MAX_COMMAND = 32 << 10;
    private static final byte[] COMMAND = {1, 2, 3};
    /** As many commands as a member's own session may have under way here. */
    private static final int RUN = 6;

    private final Map<Integer, Ledger> ledgers = new HashMap<>();
    private final AgentGroup group =
        new AgentGroup(3, 256, MAX_COMMAND, 1 << 20, this::machine, AgentGroup.MANUAL_SNAPSHOTS);

    private StateMachine<Long> machine(int id) {
        ledgers.put(id, new Ledger(0));
        return ExactlyOnce.of(ledgers.get(id), Codec.LONG, new SessionLimits(2, 100));
    }

    private void startAtLevel2() {
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, machine(id), storage -> storage.reopenedAtLevel(2));
        }
        group.elect(1);
        group.runsFor(200);
    }

    /** Founds the group with storages of this level. */
    private void foundAt(int level) {
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, machine(id), storage -> storage.foundedToday().reopenedAtLevel(level));
        }
        group.elect(1);
        group.runsFor(200);
    }

    /** Waits for the command, and returns the length of its header in the log. */
    private int headerBytes(CompletableFuture<SubmitOutcome<Long>> outcome) {
        final long index = assertInstanceOf(Applied.class, await(outcome)).index();
        final int[] length = new int[1];
        group.log(1).read(index, index, (at, term, kind, buffer, offset, bytes) -> {
            length[0] = bytes;
            return true;
        });
        return length[0] - COMMAND.length;
    }

    /** Returns how many frames take 100 requests of node 2 to the leader. */
    private long framesOfABurst() {
        final long before = group.network.port(2).appendFrames[0];
        Stream.generate(() -> group.agent(2).openSession(LONG)).limit(100).toList()
            .forEach(outcome -> await(outcome).orElseThrow());
        return group.network.port(2).appendFrames[0] - before;
    }

    private <T> T await(CompletableFuture<T> outcome) {
        group.runsUntil(outcome::isDone, "an outcome");
        return outcome.join();
    }

    private SubmitOutcome<Long> submit(int id, Duration timeout) {
        return await(group.agent(id).submit(COMMAND, timeout));
    }

    private long openSession() {
        return await(group.agent(1).openSession(LONG)).orElseThrow();
    }

    private void assertApplied(int commands) {
        group.runsFor(1_000);
        ledgers.values().forEach(ledger -> assertEquals(commands, ledger.entries().size()));
    }

    /** Node 3 submits a second command, which the others apply while it is cut off. */
    private CompletableFuture<SubmitOutcome<Long>> appliedBehindItsBack() {
        startAtLevel2();
        submit(3, LONG).orElseThrow();
        final CompletableFuture<SubmitOutcome<Long>> outcome = group.agent(3).submit(COMMAND, LONG);
        group.cycle();
        group.network.cut(1, 3);
        group.runsUntil(() -> ledgers.get(2).entries().size() == 2, "the others apply it");
        assertFalse(outcome.isDone());
        return outcome;
    }

    private void catchUpBySnapshot() {
        await(group.agent(1).takeSnapshot());
        group.runsFor(10);
        group.network.heal();
        group.runsUntil(() -> ledgers.get(3).restored == 1, "node 3 restores a snapshot");
    }

    @Test
    void aFollowerAnswersWithoutWaitingForAHeartbeat() {
        startAtLevel2();
        for (int i = 0; i < 5; i++) {
            final CompletableFuture<SubmitOutcome<Long>> outcome = group.agent(2).submit(COMMAND, LONG);
            group.runsFor(3);
            assertInstanceOf(Applied.class, outcome.getNow(null));
        }
        assertApplied(5);
    }

    @Test
    void aCommandThatTheLeaderHasNoMemoryForHoldsBackNoOtherOfItsOwn() {
        startAtLevel2();
        group.logs.forEach(log -> log.memoryBytes = 1_000);
        final CompletableFuture<SubmitOutcome<Long>> tooLong = group.agent(1).submit(new byte[2_000], LONG);
        final List<CompletableFuture<SubmitOutcome<Long>>> later =
            Stream.generate(() -> group.agent(1).submit(COMMAND, LONG)).limit(20).toList();
        group.runsFor(50);
        assertEquals(new Rejected<Long>(Reason.OVERLOADED), tooLong.getNow(null));
        later.forEach(outcome -> assertInstanceOf(Applied.class, outcome.getNow(null)));
        assertApplied(20);
    }

    @Test
    void suchACommandOfAFollowerEndsAtOnceToo() {
        startAtLevel2();
        group.logs.forEach(log -> log.memoryBytes = 1_000);
        final CompletableFuture<SubmitOutcome<Long>> tooLong = group.agent(2).submit(new byte[2_000], LONG);
        final List<CompletableFuture<SubmitOutcome<Long>>> later =
            Stream.generate(() -> group.agent(2).submit(COMMAND, LONG)).limit(20).toList();
        group.runsFor(50);
        assertEquals(new Unknown<Long>(Cause.TIMEOUT), tooLong.getNow(null));
        later.forEach(outcome -> assertInstanceOf(Applied.class, outcome.getNow(null)));
        assertApplied(20);
    }

    @Test
    void aFollowerWarnsOfRefusalsOnceInTenSeconds() {
        startAtLevel2();
        group.logs.forEach(log -> log.memoryBytes = 1_000);
        await(group.agent(2).submit(new byte[2_000], LONG));
        await(group.agent(2).submit(new byte[3_000], LONG));
        final String warning = group.parts(2).submissions().warningToLog().describe();
        assertTrue(warning.matches("the leader, node 1, .* 2000 bytes.*MaxDirectMemorySize.*"), warning);
        group.runsFor(10_000);
        await(group.agent(2).submit(new byte[4_000], LONG));
        assertEquals(4_000, group.parts(2).submissions().warningToLog().commandBytes());
    }

    @Test
    void aBusyFollowerKeepsTheWordOfItsLastCommit() {
        startAtLevel2();
        submit(2, LONG).orElseThrow();
        group.log(2).room = RaftLog.Room.BUSY;
        final CompletableFuture<SubmitOutcome<Long>> first = group.agent(2).submit(COMMAND, LONG);
        group.cycle();
        final CompletableFuture<SubmitOutcome<Long>> second = group.agent(2).submit(COMMAND, LONG);
        group.runsFor(2);
        assertEquals(3, ledgers.get(1).entries().size());
        assertFalse(first.isDone());
        group.log(2).room = RaftLog.Room.YES;
        group.runsFor(2);
        assertInstanceOf(Applied.class, second.getNow(null));
    }

    @Test
    void anEntryMayWaitUntilItsMemberIsForgotten() {
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, machine(id), MemoryStorage::foundedToday);
        }
        group.elect(1);
        submit(1, LONG).orElseThrow();
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(1).change(Change.remove(3))));
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(1).change(Change.remove(2))));
        submit(1, LONG).orElseThrow();
        await(group.agent(1).takeSnapshot()); // no configuration in the log names them any more
        group.runsFor(10);
        group.log(1).room = RaftLog.Room.BUSY;
        final long before = group.log(1).lastIndex();
        deliver(frameOf(SessionEntry.command(1, 3, new CommandId(1, 1), COMMAND)));
        group.network.cut(1, 2);
        group.network.cut(1, 3);
        group.runsFor(10_000); // it forgets both after ten election timeouts
        group.log(1).room = RaftLog.Room.YES;
        group.runsFor(10);
        assertEquals(before + 1, group.log(1).lastIndex());
        submit(1, LONG).orElseThrow();
    }

    @Test
    void suchACommandIsUnknownOnceAnotherLeaderWasSentIt() {
        startAtLevel2();
        submit(2, LONG).orElseThrow();
        group.logs.forEach(log -> log.memoryBytes = 1_000);
        group.network.port(1).loses[1][Transport.CONTROL] = true; // the refusal
        final CompletableFuture<SubmitOutcome<Long>> tooLong = group.agent(2).submit(new byte[2_000], LONG);
        group.runsFor(50);
        assertFalse(tooLong.isDone());
        group.network.heal();
        await(group.agent(1).handOver(2));
        group.runsFor(50);
        assertEquals(new Unknown<Long>(Cause.TIMEOUT), tooLong.getNow(null));
    }

    @Test
    void theLongestCommandTravelsInPartsAndALongerOneIsRejected() {
        startAtLevel2();
        final int longest = MAX_COMMAND - ExactlyOnce.HEADER_BYTES;
        await(group.agent(2).submit(new byte[longest], LONG)).orElseThrow();
        assertEquals(new Rejected<>(Reason.TOO_LARGE), await(group.agent(2).submit(new byte[longest + 1], LONG)));
        assertApplied(1);
    }

    @Test
    void aBurstBeyondTheLimitOfRepliesExpiresNoSession() {
        startAtLevel2();
        final CommandId id = new CommandId(openSession(), 1);
        final long before = group.log(1).lastIndex();
        Stream.generate(() -> group.agent(2).submit(COMMAND, LONG)).limit(200).toList()
            .forEach(outcome -> await(outcome).orElseThrow());
        assertEquals(before + 201, group.log(1).lastIndex());
        await(group.agent(3).submit(id, COMMAND, LONG)).orElseThrow();
    }

    @Test
    void aFollowersBurstIsAppendedInOneCycle() {
        startAtLevel2();
        Stream.generate(() -> group.agent(2).openSession(LONG)).limit(200).toList()
            .forEach(outcome -> await(outcome).orElseThrow()); // the first burst widens the member's window
        final long before = group.log(1).lastIndex();
        final List<CompletableFuture<SubmitOutcome<Long>>> burst =
            Stream.generate(() -> group.agent(2).openSession(LONG)).limit(200).toList();
        group.runsUntil(() -> group.log(1).lastIndex() > before, "the leader appends");
        assertEquals(before + 200, group.log(1).lastIndex());
        burst.forEach(outcome -> await(outcome).orElseThrow());
    }

    @ParameterizedTest
    @ValueSource(ints = {Levels.SESSIONS, Levels.FLOOR})
    void headersAreShortAtEveryLevel(int level) {
        foundAt(level);
        final CommandId id = new CommandId(openSession(), 1);
        assertEquals(11, headerBytes(group.agent(2).submit(COMMAND, LONG)));
        assertEquals(20, headerBytes(group.agent(2).submit(id, COMMAND, LONG)));
        group.restarts(3, machine(3));
        assertApplied(2);
    }

    @Test
    void bothFormsOfTheHeaderNameOneCommand() {
        startAtLevel2();
        final CommandId id = new CommandId(openSession(), 1);
        deliver(frameOf(SessionEntry.command(1, 3, id, COMMAND)));
        assertApplied(1);
        await(group.agent(2).submit(id, COMMAND, LONG)).orElseThrow();
        assertApplied(1);
    }

    @Test
    void aBurstSharesAFrame() {
        foundAt(Levels.FLOOR);
        assertEquals(1, framesOfABurst());
    }

    @Test
    void anEntryInPartsKeepsItsPlaceAmongShortOnes() {
        foundAt(Levels.FLOOR);
        final long first = ((Applied<Long>) submit(2, LONG)).index() + 1;
        final List<CompletableFuture<SubmitOutcome<Long>>> outcomes =
            Stream.of(1, MAX_COMMAND - ExactlyOnce.HEADER_BYTES, 1)
                .map(length -> group.agent(2).submit(new byte[length], LONG)).toList();
        assertEquals(List.of(first, first + 1, first + 2),
            outcomes.stream().map(outcome -> ((Applied<Long>) await(outcome)).index()).toList());
    }

    @Test
    void aRefusedFrameIsOfferedAgainAndTheEntriesBehindItStayUnsent() {
        foundAt(Levels.FLOOR);
        submit(2, LONG).orElseThrow();
        final long before = group.log(1).lastIndex();
        group.network.port(2).appendAnswer[0] = Transport.BACK_PRESSURED;
        final CompletableFuture<SubmitOutcome<Long>> gathered = group.agent(2).submit(COMMAND, LONG);
        group.cycle();
        final CompletableFuture<SubmitOutcome<Long>> next = group.agent(2).submit(COMMAND, LONG);
        assertEquals(new Rejected<>(Reason.NO_LEADER), submit(2, SHORT));
        group.runsFor(2_000);
        group.network.port(2).appendAnswer[0] = Transport.ACCEPTED;
        await(gathered).orElseThrow();
        await(next).orElseThrow();
        assertApplied(3);
        assertEquals(before + 2, group.log(1).lastIndex());
    }

    @Test
    void aRefusalFindsTheCallerOfAShortHeader() {
        foundAt(Levels.FLOOR);
        group.logs.forEach(log -> log.memoryBytes = 1_000);
        final CompletableFuture<SubmitOutcome<Long>> tooLong = group.agent(2).submit(new byte[2_000], LONG);
        final CompletableFuture<SubmitOutcome<Long>> later = group.agent(2).submit(COMMAND, LONG);
        group.runsFor(50);
        assertEquals(new Unknown<Long>(Cause.TIMEOUT), tooLong.getNow(null));
        assertInstanceOf(Applied.class, later.getNow(null));
    }

    @Test
    void aMalformedRunIsDroppedWholeAndAChangedOneStopsNoMember() {
        foundAt(Levels.FLOOR);
        final String entry = "0c000000" + "07" + "0900000000000000" + "0100" + "2a";
        final byte[] frame = runOf(entry + entry);
        assertEquals("20001200bd020400", HexFormat.of().formatHex(frame, 0, MessageHeaderEncoder.ENCODED_LENGTH));
        final RaftStatus before = group.agent(1).status();
        final List<String> malformed = List.of("", entry + "0c00", entry + "0d" + entry.substring(2),
            entry + "ffffffff", entry + "00000000", entry + entry.replace("0100", "0101"),
            entry + "02000000" + "092a");
        malformed.forEach(entries -> deliver(runOf(entries)));
        IntStream.rangeClosed(1, frame.length).forEach(length -> deliver(Arrays.copyOf(frame, length)));
        assertEquals(before.framesDropped() + malformed.size() + frame.length - 1,
            group.agent(1).status().framesDropped());
        assertEquals(before.lastIndex() + 2, group.log(1).lastIndex(), "the whole frame alone");
        deliverWithEachByteChanged(frame);
        submit(2, LONG).orElseThrow();
        assertApplied(1);
    }

    /** From node 2 to node 1, in the runs that {@link #foundAt} starts. */
    private static byte[] runOf(String entries) {
        final byte[] bytes = HexFormat.of().parseHex(entries);
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
        final ForwardRunEncoder run = new ForwardRunEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        run.envelope().clusterId(MemoryStorage.CLUSTER).from(2).fromBoot(3L << 32 | 2).to(1).toBoot(3L << 32 | 1);
        return Arrays.copyOf(buffer.byteArray(), run.putEntries(bytes, 0, bytes.length).limit());
    }

    @Test
    void anEntryThatWaitsForItsCommitIsNotRepeated() {
        startAtLevel2();
        submit(1, LONG).orElseThrow();
        submit(2, LONG).orElseThrow();
        final long before = group.log(1).lastIndex();
        group.logs.forEach(log -> log.stalled = true);
        final CompletableFuture<?> both =
            CompletableFuture.allOf(group.agent(1).submit(COMMAND, LONG), group.agent(2).submit(COMMAND, LONG));
        group.runsFor(2_000);
        assertFalse(both.isDone());
        assertEquals(before + 2, group.log(1).lastIndex());
    }

    @Test
    void aLostFrameIsRepeated() {
        startAtLevel2();
        group.network.port(2).loses[0][Transport.APPEND] = true;
        final CompletableFuture<SubmitOutcome<Long>> outcome = group.agent(2).submit(COMMAND, LONG);
        group.runsFor(1_000);
        group.network.heal();
        await(outcome).orElseThrow();
        assertApplied(1);
    }

    @Test
    void aNewLeaderAppliesNothingTwice() {
        final CompletableFuture<SubmitOutcome<Long>> outcome = appliedBehindItsBack();
        group.elect(2);
        assertEquals(ledgers.get(2).entries().get(1), await(outcome).orElseThrow());
        assertApplied(2);
    }

    @Test
    void aReplyComesOutOfASnapshot() {
        final CompletableFuture<SubmitOutcome<Long>> outcome = appliedBehindItsBack();
        catchUpBySnapshot();
        assertEquals(ledgers.get(2).entries().get(1), await(outcome).orElseThrow());
        assertApplied(2);
    }

    @Test
    void aSessionThatExpiredWithinASnapshotLeavesTheOutcomeUnknown() {
        final CompletableFuture<SubmitOutcome<Long>> outcome = appliedBehindItsBack();
        openSession();
        openSession();
        catchUpBySnapshot();
        assertEquals(new Unknown<>(Cause.SESSION_EXPIRED), await(outcome));
        assertApplied(2);
    }

    /** Node 3 sends a run that takes three frames, and the others apply it while that node is cut off. */
    private List<CompletableFuture<SubmitOutcome<Long>>> runAppliedBehindItsBack(Duration timeout) {
        foundAt(Levels.FLOOR);
        submit(3, LONG).orElseThrow();
        final List<CompletableFuture<SubmitOutcome<Long>>> run =
            Stream.generate(() -> group.agent(3).submit(new byte[3_000], timeout)).limit(RUN).toList();
        group.cycle();
        group.network.cut(1, 3);
        group.runsUntil(() -> ledgers.get(2).entries().size() == 1 + RUN, "the others apply it");
        return run;
    }

    /** Has node 3 repeat its run to this leader. A transport that pushes back splits the run after its first frame. */
    private void repeatRun(int leader, boolean splits) {
        Arrays.fill(group.network.port(3).appendAnswer, splits ? Transport.BACK_PRESSURED : Transport.ACCEPTED);
        if (leader != 1) {
            await(group.agent(1).handOver(leader));
        }
        group.runsFor(2_000);
        Arrays.fill(group.network.port(3).appendAnswer, Transport.ACCEPTED);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "2, false", "2, true", "3, false"})
    void aRunThatASnapshotMayCoverNeverMovesToANewSession(int leader, boolean splits) {
        final List<CompletableFuture<SubmitOutcome<Long>>> run = runAppliedBehindItsBack(LONG);
        openSession();
        openSession();
        catchUpBySnapshot();
        repeatRun(leader, splits);
        run.forEach(outcome -> assertEquals(new Unknown<>(Cause.SESSION_EXPIRED), await(outcome)));
        submit(3, LONG).orElseThrow();
        assertApplied(2 + RUN);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "2, false", "2, true", "3, false"})
    void eachCommandOfARepeatedRunGetsItsFirstReply(int leader, boolean splits) {
        final List<CompletableFuture<SubmitOutcome<Long>>> run = runAppliedBehindItsBack(LONG);
        catchUpBySnapshot();
        repeatRun(leader, splits);
        assertEquals(List.copyOf(ledgers.get(2).entries().subList(1, 1 + RUN)),
            run.stream().map(outcome -> await(outcome).orElseThrow()).toList());
        assertApplied(1 + RUN);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void bothPartsOfASplitRepetitionTimeOutAsUnknown(int leader) {
        final List<CompletableFuture<SubmitOutcome<Long>>> run = runAppliedBehindItsBack(Duration.ofMillis(1_500));
        catchUpBySnapshot();
        repeatRun(leader, true);
        run.forEach(outcome -> assertEquals(new Unknown<>(Cause.TIMEOUT), outcome.getNow(null)));
        assertApplied(1 + RUN);
    }

    @Test
    void aRunThatWasSentBeforeIsNeverRejectedByItsOwnLog() {
        final List<CompletableFuture<SubmitOutcome<Long>>> run = runAppliedBehindItsBack(LONG);
        catchUpBySnapshot();
        group.log(3).memoryBytes = 1_000;
        repeatRun(3, false);
        run.forEach(outcome -> assertEquals(new Unknown<>(Cause.TIMEOUT), outcome.getNow(null)));
        assertApplied(1 + RUN);
    }

    @Test
    void anIdleMemberReplacesItsExpiredSessionUnnoticed() {
        startAtLevel2();
        submit(3, LONG).orElseThrow();
        openSession();
        openSession();
        submit(3, LONG).orElseThrow();
        assertApplied(2);
    }

    @Test
    void aClientRepeatsAtAnotherMemberUntilItMovesOnOrItsSessionExpires() {
        startAtLevel2();
        final CommandId first = new CommandId(openSession(), 1);
        final CommandId second = new CommandId(first.session(), 2);
        final SubmitOutcome<Long> reply = await(group.agent(2).submit(first, COMMAND, LONG));
        group.restarts(3, machine(3));
        assertEquals(reply, await(group.agent(3).submit(first, COMMAND, LONG)));
        await(group.agent(1).submit(second, COMMAND, LONG)).orElseThrow();
        group.runsFor(100); // or node 2 would still take the reply from the entry of node 3
        assertEquals(new Unknown<>(Cause.REPLY_GONE), await(group.agent(2).submit(first, COMMAND, LONG)));
        openSession();
        openSession();
        assertEquals(new Unknown<>(Cause.SESSION_EXPIRED), await(group.agent(2).submit(second, COMMAND, LONG)));
        assertApplied(2);
    }

    @Test
    void whatWasSentIsUnknownAndTheRestIsRejected() {
        final CompletableFuture<SubmitOutcome<Long>> sent = appliedBehindItsBack();
        assertEquals(new Unknown<>(Cause.TIMEOUT), submit(3, SHORT));
        group.runsFor(1_000);
        assertEquals(new Rejected<>(Reason.NO_LEADER), submit(3, SHORT));
        final List<CompletableFuture<SubmitOutcome<Long>>> unsent =
            Stream.generate(() -> group.agent(3).submit(COMMAND, LONG)).limit(1024).toList();
        assertEquals(new Rejected<>(Reason.OVERLOADED), unsent.getLast().getNow(null));
        group.cycle();
        group.agent(3).close();
        assertEquals(new Unknown<>(Cause.STOPPED), sent.getNow(null));
        assertEquals(new Rejected<>(Reason.STOPPED), unsent.getFirst().getNow(null));
        assertEquals(new Rejected<>(Reason.STOPPED), submit(3, LONG));
    }

    @Test
    void submissionsShowInTheMetrics() {
        final CompletableFuture<SubmitOutcome<Long>> pending = appliedBehindItsBack();
        submit(3, SHORT);
        await(group.agent(3).submit(new byte[MAX_COMMAND], LONG));
        assertFalse(pending.isDone());
        final RaftMetrics.Calls calls = NodeReports.metrics(group.parts(3), group.agent(3).status()).calls();
        assertEquals(List.of(1, 1L, 1L, 1L), List.of(calls.pending(), calls.committed(), calls.indeterminate(),
            calls.rejected().get(Outcome.Reason.TOO_LARGE)));
    }

    @Test
    void aLeaderWithAFullDiskSaysSo() {
        startAtLevel2();
        group.logs.forEach(log -> log.room = RaftLog.Room.DISK_FULL);
        assertEquals(new Rejected<>(Reason.DISK_FULL), submit(1, SHORT));
    }

    @Test
    void theLeaderRepeatsItsOwnEntryThatFoundTooLittleRoom() {
        startAtLevel2();
        group.log(1).roomBytes = 0;
        final CompletableFuture<SubmitOutcome<Long>> outcome = group.agent(1).submit(COMMAND, LONG);
        group.runsFor(20);
        group.log(1).roomBytes = Integer.MAX_VALUE;
        assertEquals(Applied.class, await(outcome).getClass());
    }

    @Test
    void aGroupOfLevel1SeesNeitherFrameNorEntry() {
        group.elect(1);
        assertEquals(new Rejected<>(Reason.NOT_UPGRADED), submit(1, SHORT));
        assertEquals(new Rejected<>(Reason.NOT_UPGRADED), submit(2, SHORT));
        assertEquals(0, group.network.port(2).appendFrames[0]);
        assertEquals(1, group.log(1).lastIndex());
    }

    @Test
    void aNewLeaderAsksForNoUpgradeBeforeItsFirstCommit() {
        for (int id = 1; id <= 3; id++) { // a first snapshot would tell the level
            group.restarts(id, machine(id), storage -> storage.reopened().withoutFirstState());
        }
        foundAt(Levels.FLOOR);
        final CommandId id = new CommandId(openSession(), 1);
        group.restarts(1, machine(1));
        group.winsElection(1);
        group.network.cut(1, 2);
        group.network.cut(1, 3);
        assertEquals(new Rejected<>(Reason.NO_LEADER), await(group.access(1).submitInOrder(id, COMMAND, SHORT)));
        assertTrue(group.agent(1).leadership().leads());
        assertEquals(Levels.FIRST, group.agent(1).leadership().level(), "it knows of no committed upgrade yet");
        group.network.heal();
        await(group.access(1).submitInOrder(id, COMMAND, LONG)).orElseThrow();
        assertApplied(1);
    }

    @Test
    void aMemberWithoutSessionsDelaysTheirFirstUseAndStopsAfterIt() {
        startAtLevel2();
        group.nodesMayStop();
        group.restarts(3, new Ledger(0));
        assertTrue(assertThrows(IllegalStateException.class, () -> submit(3, LONG)).getMessage()
            .contains("ExactlyOnce.of"));
        group.runsFor(200);
        assertEquals(new Rejected<>(Reason.NOT_UPGRADED), submit(1, SHORT));
        assertEquals(new Rejected<>(Reason.NOT_UPGRADED),
            assertThrows(SubmitOutcome.NoReplyException.class, submit(2, SHORT)::orElseThrow).outcome());
        group.restarts(3, machine(3));
        submit(2, LONG).orElseThrow();
        group.restarts(3, new Ledger(0));
        group.runsFor(200);
        submit(2, LONG).orElseThrow();
        group.runsUntil(() -> group.failureOf(3).contains("wrap it in ExactlyOnce.of"), "node 3 stops");
    }

    @Test
    void malformedFramesAreDroppedAndChangedOnesStopNoMember() {
        startAtLevel2();
        for (final byte[] entry : List.of(SessionEntry.open(1, 1, SessionLimits.DEFAULT),
            SessionEntry.command(1, 1, new CommandId(1, 1), COMMAND))) {
            final byte[] frame = frameOf(entry);
            final RaftStatus before = group.agent(1).status();
            IntStream.rangeClosed(1, frame.length).forEach(length -> deliver(Arrays.copyOf(frame, length)));
            assertEquals(before.framesDropped() + frame.length - 1, group.agent(1).status().framesDropped());
            assertEquals(before.lastIndex() + 1, group.log(1).lastIndex(), "the whole frame alone");
            deliverWithEachByteChanged(frame);
        }
        submit(2, LONG).orElseThrow();
        assertApplied(1);
    }

    @Test
    void aLeaderAppendsNoCloseThatAMemberMayBeUnableToRead() {
        startAtLevel2();
        final long lastIndex = group.log(1).lastIndex();
        deliver(frameOf(SessionEntry.close(1, 1, 1)));
        assertEquals(lastIndex, group.log(1).lastIndex());
        deliver(frameOf(SessionEntry.open(1, 1, SessionLimits.DEFAULT)));
        assertEquals(lastIndex + 1, group.log(1).lastIndex());
    }

    @Test
    void aRefusalEndsOnlyItsOwnEntry() {
        startAtLevel2();
        submit(2, LONG).orElseThrow();
        group.logs.forEach(log -> log.stalled = true);
        final CompletableFuture<SubmitOutcome<Long>> waiting = group.agent(2).submit(COMMAND, LONG); // ticket 3
        group.runsFor(10);
        group.logs.forEach(log -> log.memoryBytes = 100);
        final byte[] frame = frameOf(SessionEntry.command(1, 3, new CommandId(1, 1), new byte[100]));
        final Loopback.Port leader = group.network.port(1);
        leader.holdsTemplate = ForwardRefusalEncoder.TEMPLATE_ID;
        deliver(frame);
        assertEquals(1, leader.held.size());
        leader.holdsTemplate = 0;
        deliver(frame);
        group.runsFor(10);
        assertFalse(waiting.isDone(), "the refusal names another origin");
    }

    private void deliverWithEachByteChanged(byte[] frame) {
        for (final int value : new int[] {0, 0x7F, 0xFF}) {
            for (int at = 0; at < frame.length; at++) {
                final byte[] changed = frame.clone();
                changed[at] = (byte) value;
                deliver(changed);
            }
            group.runsFor(100);
            group.agents.forEach(agent -> await(agent.takeSnapshot())); // the logs are short
        }
    }

    private void deliver(byte[] frame) {
        group.network.port(2).offer(1, Transport.APPEND, new UnsafeBuffer(frame), 0, frame.length);
        group.cycle();
    }

    /** From node 2 to node 1, each in its second run. */
    private static byte[] frameOf(byte[] entry) {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
        final ForwardEncoder frame = new ForwardEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
        frame.envelope().clusterId(MemoryStorage.CLUSTER).from(2).fromBoot(2L << 32 | 2).to(1).toBoot(2L << 32 | 1);
        frame.ticket(1).entryLength(entry.length).partOffset(0).putPart(entry, 0, entry.length);
        return Arrays.copyOf(buffer.byteArray(), frame.limit());
    }

    @Test
    void theFrameKeepsItsBytes() {
        assertEquals("30000e00bd020400" + "4d00000000000000" + "0200000002000000" + "0100000002000000"
            + "0200010000000000" + "0100000000000000" + "0300000000000000" + "03000000010203",
            HexFormat.of().formatHex(frameOf(COMMAND)));
    }

    @Test
    void aSenderOfAnotherClusterIsNamed() {
        startAtLevel2();
        assertNull(group.parts(1).inbox.otherCluster());
        final byte[] frame = frameOf(COMMAND);
        frame[MessageHeaderEncoder.ENCODED_LENGTH] = 0x11;
        deliver(frame);
        assertTrue(group.parts(1).inbox.otherCluster()
            .startsWith("node 2 of cluster 11 sends to this member of cluster 4d"));
        assertTrue(group.parts(1).inbox.otherCluster().contains("empty it again"));
    }
}
