package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.balsa.harness.Poll;
import io.balsa.mmap.LogDump;
import io.balsa.mmap.SnapshotList;
import io.balsa.node.BalsaNode;
import io.balsa.node.LocalGroup;
import io.balsa.node.Rescue;
import io.balsa.raft.CommandId;
import io.balsa.raft.CommandStream;
import io.balsa.raft.EntryId;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.Feed;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.typed.Sum.Add;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The program names entries whose commands no member can apply, and the group goes on without them. */
@Tag("system")
class PassOverTest {
    private static final RecordCodec<Add> CODEC = RecordCodec.of(Add.class);
    private static final byte[] UNREADABLE = {1, 2, 3};
    private static final SubmitOutcome<Long> GONE = new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.REPLY_GONE);

    @TempDir
    private Path dir;
    private final AtomicReference<Sum.Commit> database = new AtomicReference<>(Sum.Commit.EMPTY);

    private static final class Total implements TypedMachine<Add, Long, Long> {
        private long sum;

        @Override
        public Long apply(Add add) {
            sum = Math.addExact(sum, add.amount());
            return sum;
        }

        @Override
        public Long snapshot() {
            return sum;
        }

        @Override
        public void restore(Long state) {
            sum = state;
        }

        @Override
        public long stateHash() {
            return sum + 1;
        }
    }

    private BalsaNode member() {
        return BalsaNode.development(dir.resolve("member"));
    }

    /** Starts a typed machine without its guard. */
    private RaftNode<Long> unguarded(TypedMachine<Add, Long, ?> machine) {
        return member().start(ExactlyOnce.of(TypedNode.stateMachine(machine), RecordCodec.of(Long.class)));
    }

    private static long indexOf(SubmitOutcome<Long> outcome) {
        return ((SubmitOutcome.Applied<Long>) outcome).index();
    }

    private static List<Long> amountsAfter(TypedNode<Add, Long> node, long index) {
        final List<Long> amounts = new ArrayList<>();
        final Feed.Batch<Add> batch = (Feed.Batch<Add>) node.feed(Feed.Position.after(index), 1 << 20, PATIENCE);
        batch.entries().forEach(entry -> amounts.add(((Feed.Command<Add>) entry).command().amount()));
        return amounts;
    }

    @Test
    void aSubmittedCommandUsesUpItsSequenceAlsoInARescue() {
        final long session;
        final long feedFrom;
        final long index;
        try (RaftNode<Long> node = unguarded(new Total())) {
            feedFrom = node.enableFeed(PATIENCE).orElseThrow();
            session = node.openSession(PATIENCE).orElseThrow();
            index = indexOf(node.submit(new CommandId(session, 1), CODEC.encode(new Add(5)), PATIENCE)) + 1;
            node.submit(new CommandId(session, 2), UNREADABLE, PATIENCE);
            final String why = node.ended().join().orElseThrow();
            assertTrue(why.contains("BalsaNode.passOver(" + index + ", 1)"), why);
        }
        final Rescue rescue = Rescue.of(dir.resolve("member")).oldMembersAreStopped(true).passOver(index, 2);
        assertTrue(assertThrows(RaftException.class, () -> TypedNode.rescue(rescue, dir.resolve("none"), new Total()))
            .getMessage().contains("passOver(" + index + ", 1)"), "the name has another term");
        final Total rescued = new Total();
        assertEquals(index, TypedNode.rescue(rescue().passOver(index, 1), dir.resolve("saved"), rescued).index());
        assertEquals(5, rescued.sum);

        final long term = 1;
        final BalsaNode member = member();
        member.passOver(index, term);
        for (long earlier = 1; earlier < index - 1; earlier++) {
            member.passOver(earlier, term); // these hold no command
        }
        try (TypedNode<Add, Long> node = TypedNode.start(member, new Total())) {
            assertEquals(GONE, node.submit(new CommandId(session, 2), new Add(100), PATIENCE));
            assertEquals(7, node.submit(new CommandId(session, 3), new Add(2), PATIENCE).orElseThrow());
            assertEquals(List.of(5L, 2L), amountsAfter(node, feedFrom));
            node.raft().takeSnapshot().join();
        }
        try (TypedNode<Add, Long> node = TypedNode.start(member(), new Total())) {
            assertEquals(8, node.submit(new Add(1), PATIENCE).orElseThrow());
            assertEquals(List.of(5L, 2L, 1L), amountsAfter(node, feedFrom));
        }
    }

    @Test
    void aCommandWithinARunIsDumpedRescuedAndPassedOverLikeAnyOther() {
        final long session;
        final long index;
        try (RaftNode<Long> node = unguarded(new Total())) {
            node.enableFeed(PATIENCE).orElseThrow();
            session = node.openSession(PATIENCE).orElseThrow();
            node.submit(new CommandId(session, 1, 1), CODEC.encode(new Add(5)), PATIENCE).orElseThrow();
            node.takeSnapshot().join();
            index = indexOf(node.submit(new CommandId(session, 2, 1), CODEC.encode(new Add(2)), PATIENCE)) + 1;
            node.submit(new CommandId(session, 3, 1), UNREADABLE, PATIENCE);
            assertTrue(node.ended().join().orElseThrow().contains("passOver(" + index + ", 1)"));
        }
        final List<String> lines = new ArrayList<>();
        assertTrue(LogDump.dumpEntry(dir.resolve("member"), index, lines::add));
        assertTrue(lines.getLast().endsWith("4 bytes, command 3 of " + session + ": h'010203'"), lines::toString);

        final Total rescued = new Total();
        TypedNode.rescue(Rescue.of(dir.resolve("member")).oldMembersAreStopped(true).passOver(index, 1),
            dir.resolve("saved"), rescued);
        assertEquals(7, rescued.sum);
        try (TypedNode<Add, Long> node = TypedNode.start(member().passOver(index, 1), new Total())) {
            assertEquals(7, node.submit(new CommandId(session, 2, 1), new Add(2), PATIENCE).orElseThrow());
            assertEquals(GONE, node.submit(new CommandId(session, 3, 1), new Add(100), PATIENCE));
            assertEquals(8, node.submit(new CommandId(session, 4, 1), new Add(1), PATIENCE).orElseThrow());
            assertEquals(List.of(2L, 1L), amountsAfter(node, index - 2));
        }
    }

    @Test
    void aProposedCommandStaysOutOfAStateOnDiskAndOfTheFeed() {
        final long index;
        try (RaftNode<Long> node = unguarded(new Sum(database))) {
            node.enableFeed(PATIENCE).orElseThrow();
            index = indexOf(node.submit(CODEC.encode(new Add(5)), PATIENCE)) + 1;
            node.propose(UNREADABLE, PATIENCE);
            assertTrue(node.ended().join().orElseThrow().contains("passOver(" + index + ", 1)"));
        }
        try (TypedNode<Add, Long> node = TypedNode.start(member().passOver(index, 1), new Sum(database))) {
            assertEquals(7, node.submit(new Add(2), PATIENCE).orElseThrow());
        }
        final Sum marked = new Sum(database);
        try (TypedNode<Add, Long> node = TypedNode.start(member().passOver(index, 1), marked)) {
            assertEquals(0, node.read(() -> marked.applied, PATIENCE));
            assertEquals(List.of(5L, 2L), amountsAfter(node, index - 2));
        }
    }

    @Test
    void aRescueRefusesAnEntryThatTheSnapshotCoversAndSkipsItWithoutThatSnapshot() throws IOException {
        final long covered;
        final long later;
        try (RaftNode<Long> node = unguarded(new Total())) {
            node.submit(CODEC.encode(new Add(1)), PATIENCE).orElseThrow();
            covered = indexOf(node.submit(CODEC.encode(new Add(20)), PATIENCE));
            assertEquals(covered, node.takeSnapshot().join());
            later = indexOf(node.submit(CODEC.encode(new Add(300)), PATIENCE));
        }
        final Path survivor = dir.resolve("member");
        final Rescue rescue = Rescue.of(survivor).oldMembersAreStopped(true).passOver(covered, 1).passOver(later, 1);
        assertEquals("nothing was rescued, since passOver has no effect on the entries [" + covered + "]: the snapshot"
            + " of " + survivor + " covers all up to " + covered + "; if that member passed them over, drop the option;"
            + " if it applied their commands, give an older snapshot or backup as base",
            refusalOf(rescue, new Total()));

        Files.delete(SnapshotList.list(survivor).getLast().file());
        final Total fromLog = new Total();
        TypedNode.rescue(rescue, dir.resolve("saved"), fromLog);
        assertEquals(1, fromLog.sum);
    }

    @Test
    void aRescueRefusesAnEntryThatTheStateOnDiskCoversAndSkipsItWithAnEmptyDatabase() {
        final long index;
        try (RaftNode<Long> node = unguarded(new Sum(database))) {
            node.submit(CODEC.encode(new Add(20)), PATIENCE).orElseThrow();
            index = indexOf(node.submit(CODEC.encode(new Add(5)), PATIENCE));
        }
        final Rescue rescue = Rescue.of(dir.resolve("member")).oldMembersAreStopped(true).passOver(index, 1);
        final String why = refusalOf(rescue, new Sum(database));
        assertTrue(why.contains("[" + index + "]: the state on disk of "), why);
        assertTrue(why.contains("rescue with an empty database"), why);
        assertEquals(25, database.get().sum());

        database.set(Sum.Commit.EMPTY);
        TypedNode.rescue(rescue, dir.resolve("saved"), new Sum(database));
        assertEquals(20, database.get().sum());
    }

    @Test
    void aRescueWithAnEmptyDatabaseIsRefusedAfterACompaction() {
        final BalsaNode member = member().raft(raft -> raft.keepLogBytes(0).snapshotEveryBytes(200));
        try (TypedNode<Add, Long> node = TypedNode.start(member, new Sum(database))) {
            Poll.await("a compaction", () -> {
                node.submit(new Add(1), PATIENCE).orElseThrow();
                return node.raft().status().snapshots().firstIndex() > 5; // beyond the first snapshot
            });
        }
        database.set(Sum.Commit.EMPTY);
        final Rescue rescue = Rescue.of(dir.resolve("member")).oldMembersAreStopped(true);
        final String why = assertThrows(RaftException.class,
            () -> TypedNode.rescue(rescue, dir.resolve("none"), new Sum(database))).getMessage();
        assertTrue(why.contains("the log begins with entry"), why);
    }

    private Rescue rescue() {
        return Rescue.of(dir.resolve("member")).oldMembersAreStopped(true);
    }

    /** Returns why a rescue is refused, which must leave no file. */
    private String refusalOf(Rescue rescue, TypedMachine<Add, Long, ?> machine) {
        final Path file = dir.resolve("refused");
        final String why =
            assertThrows(RaftException.class, () -> TypedNode.rescue(rescue, file, machine)).getMessage();
        assertEquals(List.of("member"), List.of(dir.toFile().list()));
        return why;
    }

    @Test
    void aRescueRefusesANameThatWithholdsNoCommand() {
        final long opening;
        final long index;
        try (RaftNode<Long> node = unguarded(new Total())) {
            final SubmitOutcome<Long> opened = node.openSession(PATIENCE);
            opening = indexOf(opened);
            final CommandId id = new CommandId(opened.orElseThrow(), 1);
            index = indexOf(node.submit(id, CODEC.encode(new Add(5)), PATIENCE));
            assertEquals(index, indexOf(node.submit(id, CODEC.encode(new Add(5)), PATIENCE)));
            node.submit(new CommandId(id.session(), 2), CODEC.encode(new Add(0)), PATIENCE).orElseThrow();
            assertEquals(GONE, node.submit(id, CODEC.encode(new Add(5)), PATIENCE));
            node.closeSession(id.session(), PATIENCE).orElseThrow();
            assertEquals(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.SESSION_EXPIRED),
                node.submit(id, CODEC.encode(new Add(5)), PATIENCE));
            assertEquals(index + 6, indexOf(node.openSession(PATIENCE)), "each copy has an entry");
        }
        final long repetition = index + 1;
        final long lateCopy = index + 3;
        final long expiredCopy = index + 5;
        for (final EntryId name : List.of(new EntryId(index, 2), new EntryId(opening, 1), new EntryId(repetition, 1),
            new EntryId(lateCopy, 1), new EntryId(expiredCopy, 1), new EntryId(index + 100, 1))) {
            final String why = refusalOf(rescue().passOver(name.index(), name.term()), new Total());
            assertTrue(why.startsWith("nothing was rescued, since passOver(" + name.index() + ", " + name.term()
                + ") has no effect"), why);
        }
        final Total rescued = new Total();
        TypedNode.rescue(rescue().passOver(index, 1), dir.resolve("saved"), rescued);
        assertEquals(0, rescued.sum, "nor is the repetition applied");
    }

    @Test
    @Tag("slow")
    void membersWithTheNameAgreeAndOneWithoutItStops() {
        final AtomicReference<UnaryOperator<BalsaNode>> option = new AtomicReference<>(UnaryOperator.identity());
        try (LocalGroup<TypedNode<Add, Long>> group = LocalGroup.start(3, dir,
            member -> TypedNode.start(option.get().apply(member.raft(raft -> raft.stateHashEvery(1))), new Total()))) {
            group.member(0).submit(new Add(5), PATIENCE).orElseThrow();
            final CompletableFuture<SubmitOutcome<Long>> unused =
                group.leader().submitAsync(new Add(Long.MAX_VALUE), PATIENCE);
            final String[] words = Poll.awaitValue("a member stops", () -> IntStream.range(0, 3).boxed()
                .flatMap(id -> group.member(id).raft().status().failure().stream()).findFirst())
                .replaceFirst(".*passOver\\((.*?)\\).*", "$1").split(", ", -1);
            for (int id = 0; id < 3; id++) {
                group.stop(id);
            }
            group.restart(2);
            option.set(member -> member.passOver(Long.parseLong(words[0]), Long.parseLong(words[1])));
            group.restart(0);
            group.restart(1);
            assertTrue(group.member(2).raft().ended().join().orElseThrow().contains("at entry " + words[0] + " "));
            assertEquals(6, group.member(0).submit(new Add(1), PATIENCE).orElseThrow());
            group.stop(2);
            group.restart(2);
            for (int i = 1; i <= 30; i++) {
                assertEquals(6 + i, group.member(i % 3).submit(new Add(1), PATIENCE).orElseThrow());
            }
        }
    }

    @Test
    void callersThatWaitGetNoReplyAndGoOn() {
        final long first = 40;
        final StateMachine<Long> echo = (index, term, command, offset, length) -> index;
        try (RaftNode<Long> node =
            member().passOver(first, 1).passOver(first + 2, 1).start(ExactlyOnce.of(echo, Codec.LONG));
             CommandStream<byte[], Long> stream = node.stream()) {
            long last = 0;
            while (last < first - 1) {
                last = stream.submitAsync(UNREADABLE, PATIENCE).join().orElseThrow();
            }
            assertEquals(GONE, stream.submitAsync(UNREADABLE, PATIENCE).join());
            assertEquals(first + 1, stream.submitAsync(UNREADABLE, PATIENCE).join().orElseThrow());
            assertInstanceOf(Outcome.Indeterminate.class, node.proposeAsync(UNREADABLE).join());
            assertEquals(new Outcome.Committed<>(first + 3, first + 3), node.propose(UNREADABLE, PATIENCE));
        }
    }

    @Test
    void aRowOfEntriesIsPassedOverAndCommitsAreStillTimed() {
        final long first = 40;
        final long last = 59;
        final BalsaNode member = member().passOver(last + 1, 2);
        for (long index = last; index >= first; index--) {
            member.passOver(index, 1);
        }
        final StateMachine<Long> echo = (index, term, command, offset, length) -> index;
        try (RaftNode<Long> node = member.start(echo)) {
            long index = 0;
            while (index < first - 1) {
                index = assertInstanceOf(Outcome.Committed.class, node.propose(UNREADABLE, PATIENCE)).index();
            }
            for (; index < last; index++) {
                assertInstanceOf(Outcome.Indeterminate.class, node.propose(UNREADABLE, PATIENCE));
            }
            final long timed = timedCommits(node);
            for (; index < last + 10; index++) {
                assertEquals(new Outcome.Committed<>(index + 1, index + 1), node.propose(UNREADABLE, PATIENCE));
            }
            assertTrue(timedCommits(node) > timed, "no commit was timed after the entries that were passed over");
        }
    }

    private static long timedCommits(RaftNode<?> node) {
        return node.metrics().stages().get("total").count();
    }
}
