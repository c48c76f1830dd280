package io.balsa.typed.internal.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

import io.balsa.typed.FrozenMap;
import io.balsa.typed.StateMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares seeded histories with those of a {@code TreeMap}. {@code -Dseeds=N} plays more, and {@code -Dseed} one. */
class StateMapHistoryTest {
    /** The edges of UTF-8's lengths, and the units whose order differs between UTF-8 and UTF-16. */
    private static final List<String> PIECES = List.of("a", "b", "\0", "\u007f", "\u0080", "\u00ff", "\u0100", "\u07ff",
        "\u0800", "\ud7ff", "\ue000", "\uffff", "\ud800\udc00", "\ud83d\ude00", "\ud83d\ude01", "\udbff\udfff",
        "\ud83d", "\ude00");

    record Line(String order, int number) implements Comparable<Line> {
        @Override
        public int compareTo(Line other) {
            return Comparator.comparing(Line::order).thenComparingInt(Line::number).compare(this, other);
        }
    }

    @Test
    void textKeys() {
        play(String.class, StateMapHistoryTest::text, 300, 600);
    }

    @Test
    void textKeysWithLongCommonBeginnings() {
        play(String.class, random -> "account-".repeat(random.nextInt(3)) + text(random), 300, 600);
    }

    @Test
    void wholeNumberKeys() {
        play(Long.class, StateMapHistoryTest::number, 200, 300);
        play(Integer.class, random -> (int) number(random), 200, 300);
        play(Short.class, random -> (short) number(random), 200, 300);
        play(Byte.class, random -> (byte) number(random), 200, 300);
    }

    @Test
    void recordKeys() {
        play(Line.class, StateMapHistoryTest::line, 200, 400);
    }

    @Test
    void ofKeysThatCompareAsEqualTheFirstStays() {
        play(BigDecimal.class, StateMapHistoryTest::decimal, 200, 400);
    }

    @Test
    void indexesAndSavepoints() {
        play(seed -> new MapHistory<>(Long.class, StateMapHistoryTest::number, seed).withIndexesAndSavepoints(), 80,
            150);
    }

    @Test
    @Tag("slow")
    void indexesAndSavepointsWithEachKindOfKey() {
        play(seed -> new MapHistory<>(String.class, StateMapHistoryTest::text, seed).withIndexesAndSavepoints(), 300,
            400);
        play(seed -> new MapHistory<>(Line.class, StateMapHistoryTest::line, seed).withIndexesAndSavepoints(), 800,
            200);
        play(seed -> new MapHistory<>(BigDecimal.class, StateMapHistoryTest::decimal, seed).withIndexesAndSavepoints(),
            100, 400);
    }

    @Test
    @Tag("slow")
    void longHistoriesOfDeepTrees() {
        assertTrue(play(String.class, StateMapHistoryTest::text, 2_500, 6_000) >= 3);
        assertTrue(play(Long.class, StateMapHistoryTest::number, 2_500, 6_000) >= 3);
        assertTrue(play(Line.class, StateMapHistoryTest::line, 2_500, 3_000) >= 3);
    }

    @Test
    void aTreeOfFourLevelsShrinksToOne() {
        final int count = Branch.MAX_CHILDREN * Branch.MAX_CHILDREN + 500;
        final List<Integer> keys = new ArrayList<>(IntStream.range(0, count).boxed().toList());
        final StateMap<Integer, byte[]> map = StateMap.of(Integer.class, byte[].class);
        Collections.shuffle(keys, new Random(1));
        keys.forEach(key -> map.put(key, new byte[Leaf.MAX_SIZE * 2 / 3]));
        final FrozenMap<Integer, byte[]> full = map.freeze();

        Collections.shuffle(keys, new Random(2));
        for (final int key : keys) {
            assertTrue(map.keySet().remove(key));
            if (map.size() % 200 == 0) {
                assertEquals(map.isEmpty(), new CheckedPages(map).levels() == 1);
            }
        }
        assertEquals(4, new CheckedPages(full).levels());
        assertEquals(count - 100, full.tailMap(100).size());
    }

    @Test
    void aWalkFailsOnceAKeyHasComeOrGone() {
        final List<Consumer<StateMap<String, Long>>> changes = List.of(map -> map.put("c", 3L), map -> map.remove("b"),
            Map::clear, map -> map.restore(map.freeze()), map -> map.restore(Map.of("x", 1L, "y", 2L)));
        for (final Consumer<StateMap<String, Long>> change : changes) {
            final StateMap<String, Long> map = StateMap.of(String.class, Long.class);
            map.putAll(Map.of("a", 1L, "b", 2L));
            final Iterator<String> keys = map.keySet().iterator();
            assertEquals("a", keys.next());
            change.accept(map);
            assertThrows(ConcurrentModificationException.class, keys::next);
            assertThrows(ConcurrentModificationException.class, keys::remove);
        }
    }

    /** Returns the most levels that a tree had. */
    private static <K extends Comparable<? super K>> int play(Class<K> type, Function<RandomGenerator, K> keys,
                                                              int growth, int steps) {
        return play(seed -> new MapHistory<>(type, keys, seed), growth, steps);
    }

    private static int play(LongFunction<MapHistory<?>> histories, int growth, int steps) {
        final Long given = Long.getLong("seed");
        final long last = given == null ? Long.getLong("seeds", 1) : given;
        int levels = 0;
        for (long seed = given == null ? 1 : given; seed <= last; seed++) {
            final MapHistory<?> history = histories.apply(seed);
            try {
                levels = Math.max(levels, history.play(4, growth, steps));
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("-Dseed=" + seed + " with keys of " + history.keyName(), e);
            }
        }
        return levels;
    }

    private static String text(RandomGenerator random) {
        final int kind = random.nextInt(100);
        final StringBuilder text =
            new StringBuilder("k".repeat(kind == 0 ? 3_000 : kind < 15 ? random.nextInt(245, 258) : 0));
        for (int left = random.nextInt(5); left > 0; left--) {
            text.append(PIECES.get(random.nextInt(PIECES.size())));
        }
        return text.toString();
    }

    /** Returns a number of any length, and often one next to a power of two, as the extremes of each type are. */
    private static long number(RandomGenerator random) {
        if (random.nextInt(3) > 0) {
            return random.nextLong() >> random.nextInt(Long.SIZE);
        }
        final int bits = (Byte.SIZE << random.nextInt(4)) - random.nextInt(2);
        final long edge = (1L << bits) + random.nextInt(-1, 2);
        return random.nextBoolean() ? edge : -edge;
    }

    private static Line line(RandomGenerator random) {
        return new Line("order-" + random.nextInt(100), random.nextInt(-50, 50));
    }

    private static BigDecimal decimal(RandomGenerator random) {
        return BigDecimal.valueOf(random.nextInt(-150, 150)).setScale(random.nextInt(4));
    }
}
