package io.balsa.typed.internal.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;

import io.balsa.typed.FrozenMap;
import io.balsa.typed.Savepoint;
import io.balsa.typed.StateMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Appends to and drops from trees of several levels, as a queue does, and compares them with a plain map. */
class QueuePagesTest {
    private static final int STEPS = 60;

    private final StateMap<Long, String> map = StateMap.of(Long.class, String.class);
    private final PageTree tree = PageTree.of(map);
    private final List<Saved> saved = new ArrayList<>();
    private NavigableMap<Long, String> model = new TreeMap<>();
    private long lastKey;

    private record Saved(FrozenMap<Long, String> frozen, NavigableMap<Long, String> model) {}

    @ParameterizedTest
    @CsvSource({"1, 0, 40, 9000, 3", "2, 0, 1500, 1500, 3", "3, 1100, 1101, 4500, 4", "4, 0, 300, 30, 2"})
    void thePagesFollowTheirModel(long seed, int minLength, int maxLength, int count, int levels) {
        final Random random = new Random(seed);
        final Runnable append = () -> append("e".repeat(random.nextInt(minLength, maxLength)));
        repeat(count, append);
        assertEquals(levels, new CheckedPages(map).levels());
        for (int step = 0; step < STEPS; step++) {
            step(random, append);
            new CheckedPages(map);
            assertEquals(model.size(), map.size());
        }
        saved.add(new Saved(map.freeze(), new TreeMap<>(model)));
        drop(model.size());
        assertEquals(1, new CheckedPages(map).levels());
        for (final Saved former : saved) {
            new CheckedPages(former.frozen);
            assertEquals(former.model, former.frozen);
        }
    }

    private void step(Random random, Runnable append) {
        final int count = random.nextInt(1 << random.nextInt(10));
        switch (random.nextInt(10)) {
            case 0 -> saved.add(new Saved(map.freeze(), new TreeMap<>(model)));
            case 1, 2 -> savepoint(random.nextBoolean(), () -> repeat(4, () -> step(random, append)));
            case 3, 4, 5 -> repeat(count, append);
            default -> drop(Math.min(count, model.size()));
        }
    }

    private void savepoint(boolean isKept, Runnable block) {
        final NavigableMap<Long, String> before = new TreeMap<>(model);
        final long hash = map.hash();
        Savepoint.atomically(() -> {
            block.run();
            return isKept;
        });
        if (!isKept) {
            model = before;
            assertEquals(hash, map.hash());
        }
    }

    @Test
    void aShortEntryBeforeALongOneKeepsNoRoom() {
        repeat(1_000, () -> {
            append("e".repeat(10));
            append("e".repeat(1_100));
        });
        final long bytesOfAPair = new CheckedPages(map).heapBytes() / 1_000;
        assertTrue(bytesOfAPair < 1_450, bytesOfAPair + " bytes");
    }

    @Test
    void aLeafIsFilledAndEmptiedWithoutACopy() {
        final Runnable append = () -> append("e".repeat(64));
        repeat(300, append);
        do {
            append.run();
        } while (tree.end().slot() > 1);
        final byte[] leaf = tree.end().leaf();
        final int before = map.size() - 1;
        repeat(100, append);
        assertTrue(Leaf.size(leaf) > Leaf.MAX_SIZE * 7 / 8);
        drop(before);
        for (int left = Leaf.count(leaf); left > 0; left--) {
            assertSame(leaf, tree.at(0).leaf());
            drop(1);
        }
    }

    private void append(String value) {
        QueuePages.append(tree, ++lastKey, value);
        model.put(lastKey, value);
    }

    private void drop(int count) {
        QueuePages.removeFirst(tree, count);
        repeat(count, model::pollFirstEntry);
    }

    private static void repeat(int count, Runnable call) {
        for (int left = count; left > 0; left--) {
            call.run();
        }
    }
}
