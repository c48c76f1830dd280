package io.balsa.typed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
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
        assertEquals(List.of(), SampleMaps.doubtsOf(Nested.class));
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

    record Counted(int number) implements Comparable<Counted> {
        static final AtomicInteger COMPARISONS = new AtomicInteger();

        @Override
        public int compareTo(Counted other) {
            COMPARISONS.incrementAndGet();
            return Integer.compare(number, other.number);
        }
    }

    /** A sorted copy on the way would compare each key about twenty times. */
    @Test
    void ascendingKeysAreComparedOnceEach() {
        record Keys(TreePSet<Counted> all) {}
        record Entries(TreePMap<Counted, Integer> all) {}
        final TreeMap<Counted, Integer> all = new TreeMap<>();
        IntStream.range(0, 5_000).forEach(i -> all.put(new Counted(i), i));
        final Keys keys = new Keys(TreePSet.from(all.keySet()));
        final Entries entries = new Entries(TreePMap.from(all));
        final RecordCodec<Keys> sets = RecordCodec.of(Keys.class);
        final RecordCodec<Entries> maps = RecordCodec.of(Entries.class);
        assertEquals(all.size(), comparisonsToDecode(keys, sets, sets.encodeExact(keys)));
        assertEquals(all.size(), comparisonsToDecode(keys, sets, sets.encodeFormer(keys, true)));
        assertEquals(all.size(), comparisonsToDecode(entries, maps, maps.encodeExact(entries)));
    }

    private static <T> int comparisonsToDecode(T expected, Codec<T> codec, byte[] bytes) {
        Counted.COMPARISONS.set(0);
        final T decoded = codec.decode(bytes);
        final int comparisons = Counted.COMPARISONS.get();
        assertEquals(expected, decoded);
        return comparisons;
    }

    @Test
    void theOrderMayEndAnywhereAndARepeatIsStillRefused() {
        final RecordCodec<Plain> before = RecordCodec.of(Plain.class);
        final RecordCodec<Kept> after = RecordCodec.of(Kept.class);
        for (final int sorted : new int[] {0, 1, 511, 512, 1_023, 1_024, 1_025, 2_048}) {
            final List<String> names = new ArrayList<>(IntStream.range(1_000, 3_048).mapToObj(i -> "n" + i).toList());
            Collections.shuffle(names.subList(sorted, names.size()), new SplittableRandom(sorted));
            final Map<String, Long> sums = new LinkedHashMap<>();
            names.forEach(name -> sums.put(name, name.endsWith("7") ? null : Long.valueOf(sums.size())));
            final Plain plain = new Plain(sums, names, new ArrayList<>(sums.values()));
            final Kept kept = new Kept(TreePMap.from(sums), TreePSet.from(names), TreePVector.from(plain.history()));
            for (final byte[] bytes : List.of(before.encodeExact(plain), before.encodeFormer(plain, true))) {
                assertArrayEquals(after.encodeExact(kept), after.encodeExact(after.decode(bytes)));
            }
            names.add(names.get(sorted / 2));
            assertRefused("compare as equal", () -> after.decode(before.encodeExact(plain)));
            assertRefused("compare as equal", () -> after.decode(before.encodeFormer(plain, true)));
            names.set(names.size() - 1, null);
            assertRefused("holds null", () -> after.decode(before.encodeExact(plain)));
            assertRefused("holds null", () -> after.decode(before.encodeFormer(plain, true)));
        }
    }

    @Test
    void onlyTheFormerFormMayRepeatAKeyOfAMap() {
        final UnaryOperator<byte[]> repeated =
            bytes -> new String(bytes, ISO_8859_1).replace("bob", "ada").getBytes(ISO_8859_1);
        final Plain plain = new Plain(new TreeMap<>(Map.of("ada", 1L, "bob", 2L)), null, null);
        final RecordCodec<Plain> before = RecordCodec.of(Plain.class);
        final RecordCodec<Kept> after = RecordCodec.of(Kept.class);
        assertEquals(Map.of("ada", 2L), after.decode(repeated.apply(before.encodeFormer(plain, true))).sums());
        assertRefused("compare as equal", () -> after.decode(repeated.apply(before.encodeExact(plain))));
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
