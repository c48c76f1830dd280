package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

import io.balsa.raft.DiskCounter.Commit;
import io.balsa.raft.DiskCounter.Database;
import io.balsa.raft.internal.NodeReports;
import io.balsa.raft.shared.StateMark;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.OnDisk;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Timed;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** When a state on disk is committed, what its marks let go, and what a node starts from. */
class OnDiskTest {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
    /** Ten commands of 64 bytes. */
    private static final long CHECKPOINT_BYTES = 770;

    private final List<Database> databases = List.of(new Database(), new Database(), new Database());
    private final DiskCounter[] counters = new DiskCounter[3];
    private UnaryOperator<StateMachine<Long>> wrapper = machine -> machine;
    private AgentGroup group;

    private void start(int nodes) {
        group = new AgentGroup(nodes, 1024, 256, 64 << 10, this::machine,
            config -> config.snapshotEveryBytes(CHECKPOINT_BYTES).keepLogBytes(0));
        group.elect(1);
    }

    private StateMachine<Long> machine(int id) {
        counters[id - 1] = new DiskCounter(database(id));
        return wrapper.apply(counter(id));
    }

    private Database database(int id) {
        return databases.get(id - 1);
    }

    private DiskCounter counter(int id) {
        return counters[id - 1];
    }

    private RaftStatus status(int id) {
        return group.agent(id).status();
    }

    private void commits(int commands) {
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), commands, 64);
        group.runsUntil(() -> answers.committed == commands, "they are committed");
        group.runsFor(1);
    }

    private <T> T done(CompletableFuture<T> future) {
        group.runsUntil(future::isDone, "it is answered");
        return future.join();
    }

    /** Ends the process without a last checkpoint. */
    private void kills(int id) {
        group.agent(id).fail("killed");
    }

    private void restarts(int id) {
        group.restarts(id, machine(id));
    }

    private void assertRefusal(String words, UnaryOperator<MemoryStorage> directory) {
        final String said =
            assertThrows(RaftException.class, () -> group.restarts(1, machine(1), directory)).getMessage();
        assertTrue(said.contains(words) && !said.contains("\n"), said);
    }

    /** Node 3 is cut off while the log of the others moves on. */
    private void node3FallsBehind() {
        start(3);
        commits(15);
        group.runsUntil(() -> counter(3).count == 15, "node 3 has a state of its own");
        group.network.cut(1, 3);
        group.network.cut(2, 3);
        group.runsFor(400);
        commits(50);
    }

    @Test
    void theLogGoesByMarksAndNoSnapshotIsWritten() {
        start(3);
        commits(105);
        group.runsFor(200);
        for (int id = 1; id <= 3; id++) {
            assertEquals(100, database(id).forced.count());
            assertEquals(database(id).forced.index() + 1, group.log(id).firstIndex());
            assertEquals(0, status(id).snapshots().taken());
        }
    }

    @Test
    void theLogWaitsForTheForce() {
        start(1);
        database(1).calls.clear();
        group.offLoop(1).hold();
        commits(35);
        assertEquals(30, database(1).committed.count(), "a slow force delays no checkpoint");
        assertEquals(1, group.log(1).firstIndex());
        group.offLoop(1).release();
        group.runsFor(1);
        assertEquals(database(1).committed.index() + 1, group.log(1).firstIndex());
        assertEquals(2, database(1).calls.stream().filter("force"::equals).count(), "the third replaced the second");
    }

    @Test
    void changesAreCommittedAfterFiveSecondsAndAnIdleStateIsLeftAlone() {
        start(1);
        commits(1);
        group.runsFor(4_000);
        assertEquals(0, database(1).committed.count());
        group.runsFor(1_200);
        assertEquals(1, database(1).forced.count());
        database(1).calls.clear();
        group.runsFor(6_000);
        assertEquals(List.of(), database(1).calls);
    }

    @Test
    void aRestartReplaysWhatFollowsTheMarkAndACleanStopLeavesNothing() {
        start(1);
        commits(23);
        kills(1);
        restarts(1);
        group.elect(1);
        assertEquals(List.of(23L, 3), List.of(counter(1).count, counter(1).applied));
        group.agent(1).close();
        database(1).losesPower();
        restarts(1);
        group.elect(1);
        assertEquals(List.of(23L, 0), List.of(counter(1).count, counter(1).applied));
    }

    @Test
    void aMarkFromThePageCacheIsForcedBeforeTheLogReliesOnIt() {
        start(1);
        group.offLoop(1).hold();
        commits(10);
        kills(1);
        restarts(1);
        group.elect(1);
        assertTrue(group.log(1).firstIndex() > 1);
        kills(1);
        database(1).losesPower();
        restarts(1);
        group.elect(1);
        assertEquals(10, counter(1).count);
    }

    @Test
    void aMarkAheadOfTheLogResetsIt() {
        start(3);
        commits(20);
        group.runsUntil(() -> database(2).forced.count() == 20, "node 2 has forced all");
        group.restarts(2, machine(2), MemoryStorage::emptied);
        assertEquals(database(2).forced.index() + 1, group.log(2).firstIndex());
        commits(1);
        group.runsUntil(() -> counter(2).count == 21, "it goes on");
        assertEquals(List.of(1, 0L), List.of(counter(2).applied, status(2).snapshots().installed()));
    }

    @Test
    void sessionsComeBackWithTheMark() {
        wrapper = machine -> ExactlyOnce.of(machine, Codec.LONG);
        group = new AgentGroup(1, 1024, 256, 64 << 10, this::machine);
        group.restarts(1, machine(1), MemoryStorage::foundedToday);
        group.elect(1);
        final CommandId id = new CommandId(done(group.agent(1).openSession(CALL_TIMEOUT)).orElseThrow(), 1, 1);
        assertEquals(1, done(group.agent(1).submit(id, new byte[8], CALL_TIMEOUT)).orElseThrow());
        restarts(1);
        group.elect(1);
        assertEquals(1, done(group.agent(1).submit(id, new byte[8], CALL_TIMEOUT)).orElseThrow());
        assertEquals(List.of(1L, 0), List.of(counter(1).count, counter(1).applied));
        wrapper = machine -> machine;
        assertRefusal("has sessions and this state machine has none", MemoryStorage::reopened);
    }

    @Test
    void aMarkWithMoreRepliesThanTheMemberKeepsShrinksAtTheStart() {
        final Codec<Long> padded = Codec.of(count -> new byte[10_000], bytes -> 0L);
        wrapper = machine -> ExactlyOnce.of(machine, padded);
        group = new AgentGroup(1, 1024, 256, 64 << 10, this::machine);
        group.restarts(1, machine(1), MemoryStorage::foundedToday);
        group.elect(1);
        final long session = done(group.agent(1).openSession(CALL_TIMEOUT)).orElseThrow();
        for (int sequence = 1; sequence <= 10; sequence++) {
            done(group.agent(1).submit(new CommandId(session, sequence, 1), new byte[8], CALL_TIMEOUT)).orElseThrow();
        }
        wrapper = machine -> ExactlyOnce.of(machine, padded, SessionLimits.DEFAULT.withReplyBytes(25_000));
        restarts(1);
        assertEquals(2, database(1).forced.mark().orElseThrow().length / 10_000);
        assertEquals(new RaftMetrics.Replies(20_000, 25_000, 8),
            NodeReports.metrics(group.parts(1), status(1)).replies());
        group.elect(1);
        assertEquals(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.REPLY_GONE),
            done(group.agent(1).submit(new CommandId(session, 1), new byte[8], CALL_TIMEOUT)));
        assertEquals(List.of(10L, 0), List.of(counter(1).count, counter(1).applied));
    }

    @Test
    void noCheckpointFollowsACommandThatThrew() {
        start(1);
        commits(12);
        AgentGroup.offer(group.agent(1), 1, 1);
        assertThrows(RaftException.class, () -> group.runsFor(10));
        group.agent(1).close();
        assertEquals(10, database(1).committed.count());
    }

    @Test
    void aFailedForceStopsTheNodeAndNoOtherFollows() {
        start(1);
        database(1).calls.clear();
        database(1).failsForces = true;
        AgentGroup.offer(group.agent(1), 12, 64);
        final String said = assertThrows(RaftException.class, () -> group.runsFor(10)).getMessage();
        assertTrue(said.contains("could not be forced") && said.contains("the disk is gone"), said);
        database(1).failsForces = false;
        group.agent(1).close();
        assertEquals(List.of("checkpoint", "force"), database(1).calls);
        assertEquals(1, group.log(1).firstIndex());
    }

    @Test
    void aGapBetweenStateAndLogIsRefused() {
        start(1);
        commits(10);
        final Commit older = database(1).forced;
        commits(10);
        kills(1);
        database(1).committed = older;
        assertRefusal("but the state on disk covers entries up to " + older.index(), MemoryStorage::reopened);
        database(1).wipe();
        assertRefusal("but the state on disk covers entries up to 0", MemoryStorage::reopened);
    }

    @Test
    void aStateWithoutAMarkIsClearedAndBuiltFromTheLog() {
        start(1);
        commits(3);
        kills(1);
        database(1).committed = new Commit(Optional.empty(), 77);
        group.restarts(1, machine(1), storage -> {
            storage.keepFounding(Storage.Founding.UNKNOWN); // as in a group that an earlier release has founded
            return storage.reopened();
        });
        assertEquals(77, database(1).committed.count(), "nothing is committed yet that could refill it");
        group.elect(1);
        assertEquals(3, counter(1).count);
    }

    @Test
    void aMarkThatDoesNotFitIsRefusedAndItsStateStays() {
        start(3);
        commits(10);
        group.runsUntil(() -> database(2).forced.count() == 10, "node 2 has a mark");
        kills(1);
        final Commit own = database(1).committed;
        final StateMark mark = StateMark.decode(own.mark().orElseThrow());
        database(1).calls.clear();

        database(1).committed = database(2).committed;
        assertRefusal("belongs to cluster 4d node 2, not to cluster 4d node 1", MemoryStorage::reopened);
        database(1).committed = new Commit(own.mark(), 11);
        assertRefusal("is not the one after entry " + mark.index() + " (its digest is c, not b)",
            MemoryStorage::reopened);
        database(1).committed = new Commit(Optional.of(new StateMark(mark.clusterId(), 1, mark.storeId(), mark.index(),
            99, mark.stateHash(), 0, 0, mark.members(), mark.sessions()).encode()), 10);
        assertRefusal("the directory is an older copy", MemoryStorage::reopened);
        database(1).committed = own;
        assertRefusal("beside another directory of node 1", old -> old.wipedAs(Storage.Standing.VOTER));
        assertEquals(List.of(), database(1).calls);
    }

    @Test
    void aStateThatHasLostTheHashOfItsMarkIsRefused() {
        start(1);
        commits(10);
        kills(1);
        assertEquals(List.of(), LoggedLines.of(StateMachine.class, () -> restarts(1)));
        kills(1);
        database(1).committed = new Commit(database(1).committed.mark(), -1); // whose hash is 0
        final String said = assertThrows(LogCorruptException.class, () -> restarts(1)).getMessage();
        assertTrue(said.contains("its digest is 0"), said);
    }

    @Test
    void aTimeThatWasNotCommittedWithTheDataIsRefused() {
        start(1);
        commits(10);
        kills(1);
        final String said =
            assertThrows(LogCorruptException.class, () -> group.restarts(1, new WrongTime(database(1)))).getMessage();
        assertTrue(said.contains("its time is 5, not 0"), said);
    }

    @Test
    void aDateThatWasNotCommittedWithTheDataIsRefused() {
        start(1);
        commits(10);
        kills(1);
        final WrongTime wrongDate = new WrongTime(database(1)) {
            @Override
            public long now() {
                return 0;
            }

            @Override
            public long date() {
                return 6;
            }
        };
        final String said = assertThrows(LogCorruptException.class, () -> group.restarts(1, wrongDate)).getMessage();
        assertTrue(said.contains("its date is 6, not 0"), said);
    }

    private static class WrongTime extends DiskCounter implements Timed {
        WrongTime(Database database) {
            super(database);
        }

        @Override
        public void onTime(long index, long millis) {
            throw new AssertionError("it must not start");
        }

        @Override
        public long now() {
            return 5;
        }
    }

    @Test
    void aMachineWithoutAViewIsRefused() {
        final DiskCounter blind = new DiskCounter(database(1)) {
            @Override
            public Optional<View> freeze() {
                return Optional.empty();
            }
        };
        final String said =
            assertThrows(RaftException.class, () -> new AgentGroup(1, 16, 64, 64 << 10, blind)).getMessage();
        assertTrue(said.contains("implement freeze and restore"), said);
    }

    @Test
    void aSnapshotIsWrittenOnlyForAPeerThatAnswersAndIsDeletedAfterwards() {
        node3FallsBehind();
        group.runsFor(1_000);
        assertEquals(0, status(1).snapshots().taken());
        database(3).calls.clear();
        group.network.heal();
        group.runsUntil(() -> database(3).forced.count() == 65, "node 3 has caught up");
        assertEquals(List.of("clear", "restore", "checkpoint", "force"), database(3).calls);
        group.runsUntil(() -> group.snapshots(1).newest().isEmpty() && group.snapshots(3).newest().isEmpty(),
            "both files are deleted");
        assertEquals(List.of(1L, 0L), List.of(status(1).snapshots().taken(), status(2).snapshots().taken()));
    }

    @Test
    void theLogIsHeldFromTheFreezeOn() {
        node3FallsBehind();
        group.offLoop(1).hold();
        group.network.heal();
        group.runsUntil(() -> status(1).snapshots().writing(), "it is frozen");
        final long frozenIndex = status(1).appliedIndex();
        group.offLoop(1).runNext(); // the force of the checkpoint before
        final Runnable write = group.offLoop(1).takeNext();
        group.offLoop(1).release();
        commits(40);
        assertTrue(database(1).forced.index() > frozenIndex);
        assertEquals(frozenIndex + 1, group.log(1).firstIndex());
        write.run();
        group.runsUntil(() -> counter(3).count == 105, "node 3 has caught up");
        assertEquals(1, status(1).snapshots().taken());
    }

    @Test
    void theLogMovesUpBehindAFollowerThatIsStillCatchingUp() {
        group = new AgentGroup(3, 8192, 256, 64 << 10, id -> new DiskCounter(database(id)) {
            @Override
            public Optional<View> freeze() { // a long file earns the follower a long hold
                return super.freeze().map(view -> out -> {
                    view.writeTo(out);
                    out.write(new byte[300_000]);
                });
            }

            @Override
            public void restore(InputStream state) throws IOException {
                super.restore(state);
                state.readAllBytes();
            }
        }, config -> config.snapshotEveryBytes(CHECKPOINT_BYTES).keepLogBytes(0));
        group.elect(1);
        group.network.cut(1, 3);
        group.network.cut(2, 3);
        group.runsFor(400);
        commits(50);
        group.offLoop(3).hold();
        group.network.heal();
        group.runsUntil(() -> status(1).snapshots().taken() == 1, "the file is written");
        final long fileIndex = status(1).snapshots().index();
        group.runsFor(2_000);
        for (int i = 0; i < 10; i++) {
            commits(500);
        }
        assertEquals(fileIndex + 1, group.log(1).firstIndex());
        group.offLoop(3).release();
        group.runsUntil(() -> group.log(3).lastIndex() > fileIndex + 1_000, "node 3 takes entries");
        AgentGroup.offer(group.agent(1), 10, 64);
        group.runsUntil(() -> group.log(1).firstIndex() > fileIndex + 1, "the log moves up");
        assertTrue(group.log(3).lastIndex() < fileIndex + 4_000, "node 3 is at " + group.log(3).lastIndex());
        group.runsUntil(() -> database(3).forced.count() >= 5_050, "node 3 has caught up");
        assertEquals(1, status(1).snapshots().taken());
    }

    @Test
    void thePauseDoublesWithEachLongWriteThatFails() {
        node3FallsBehind();
        group.snapshots(1).setBroken(true);
        group.offLoop(1).hold();
        group.network.heal();
        final long[] pausesMs = new long[4];
        for (int attempt = 0; attempt < pausesMs.length; attempt++) {
            final long failedMs = group.elapsedMs();
            group.runsUntil(() -> status(1).snapshots().writing(), "it is frozen");
            pausesMs[attempt] = group.elapsedMs() - failedMs;
            group.runsFor(200);
            group.offLoop(1).release();
            group.runsUntil(() -> !status(1).snapshots().writing(), "the write fails");
            group.offLoop(1).hold();
        }
        assertTrue(pausesMs[3] - pausesMs[1] > 1_000, Arrays.toString(pausesMs));
    }

    @Test
    void aFailedWriteIsRepeatedAfterAPause() {
        node3FallsBehind();
        group.snapshots(1).setBroken(true);
        group.network.heal();
        group.runsUntil(() -> status(1).snapshots().failure().isPresent(), "the write fails");
        group.snapshots(1).setBroken(false);
        group.runsFor(500);
        assertEquals(0, status(1).snapshots().taken());
        group.runsUntil(() -> counter(3).count == 65, "node 3 has caught up");
    }

    @Test
    void anInstalledFileStaysUntilAForcedMarkCoversIt() {
        node3FallsBehind();
        group.restarts(3, new DiskCounter(database(3)) {
            @Override
            public void restore(InputStream state) throws IOException {
                super.restore(state);
                group.offLoop(3).hold();
            }
        });
        group.network.heal();
        group.runsUntil(() -> database(3).committed.count() == 65, "node 3 has restored");
        group.offLoop(3).takeNext(); // its force never ends
        group.offLoop(3).release();
        group.runsFor(1_000);
        kills(3);
        database(3).losesPower();
        restarts(3);
        group.runsUntil(() -> counter(3).count == 65, "it restores its own file");
        assertEquals(0, status(3).snapshots().installed());
    }

    @Test
    void anInstallWaitsForTheForce() {
        start(3);
        group.offLoop(3).hold();
        commits(10);
        group.runsUntil(() -> group.offLoop(3).waiting() == 1, "node 3 forces");
        final Runnable force = group.offLoop(3).takeNext();
        group.offLoop(3).release();
        group.network.cut(1, 3);
        commits(50);
        group.network.heal();
        group.runsUntil(() -> status(3).snapshots().installed() == 1, "the file is there");
        group.runsFor(100);
        assertFalse(database(3).calls.contains("restore"));
        force.run();
        group.runsUntil(() -> database(3).forced.count() == 60, "node 3 has caught up");
    }

    @Test
    void aRequestedFileOutlastsTheMarksThatPassIt() {
        start(1);
        commits(3);
        final long index = done(group.agent(1).takeSnapshot());
        commits(30);
        group.runsFor(2_000);
        assertTrue(group.log(1).firstIndex() > index + 1);
        assertEquals(index, group.snapshots(1).newest().orElseThrow().index());
    }

    @Test
    void aMemberConvertsFromSnapshots() {
        group = new AgentGroup(1, 1024, 256, 64 << 10, new DiskCounter(database(2)) {
            @Override
            public Optional<OnDisk> onDisk() {
                return Optional.empty();
            }

            @Override
            public Optional<View> freeze() {
                database.committed = new Commit(Optional.empty(), count);
                return super.freeze();
            }
        });
        group.elect(1);
        commits(7);
        done(group.agent(1).takeSnapshot());
        commits(2);
        restarts(1);
        group.elect(1);
        assertEquals(List.of(9L, 2), List.of(counter(1).count, counter(1).applied));
        group.runsUntil(() -> group.snapshots(1).newest().isEmpty(), "the file is deleted");
    }

    @Test
    void aMarkKeepsItsFormatAndNoticesEveryFlippedBit() {
        final Membership members = Membership.of(2, List.of(new Membership.Member(2, true, false, false, 3, "h:1", 0)));
        final StateMark mark = new StateMark(1, 2, 3, 4, 5, 6, 7, 11,
            Optional.of(new Membership.Entry(8, members)), new UnsafeBuffer(new byte[] {9, 10}));
        assertEquals("00000001000000000000000100000002000000000000000300000000000000040000000000000005"
            + "00000000000000060000000000000007000000000000000b"
            + "0000000000000008000000140102010002000103000000000000000300683a31090a73712c5a",
            HexFormat.of().formatHex(mark.encode()));
        assertEquals(mark, StateMark.decode(mark.encode()));
        for (int bit = 0; bit < 8 * mark.encode().length; bit++) {
            final byte[] damaged = mark.encode();
            damaged[bit / 8] ^= (byte) (1 << bit % 8);
            assertThrows(LogCorruptException.class, () -> StateMark.decode(damaged));
        }
        assertThrows(LogCorruptException.class, () -> StateMark.decode(new byte[0]));
    }
}
