package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandId;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Outcome;
import io.balsa.raft.SessionLimits;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import io.balsa.typed.LiveSnapshotTest.Bag;
import io.balsa.typed.LiveSnapshotTest.Grid;
import io.balsa.typed.LiveSnapshotTest.Kept;
import io.balsa.typed.LiveSnapshotTest.Many;
import io.balsa.typed.LiveSnapshotTest.Maybe;
import io.balsa.typed.LiveSnapshotTest.Named;
import io.balsa.typed.LiveSnapshotTest.Numbers;
import io.balsa.typed.LiveSnapshotTest.Part;
import io.balsa.typed.LiveSnapshotTest.Prefixed;
import io.balsa.typed.LiveSnapshotTest.Shifted;
import io.balsa.typed.LiveSnapshotTest.Sums;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/** Checks that a local caller's reply shares nothing mutable with the state, nor with the reply for a retry. */
class OwnRepliesTest {
    private static final Codec<Long> COMMANDS = RecordCodec.of(Long.class).exact();

    private final List<Long> items = new ArrayList<>();

    record Value(List<Long> list, Deque<Long> queue, Set<Long> set, Map<String, byte[]> blobs) {}

    /** Answers with whatever its function gives, and has no state of its own. */
    abstract static class Answering<R> implements TypedMachine<Long, R, Long> {
        private final LongFunction<R> replies;

        Answering(LongFunction<R> replies) {
            this.replies = replies;
        }

        @Override
        public R apply(Long command) {
            return replies.apply(command);
        }

        @Override
        public Long snapshot() {
            return 0L;
        }

        @Override
        public void restore(Long state) {
        }

        R replyToOne() {
            final byte[] command = COMMANDS.encode(1L);
            return TypedNode.stateMachine(this).apply(1, 1, new UnsafeBuffer(command), 0, command.length);
        }
    }

    private static Part handedOut(Part reply) {
        return new Answering<Part>(command -> reply) {
        }.replyToOne();
    }

    private Part add(long item) {
        items.add(item);
        return new Numbers(items);
    }

    @Test
    void aReplyKeepsWhatItsCommandLeft() {
        final Part reply = handedOut(add(1));
        add(2);
        assertEquals(new Numbers(List.of(1L)), reply);
    }

    @Test
    void eachWayToShareAListIsCopied() {
        final List<Long> own = new AbstractList<>() {
            @Override
            public Long get(int index) {
                return items.get(index);
            }

            @Override
            public int size() {
                return items.size();
            }
        };
        for (final int size : new int[] {1, 300}) {
            LongStream.range(0, size).forEach(items::add);
            final Part shared = new Numbers(items);
            final List<Part> replies = List.of(new Numbers(own), new Numbers(Collections.unmodifiableList(own)),
                new Numbers(Collections.unmodifiableList(items)), new Maybe(Optional.of(shared)),
                new Many(List.of(shared)), new Many(TreePVector.singleton(shared)),
                new Named(TreePMap.singleton("a", shared)));
            final String before = replies.toString();
            final List<Part> copies = replies.stream().map(OwnRepliesTest::handedOut).toList();
            items.clear();
            assertEquals(before, copies.toString());
        }
    }

    @Test
    void aDeclaredPersistentCollectionGetsCopiesOfItsElements() {
        final TreePMap<String, List<Long>> carts = TreePMap.singleton("ada", items);
        final TreePMap<String, List<Long>> reply =
            new Answering<TreePMap<String, List<Long>>>(command -> carts) {
            }.replyToOne();
        add(1);
        assertEquals(Map.of("ada", List.of()), reply);
    }

    @Test
    void aCallerChangesOnlyItsOwnArrays() {
        final Grid state = new Grid(new long[][] {{1}}, new byte[] {2});
        final Grid reply = (Grid) handedOut(state);
        reply.rows()[0][0] = 9;
        reply.bytes()[0] = 9;
        assertEquals("[[1], [2]]", Arrays.deepToString(new Object[] {state.rows()[0], state.bytes()}));
    }

    @Test
    void aSortedCopyKeepsItsComparator() {
        final TreeMap<String, Long> sums = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        sums.put("ada", 5L);
        final Sums reply = (Sums) handedOut(new Sums(sums));
        sums.clear();
        assertEquals(5, reply.all().get("ADA"));
    }

    @Test
    void aStateMapAndItsViewsAreHandedOutAsTheyWere() {
        final StateMap<String, Long> sums = StateMap.of(String.class, Long.class);
        for (final int size : new int[] {3, 300}) {
            LongStream.range(0, size).forEach(number -> sums.put("n" + number, number));
            final List<Part> replies = List.of(new Sums(sums), new Sums(sums.headMap("n2", true).descendingMap()),
                new Bag(sums.values()), new Sums(Collections.unmodifiableMap(sums)),
                new Bag(Collections.unmodifiableMap(sums).values()));
            final String before = replies.toString();
            final List<Part> copies = replies.stream().map(OwnRepliesTest::handedOut).toList();
            sums.replaceAll((name, sum) -> -sum);
            assertEquals(before, copies.toString());
        }
        final Sums frozen = (Sums) handedOut(new Sums(sums));
        assertThrows(UnsupportedOperationException.class, () -> frozen.all().put("n1", 1L));
    }

    @Test
    void anImmutableReplyIsHandedOutItself() {
        final StateMap<String, Long> sums = StateMap.of(String.class, Long.class);
        sums.put("ada", 5L);
        for (final Part reply : List.of(new Numbers(List.of(1L)), new Sums(sums.freeze()),
            new Sums(sums.freeze().tailMap("a")), new Kept(sums.freeze(), TreePMap.from(sums)),
            new Many(TreePVector.singleton(new Sums(Map.of()))), new Prefixed("1", List.of(1L)))) {
            assertSame(reply, handedOut(reply));
        }
    }

    @Test
    void aValueOfAStateMapIsCopiedOnlyForItsArrays() {
        final StateMap<Long, Value> values = StateMap.of(Long.class, Value.class);
        values.put(1L, new Value(List.of(1L), new LinkedList<>(List.of(2L)), Set.of(3L), Map.of("a", new byte[0])));
        values.put(2L, new Value(List.of(1L), null, null, Map.of("a", new byte[] {4})));
        final Value plain = values.get(1L);
        assertSame(plain, new Answering<Value>(command -> plain) {
        }.replyToOne());
        final Value kept = values.get(2L);
        final Value reply = new Answering<Value>(command -> kept) {
        }.replyToOne();
        reply.blobs().get("a")[0] = 9;
        assertArrayEquals(new byte[] {4}, kept.blobs().get("a"));
        assertSame(kept.list(), reply.list());
    }

    /** Returns a value that names {@code leaf} 2^60 times. */
    private static Part doubled(Part leaf) {
        Part part = leaf;
        for (int level = 0; level < 60; level++) {
            part = new Many(List.of(part, part));
        }
        return part;
    }

    @Test
    @Tag("system")
    void onlyTheMutablePartsOfAReplyHaveABound(@TempDir Path dir) {
        final Part mebibyte = new Grid(null, new byte[1 << 20]);
        final TreeMap<String, Part> named = new TreeMap<>();
        LongStream.range(0, 72).forEach(number -> named.put("n" + number, mebibyte));
        final Part fixed = new Numbers(List.of(1L));
        final List<Part> withheld = List.of(new Named(named), new Many(Collections.nCopies(100_000, mebibyte)),
            doubled(add(1)));
        final List<Part> immutable = List.of(doubled(fixed), new Many(Collections.nCopies(Integer.MAX_VALUE, fixed)),
            new Many(List.copyOf(Collections.nCopies(2_000_000, fixed))),
            new Bag(Collections.unmodifiableCollection(List.copyOf(Collections.nCopies(2_000_000, 1L << 40)))));
        final List<Part> copied = List.of(new Many(Collections.nCopies(7, mebibyte)),
            new Numbers(new ArrayList<>(Collections.nCopies(2_000_000, 1L))));
        final List<Part> replies = Stream.of(withheld, immutable, copied).flatMap(List::stream).toList();
        try (TypedNode<Long, Part> node = TypedNode.start(BalsaNode.development(dir),
            new Answering<Part>(command -> replies.get((int) command)) {
            }, SessionLimits.DEFAULT.withReplyBytes(8 << 20))) {
            final StringBuilder results = new StringBuilder();
            for (int at = 0; at < replies.size(); at++) { // these values are too large for a failure's message
                results.append(switch (node.submit((long) at, PATIENCE)) {
                    case SubmitOutcome.Applied<Part> applied -> applied.reply() == replies.get(at) ? "same " : "copy ";
                    case SubmitOutcome.Unknown<Part> unknown -> unknown.cause() + " ";
                    case SubmitOutcome.Rejected<Part> rejected -> rejected.reason() + " ";
                });
            }
            assertEquals("REPLY_GONE ".repeat(3) + "same ".repeat(4) + "copy ".repeat(2), results.toString());
        }
    }

    @Test
    void aReplyOfTheFormerFormIsCopiedByItsBytes() {
        final Shifted state = new Shifted(new long[] {1});
        final Shifted reply = new Answering<Shifted>(command -> state) {
        }.replyToOne();
        state.all()[0] = 9;
        assertArrayEquals(new long[] {2}, reply.all());
    }

    @Test
    @Tag("system")
    void eachLocalCallGetsAReplyOfItsOwn(@TempDir Path dir) {
        try (TypedNode<Long, Part> node = TypedNode.start(BalsaNode.development(dir), new Answering<>(this::add) {
        });
             CommandStream<Long, Part> stream = node.stream()) {
            final CommandId id = new CommandId(node.openSession(PATIENCE).orElseThrow(), 1);
            final List<Part> replies = List.of(node.submit(id, 0L, PATIENCE).orElseThrow(),
                node.submit(1L, PATIENCE).orElseThrow(), node.submitAsync(2L, PATIENCE).join().orElseThrow(),
                stream.submitAsync(3L, PATIENCE).join().orElseThrow(),
                node.raft().submit(COMMANDS.encode(4L), PATIENCE).orElseThrow(), (Part) assertInstanceOf(
                    Outcome.Committed.class, node.raft().propose(COMMANDS.encode(5L), PATIENCE)).reply());
            for (int last = 0; last < replies.size(); last++) {
                final List<Long> reply = ((Numbers) replies.get(last)).all();
                assertEquals(LongStream.rangeClosed(0, last).boxed().toList(), reply);
                reply.clear();
            }
            for (int retry = 0; retry < 2; retry++) {
                final List<Long> reply = ((Numbers) node.submit(id, 0L, PATIENCE).orElseThrow()).all();
                assertEquals(List.of(0L), reply);
                reply.clear();
            }
            assertEquals(replies.size(), node.read(items::size, PATIENCE));
        }
    }

    @Test
    @Tag("system")
    void aMutableReplyWithoutACopyIsWithheld(@TempDir Path dir) {
        final Many cycle = new Many(new ArrayList<>());
        cycle.parts().add(cycle);
        final Part immutable = new Prefixed("1", List.of());
        final List<Part> replies = List.of(new Prefixed("1", items), cycle, new Numbers(new AbstractList<>() {
            @Override
            public Long get(int index) {
                return (long) index;
            }

            @Override
            public int size() {
                return 1_000_000_000;
            }
        }), immutable);
        final Answering<Part> machine = new Answering<>(command -> replies.get((int) command)) {
        };
        try (TypedNode<Long, Part> node = TypedNode.start(BalsaNode.development(dir), machine)) {
            for (long command = 0; command < 3; command++) {
                assertEquals(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.REPLY_GONE),
                    node.submit(command, PATIENCE));
            }
            assertSame(immutable, node.submit(3L, PATIENCE).orElseThrow(), "it cannot be stored, but never changes");
        }
    }
}
