package io.balsa.typed.internal.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import io.balsa.typed.StateIndex;
import io.balsa.typed.StateMap;
import org.junit.jupiter.api.Test;

/** Builds indexes of several runs, and compares each with a stable sort of its entries. */
class IndexLoaderTest {
    private static final int THREE_RUNS = 2 * IndexLoader.RUN_ENTRIES + 100;

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void numbersOfTheWholeRange() {
        final long[] edges = {Long.MIN_VALUE, Long.MIN_VALUE + 1, -1, 0, Long.MAX_VALUE - 1, Long.MAX_VALUE};
        check(Long.class, THREE_RUNS,
            key -> key % 3 == 0 ? edges[random.nextInt(edges.length)] : random.nextLong() >> random.nextInt(Long.SIZE));
    }

    @Test
    void textsWhoseCommonBeginningShrinks() {
        check(String.class, THREE_RUNS, key -> key == THREE_RUNS - 1 ? "own"
            : "owner-" + key / IndexLoader.RUN_ENTRIES % 2 + "-of-the-" + random.nextInt(20) + "\u20ac".repeat(key % 2)
                + "-account-" + random.nextInt(50));
    }

    @Test
    void keysThatCompareAsEqualAlthoughTheirBytesDiffer() {
        check(BigDecimal.class, THREE_RUNS, key -> BigDecimal.valueOf(random.nextInt(9)).setScale(random.nextInt(3)));
    }

    @Test
    void longKeysEndTheirRunsEarlier() {
        check(String.class, 3_000, key -> random.nextInt(100) + "k".repeat(random.nextInt(3 * Leaf.MAX_SIZE)));
    }

    @Test
    void runsThatAreEmptyOrJustFull() {
        for (final int count : new int[] {0, 1, IndexLoader.RUN_ENTRIES, IndexLoader.RUN_ENTRIES + 1}) {
            check(Integer.class, count, key -> -key);
        }
    }

    private static <I extends Comparable<I>> void check(Class<I> type, int count, IntFunction<I> indexKeys) {
        final List<StateIndex.Entry<I, Integer>> entries =
            IntStream.range(0, count).mapToObj(key -> new StateIndex.Entry<>(indexKeys.apply(key), key)).toList();
        final StateMap<Integer, I> map = StateMap.of(Integer.class, type);
        entries.forEach(entry -> map.put(entry.key(), entry.indexKey()));

        final StateIndex<I, Integer> index = map.index(type, (key, value) -> List.of(value));

        assertEquals(count, entries.stream().filter(index::contains).count());
        assertIterableEquals(entries.stream().sorted(Comparator.comparing(StateIndex.Entry::indexKey)).toList(), index);
    }
}
