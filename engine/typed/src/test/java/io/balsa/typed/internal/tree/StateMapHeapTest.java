package io.balsa.typed.internal.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

import com.sun.management.ThreadMXBean;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.StateMap;
import org.junit.jupiter.api.Test;

/** The heap of a {@link StateMap} follows its contents. */
class StateMapHeapTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int MAX_FACTOR = 4;
    private static final int SMALL_ENTRIES = 8_000;
    private static final int LARGE_ENTRIES = 400;
    private static final String HUGE = "h".repeat(5 * Leaf.MAX_SIZE);

    private final StateMap<String, String> map = StateMap.of(String.class, String.class);

    @Test
    void aSmallMapIsSmallAndCheapToMake() {
        assertAtMost(400, allocatedBy(() -> StateMap.of(String.class, String.class)));
        fill(1, StateMapHeapTest::key, number -> "value");
        assertAtMost(250, new CheckedPages(map).heapBytes());
        fill(10, StateMapHeapTest::key, number -> "value");
        assertAtMost(500, new CheckedPages(map).heapBytes());
    }

    @Test
    void aFreezeAndARestoreFromItAllocateAConstantAmount() {
        fill(SMALL_ENTRIES, StateMapHeapTest::key, number -> "value".repeat(4));
        assertTrue(new CheckedPages(map).levels() >= 3);
        assertAtMost(200, allocatedBy(map::freeze));
        assertAtMost(200, allocatedBy(() -> map.restore(map.freeze())));
        assertSame(PageTree.of(map).root(), PageTree.of(map.freeze()).root());
    }

    @Test
    void onlyTheFirstWriteAfterAFreezeCopiesPagesAndOnlyThoseOfItsPath() {
        fill(SMALL_ENTRIES, StateMapHeapTest::key, number -> "value".repeat(4));
        final String key = key(100);
        final String value = "VALUE".repeat(4);
        assertAtMost(8_000, allocatedBy(() -> {
            map.freeze();
            map.put(key, value);
        }));
        assertAtMost(500, allocatedBy(() -> map.put(key, value)));
    }

    @Test
    void aSmallEntryComesAndGoesWithoutACopyOfItsLargeNeighbour() {
        fill(3, StateMapHeapTest::key, number -> HUGE.repeat(20));
        for (final String key : List.of("", key(0) + ".lock", key(2) + ".lock")) {
            assertAtMost(HUGE.length(), allocatedBy(() -> {
                map.put(key, "");
                map.remove(key);
            }));
        }
        assertEquals(2, new CheckedPages(map).levels());
    }

    @Test
    void aSplitBuildsOnlyItsLeafAndTheBranchAboveIt() {
        final StateMap<String, byte[]> files = StateMap.of(String.class, byte[].class);
        final byte[] value = new byte[Leaf.MAX_SIZE];
        IntStream.range(0, SMALL_ENTRIES).forEach(number -> files.put(key(number), value));
        assertEquals(4, new CheckedPages(files).levels());
        assertAtMost(5 * Leaf.MAX_SIZE, allocatedBy(() -> files.put(key(4_000) + files.size(), value)));
    }

    @Test
    void afterRemovalsOfSmallEntries() {
        // Keeping one in 25 or 50 leaves about one in each leaf.
        for (final int kept : new int[] {2, 4, 25, 50, SMALL_ENTRIES}) {
            removeInEachOrder(SMALL_ENTRIES, StateMapHeapTest::key, number -> "v", number -> number % kept != 0);
        }
    }

    @Test
    void afterRemovalsAmongTinyAndHugeValues() {
        final IntFunction<String> values = number -> number % 2 == 0 ? "" : HUGE;
        removeInEachOrder(LARGE_ENTRIES, StateMapHeapTest::key, values, number -> number % 2 == 1);
        removeInEachOrder(LARGE_ENTRIES, StateMapHeapTest::key, values, number -> number % 2 == 0);
        removeInEachOrder(LARGE_ENTRIES, StateMapHeapTest::key, values, number -> number != 200);
    }

    @Test
    void afterRemovalsOfHugeKeys() {
        final IntFunction<String> keys = number -> key(number) + (number % 2 == 0 ? "" : HUGE);
        removeInEachOrder(LARGE_ENTRIES, keys, number -> "", number -> number % 2 == 1);
        final IntFunction<String> sharingLeaves = number -> key(number) + "k".repeat(number % 2 * Leaf.MIN_SIZE);
        removeInEachOrder(LARGE_ENTRIES, sharingLeaves, number -> "", number -> number % 2 == 1);
    }

    @Test
    void afterValuesHaveShrunk() {
        for (final int count : new int[] {1, LARGE_ENTRIES}) {
            fill(count, StateMapHeapTest::key, number -> HUGE);
            for (int length = HUGE.length(); length > 0; length = length * 2 / 3) {
                final String shorter = HUGE.substring(0, length);
                map.replaceAll((key, value) -> shorter);
                assertFollowsContents();
            }
        }
    }

    /** Removes the chosen entries from a full map in ascending, descending and random order. */
    private void removeInEachOrder(int count, IntFunction<String> keys, IntFunction<String> values,
                                   IntPredicate isRemoved) {
        fill(count, keys, values);
        final FrozenMap<String, String> full = map.freeze();
        final List<String> ascending = IntStream.range(0, count).filter(isRemoved).mapToObj(keys).toList();
        final List<String> shuffled = new ArrayList<>(ascending);
        Collections.shuffle(shuffled, new Random(1));
        for (final List<String> order : List.of(ascending, ascending.reversed(), shuffled)) {
            map.restore(full);
            order.forEach(map::remove);
            assertEquals(count - order.size(), map.size());
            assertFollowsContents();
        }
    }

    /** Compares with a map that is loaded in key order, which packs its leaves more tightly than puts do. */
    private void assertFollowsContents() {
        final StateMap<String, String> fresh = StateMap.of(String.class, String.class);
        fresh.restore(map);
        assertAtMost(MAX_FACTOR * new CheckedPages(fresh).heapBytes(), new CheckedPages(map).heapBytes());
    }

    private void fill(int count, IntFunction<String> keys, IntFunction<String> values) {
        map.clear();
        for (int number = 0; number < count; number++) {
            map.put(keys.apply(number), values.apply(number));
        }
    }

    private static String key(int number) {
        return Integer.toString(100_000 + number);
    }

    /** Returns the least of several runs, since the first ones load classes. */
    private static long allocatedBy(Runnable call) {
        long least = Long.MAX_VALUE;
        for (int left = 5; left > 0; left--) {
            final long before = THREADS.getCurrentThreadAllocatedBytes();
            call.run();
            least = Math.min(least, THREADS.getCurrentThreadAllocatedBytes() - before);
        }
        return least;
    }

    private static void assertAtMost(long limit, long bytes) {
        assertTrue(bytes <= limit, bytes + " bytes exceed " + limit);
    }
}
