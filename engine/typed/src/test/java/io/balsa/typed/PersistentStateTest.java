package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateHash;
import io.balsa.raft.testkit.Simulation;
import org.junit.jupiter.api.Test;
import org.pcollections.PMap;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.PVector;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/** States of persistent collections, which freeze without a copy. */
class PersistentStateTest {
    sealed interface Note {}

    record Text(String text) implements Note {}

    record Tags(PSortedSet<String> tags) implements Note {}

    record Nested(TreePMap<Long, PVector<Note>> notes, PSortedMap<String, TreePSet<Integer>> sets,
                  TreePVector<TreePMap<String, Note>> versions) {}

    record Plain(Map<String, Long> sums, List<String> names, List<Long> history) {}

    record Kept(TreePMap<String, Long> sums, TreePSet<String> names, TreePVector<Long> history) {}

    record Add(String name, long amount) {}

    static final class HashedTally implements TypedMachine<Add, Long, TreePMap<String, Long>> {
        private TreePMap<String, Long> sums = TreePMap.empty();
        private long hash;

        @Override
        public Long apply(Add add) {
            final Long before = sums.get(add.name());
            final long after = before == null ? add.amount() : before + add.amount();
            hash += digest(add.name(), after) - (before == null ? 0 : digest(add.name(), before));
            sums = sums.plus(add.name(), after);
            return after;
        }

        private static long digest(String name, long sum) {
            return StateHash.of(StateHash.of(name), sum);
        }

        @Override
        public TreePMap<String, Long> snapshot() {
            return sums;
        }

        @Override
        public void restore(TreePMap<String, Long> state) {
            sums = state;
            hash = state.entrySet().stream().mapToLong(entry -> digest(entry.getKey(), entry.getValue())).sum();
        }

        @Override
        public long stateHash() {
            return hash;
        }
    }

    @Test
    void nestedOnesComeBackEqualInBothForms() {
        final RecordCodec<Nested> codec = RecordCodec.of(Nested.class);
        assertEquals(List.of(), codec.doubts());
        final SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 300; i++) {
            final Nested value = codec.sample(random);
            assertEquals(value, codec.decode(codec.encodeExact(value)));
            assertEquals(value, codec.decode(codec.encode(value)));
        }
    }

    @Test
    void theyHaveTheBytesOfPlainCollections() {
        final Plain plain = new Plain(new TreeMap<>(Map.of("b", 2L, "a", 1L)), List.of("x", "y"), List.of(3L, 1L));
        final Kept kept =
            new Kept(TreePMap.from(plain.sums()), TreePSet.from(plain.names()), TreePVector.from(plain.history()));
        final RecordCodec<Plain> before = RecordCodec.of(Plain.class);
        final RecordCodec<Kept> after = RecordCodec.of(Kept.class);
        assertArrayEquals(before.encodeExact(plain), after.encodeExact(kept));
        assertArrayEquals(before.encodeFormer(plain, true), after.encodeFormer(kept, true));
        assertEquals(kept, after.decode(before.encodeExact(plain)));
        assertEquals(kept, after.decode(before.encodeFormer(plain, true)));
    }

    @Test
    void anOrderThatCannotBeStoredIsRefused() {
        record Hashed(PMap<String, Long> sums) {}
        record Unordered(TreePSet<Add> adds) {}
        final Kept reversed = new Kept(TreePMap.empty(Comparator.reverseOrder()), null, null);
        assertRefused("Kept.sums has a comparator", () -> RecordCodec.of(Kept.class).encode(reversed));
        assertRefused("declare a TreePMap", () -> RecordCodec.of(Hashed.class));
        assertRefused("has no natural order", () -> RecordCodec.of(Unordered.class));
    }

    @Test
    void aChangeOverThatWouldMergeEntriesIsRefusedInBothForms() {
        record Before(Map<BigDecimal, Long> sums, Set<BigDecimal> prices) {}
        record After(TreePMap<BigDecimal, Long> sums, TreePSet<BigDecimal> prices) {}
        final BigDecimal one = new BigDecimal("1.0");
        final BigDecimal same = new BigDecimal("1.00");
        final RecordCodec<Before> before = RecordCodec.of(Before.class);
        final RecordCodec<After> after = RecordCodec.of(After.class);
        Map.of("After.sums", new Before(Map.of(one, 1L, same, 2L), Set.of()),
            "After.prices", new Before(Map.of(), Set.of(one, same))).forEach((place, state) -> {
                for (final byte[] bytes : List.of(before.encodeExact(state), before.encodeFormer(state, true))) {
                    assertRefused(place, () -> after.decode(bytes));
                    assertRefused("compare as equal", () -> after.decode(bytes));
                }
            });
    }

    private static void assertRefused(String words, Runnable call) {
        final String message = assertThrows(IllegalArgumentException.class, call::run).getMessage();
        assertTrue(message.contains(words), message);
    }

    @Test
    void membersAgreeOnTheHashUnderFaults() {
        final Codec<Add> codec = RecordCodec.of(Add.class);
        final Simulation<Long> simulation = Simulation.of(() -> TypedNode.stateMachine(new HashedTally()),
            (random, number, maxLength) -> codec.encode(new Add("n" + random.nextInt(20), number)));
        LongStream.rangeClosed(1, 2).forEach(simulation.withSessions(Codec.LONG)::run);
    }
}
