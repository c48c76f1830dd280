package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Test;

/** Tests the edges of savepoints. {@code StateMapHistoryTest} compares them with a model. */
class SavepointTest {
    private final StateMap<Integer, String> map = StateMap.of(Integer.class, String.class);

    @SuppressWarnings("ArrayRecordComponent") // the array is the subject
    record Digits(byte[] all) implements Comparable<Digits> {
        @Override
        public int compareTo(Digits other) {
            return Arrays.compare(all, other.all);
        }
    }

    record Nested(FrozenMap<Integer, String> inner) {}

    @Test
    void aFailedBlockLeavesEveryMapAsItWas() {
        final StateMap<String, Long> other = StateMap.of(String.class, Long.class);
        map.put(1, "a");
        other.put("x", 1L);
        final List<Long> hashes = List.of(map.hash(), other.hash());

        assertFalse(Savepoint.atomically(() -> {
            map.put(1, "b");
            other.clear();
            assertTrue(Savepoint.atomically(() -> other.put("y", 2L) == null));
            return false;
        }));

        assertEquals(List.of(Map.of(1, "a"), Map.of("x", 1L)), List.of(map, other));
        assertEquals(hashes, List.of(map.hash(), other.hash()));
    }

    @Test
    void anErrorUndoesTheBlockAndEndsTheSavepoint() {
        final Error error = new StackOverflowError();
        assertSame(error, assertThrows(Error.class, () -> Savepoint.atomically(() -> {
            map.put(1, "a");
            throw error;
        })));
        map.put(2, "b");
        assertFalse(Savepoint.atomically(() -> false));

        assertEquals(Map.of(2, "b"), map);
        assertTrue(map.index(Integer.class, (key, value) -> List.of(key)).contains(new StateIndex.Entry<>(2, 2)));
    }

    @Test
    void theWritesOfAnotherThreadStay() {
        assertFalse(Savepoint.atomically(() -> CompletableFuture
            .supplyAsync(() -> map.put(1, "a") != null, task -> Thread.ofVirtual().start(task)).join()));

        assertEquals(Map.of(1, "a"), map);
    }

    @Test
    void aWalkGoesOnAfterUndoneBlocks() {
        for (final boolean isDescending : List.of(false, true)) {
            map.clear();
            final NavigableMap<Integer, String> expected = new TreeMap<>();
            for (int key = 0; key < 400; key++) {
                map.put(key, "v");
                expected.put(key, "v");
            }
            final List<Integer> keys = List.copyOf(isDescending ? expected.descendingKeySet() : expected.keySet());
            final List<Integer> seen = new ArrayList<>();

            final Iterator<Integer> walk = (isDescending ? map.descendingKeySet() : map.keySet()).iterator();
            while (walk.hasNext()) {
                final int key = walk.next();
                seen.add(key);
                Savepoint.atomically(() -> map.put(-1, "new") != null);
                Savepoint.atomically(() -> {
                    walk.remove();
                    return key % 3 == 0;
                });
            }

            expected.keySet().removeIf(key -> key % 3 == 0);
            assertEquals(keys, seen);
            assertEquals(expected, map);
        }
    }

    @Test
    void aWalkOfUndoneEntriesFails() {
        final List<Iterator<Integer>> walks = new ArrayList<>();
        Savepoint.atomically(() -> {
            map.put(1, "a");
            return !walks.add(map.keySet().iterator());
        });
        map.put(2, "b");

        assertThrows(ConcurrentModificationException.class, walks.getFirst()::next);
    }

    @Test
    void aKeyThatItsOwnerReusesIsUndone() {
        final StateMap<Digits, String> byDigits = StateMap.of(Digits.class, String.class);
        final byte[] buffer = new byte[1];
        Savepoint.atomically(() -> {
            for (; buffer[0] < 3; buffer[0]++) {
                byDigits.put(new Digits(buffer), "v");
            }
            return false;
        });

        assertEquals(0, byDigits.size());
    }

    @Test
    void aRestoreThatThrowsLeavesTheBlockUndoable() {
        final StateIndex<Integer, Integer> index =
            map.index(Integer.class, (key, value) -> List.of(1 / value.length()));
        for (int key = 0; key < 2_000; key += 2) {
            map.put(key, "old");
        }
        final Map<Integer, String> before = new TreeMap<>(map);

        Savepoint.atomically(() -> {
            assertThrows(ArithmeticException.class, () -> map.restore(Map.of(1, "")));
            for (int key = 0; key < 2_000; key++) {
                map.put(key, "a value that splits the leaves");
            }
            return false;
        });

        assertEquals(List.copyOf(before.entrySet()), List.copyOf(map.entrySet()));
        assertEquals(List.copyOf(before.keySet()), index.at(0).keys(2_000));
    }

    @Test
    void aFrozenMapThatWasDecodedWithinTheBlockKeepsItsEntries() {
        final StateMap<Integer, Nested> outer = StateMap.of(Integer.class, Nested.class);
        map.put(1, "a");
        outer.put(7, new Nested(map.freeze()));
        final List<Nested> decoded = new ArrayList<>();

        Savepoint.atomically(() -> !decoded.addAll(outer.values()));

        assertEquals(Map.of(1, "a"), decoded.getFirst().inner());
    }
}
