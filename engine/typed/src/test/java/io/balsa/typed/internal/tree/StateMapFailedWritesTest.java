package io.balsa.typed.internal.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

import io.balsa.typed.StateMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A write to a {@link StateMap} that throws changes nothing. */
class StateMapFailedWritesTest {
    /** Counts down the calls of {@link Frail}'s constructor and comparison. The one that reaches 0 throws. */
    private static final AtomicInteger CALLS_LEFT = new AtomicInteger();

    /** Does not come back equal unless its mark is empty. */
    record Note(String text, String mark) {
        Note {
            mark += mark;
        }
    }

    record Frail(int number) implements Comparable<Frail> {
        Frail {
            countCall();
        }

        @Override
        public int compareTo(Frail other) {
            countCall();
            return Integer.compare(number, other.number);
        }

        private static void countCall() {
            if (CALLS_LEFT.decrementAndGet() == 0) {
                throw new IllegalStateException("planted");
            }
        }
    }

    private final StateMap<Long, Note> notes = StateMap.of(Long.class, Note.class);
    private final Note good = new Note("text".repeat(20), "");
    private final Note bad = new Note("text", "!");

    StateMapFailedWritesTest() {
        for (long key = 0; key < 200; key += 2) {
            notes.put(key, good);
        }
    }

    @Test
    void aValueThatWouldNotComeBackIsRefusedWithoutItsKey() {
        for (final long key : new long[] {50, 51}) {
            final String message = assertChangesNothing(IllegalArgumentException.class, () -> notes.put(key, bad));
            assertTrue(message.contains("Note.mark") && !message.contains(Long.toString(key)), message);
            assertChangesNothing(IllegalArgumentException.class, () -> notes.compute(key, (same, old) -> bad));
            assertChangesNothing(IllegalArgumentException.class, () -> notes.merge(key, bad, (old, given) -> given));
        }
        assertChangesNothing(IllegalArgumentException.class, () -> notes.entrySet().iterator().next().setValue(bad));
    }

    @Test
    @SuppressWarnings({"unchecked", "rawtypes"}) // only a raw type lets another class in
    void soAreNullsOtherClassesAndKeysOutOfAViewsRange() {
        assertChangesNothing(NullPointerException.class, () -> notes.put(50L, null));
        assertChangesNothing(NullPointerException.class, () -> notes.put(null, good));
        assertChangesNothing(ClassCastException.class, () -> ((Map) notes).put(51, good));
        assertChangesNothing(ClassCastException.class, () -> ((Map) notes).put(50L, "text"));
        assertChangesNothing(IllegalArgumentException.class, () -> notes.headMap(50L).put(50L, good));
        assertChangesNothing(IllegalArgumentException.class,
            () -> notes.headMap(50L).computeIfAbsent(50L, key -> good));
    }

    @Test
    void aFunctionMayThrow() {
        assertChangesNothing(ArithmeticException.class, () -> notes.compute(50L, (key, old) -> {
            throw new ArithmeticException("planted");
        }));
    }

    @Test
    void aRefusedRestoreKeepsTheEntries() {
        final Map<Long, Note> state = new LinkedHashMap<>(notes.headMap(150L));
        state.put(7L, bad);
        assertChangesNothing(IllegalArgumentException.class, () -> notes.restore(state));
        state.put(7L, null);
        assertTrue(assertChangesNothing(IllegalArgumentException.class, () -> notes.restore(state))
            .contains("null value, which"));
        state.remove(7L);
        state.put(null, good);
        assertChangesNothing(IllegalArgumentException.class, () -> notes.restore(state));

        final StateMap<BigDecimal, Long> prices = StateMap.of(BigDecimal.class, Long.class);
        prices.put(BigDecimal.TEN, 1L);
        assertThrows(IllegalArgumentException.class,
            () -> prices.restore(Map.of(new BigDecimal("1.0"), 1L, new BigDecimal("1.00"), 2L)));
        assertEquals(Map.of(BigDecimal.TEN, 1L), prices);
    }

    /** Splits and joins decode keys, so the user's code runs in the middle of them. */
    @Test
    void aKeyMayThrowAtAnyCallOfAWrite() {
        final StateMap<Frail, String> map = StateMap.of(Frail.class, String.class);
        final int count = 60;
        for (int step = 0; step < count; step++) {
            final Frail key = new Frail(step * 7 % count);
            failAtEachCall(map, () -> map.put(key, "v".repeat(Leaf.MAX_SIZE / 8)));
        }
        assertTrue(new CheckedPages(map).levels() >= 2);
        for (int step = 0; step < count; step++) {
            final Frail key = new Frail(step * 11 % count);
            failAtEachCall(map, () -> map.remove(key));
        }
        assertEquals(Map.of(), map);
    }

    /** Repeats a write, with a failure at each later call, until it succeeds. */
    private static void failAtEachCall(StateMap<Frail, String> map, Runnable write) {
        final Map<Frail, String> before = new TreeMap<>(map);
        final long hash = map.hash();
        for (int call = 1;; call++) {
            CALLS_LEFT.set(call);
            try {
                write.run();
                CALLS_LEFT.set(0);
                return;
            } catch (IllegalArgumentException | IllegalStateException planted) {
                assertTrue(CALLS_LEFT.get() <= 0, planted::toString);
                assertTrue(new CheckedPages(map).levels() <= 2);
                assertEquals(before, map);
                assertEquals(hash, map.hash());
            }
        }
    }

    /** Returns the message of what {@code write} throws. */
    private String assertChangesNothing(Class<? extends RuntimeException> expected, Executable write) {
        final Map<Long, Note> before = new TreeMap<>(notes);
        final long hash = notes.hash();
        final Iterator<Long> walk = notes.keySet().iterator();
        final String message = assertThrows(expected, write).getMessage();
        assertTrue(new CheckedPages(notes).levels() >= 2);
        assertEquals(before, notes);
        assertEquals(hash, notes.hash());
        assertEquals(0, walk.next(), "a walk goes on");
        return message;
    }
}
