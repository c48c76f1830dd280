package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.pcollections.TreePVector;

/** Keys and values are copied in and out of a {@link StateMap}, so a change to a copy's collection fails at once. */
class StateMapCopiesTest {
    /** Each way to get the value of the key 1. */
    private static final List<Function<StateMap<Long, All>, All>> WAYS_OUT = List.of(map -> map.get(1L),
        map -> map.getOrDefault(1L, all()), map -> map.put(1L, all()), map -> map.putIfAbsent(1L, all()),
        map -> map.replace(1L, all()), map -> map.remove(1L), map -> map.compute(1L, (key, old) -> all()),
        map -> map.computeIfAbsent(1L, key -> all()), map -> map.computeIfAbsent(2L, key -> all()),
        map -> map.computeIfPresent(1L, (key, old) -> all()), map -> map.merge(1L, all(), (old, given) -> given),
        map -> map.merge(2L, all(), (old, given) -> given), map -> map.firstEntry().getValue(),
        map -> map.ceilingEntry(0L).getValue(), map -> map.pollLastEntry().getValue(),
        map -> map.values().iterator().next(), map -> map.entrySet().iterator().next().getValue(),
        map -> map.entrySet().iterator().next().setValue(all()), map -> map.descendingMap().get(1L),
        map -> map.freeze().get(1L), map -> {
            final Map.Entry<Long, All> entry = map.entrySet().iterator().next();
            entry.setValue(all());
            return entry.getValue();
        });

    sealed interface Nested {}

    record Inner(List<String> list) implements Nested {}

    record All(Collection<String> listed, Collection<String> distinct, List<String> list, Deque<String> deque,
               Set<String> set, SequencedSet<String> sequencedSet, SortedSet<String> sortedSet,
               NavigableSet<String> navigableSet, Map<String, List<String>> map,
               SequencedMap<String, List<String>> sequencedMap, SortedMap<String, List<String>> sortedMap,
               NavigableMap<String, List<String>> navigableMap, Optional<Nested> optional,
               TreePVector<Inner> vector) {}

    record InArray(Inner[] all) implements Comparable<InArray> {
        @Override
        public int compareTo(InArray other) {
            return Arrays.toString(all).compareTo(Arrays.toString(other.all));
        }
    }

    record InFrozenMap(FrozenMap<Long, Inner> all) {}

    record Tidy(List<String> sorted, Deque<String> recent, Set<String> tags, Map<String, Long> counts) {
        Tidy {
            Collections.sort(sorted);
            while (recent.size() > 2) {
                recent.removeFirst();
            }
            tags.remove("");
            counts.values().removeIf(count -> count == 0);
        }
    }

    record Board(Map<String, List<String>> rows, Inner inner) {
        Board {
            rows.values().forEach(Collections::sort);
            Collections.sort(inner.list());
        }
    }

    record Route(List<String> stops) implements Comparable<Route> {
        @Override
        public int compareTo(Route other) {
            return stops.toString().compareTo(other.stops.toString());
        }
    }

    record Blob(byte[] bytes) {}

    @Test
    void eachCollectionIsUnmodifiableFromEachMethod() {
        for (final Function<StateMap<Long, All>, All> way : WAYS_OUT) {
            assertUnmodifiable(way.apply(mapOf(All.class, all())));
        }
    }

    @Test
    void functionsGetUnmodifiableOnesToo() {
        final StateMap<Long, All> map = mapOf(All.class, all());
        final List<All> seen = new ArrayList<>();
        final Function<All, All> note = value -> {
            seen.add(value);
            return value;
        };
        map.compute(1L, (key, old) -> note.apply(old));
        map.computeIfPresent(1L, (key, old) -> note.apply(old));
        map.merge(1L, all(), (old, given) -> note.apply(old));
        map.replaceAll((key, old) -> note.apply(old));
        map.forEach((key, value) -> seen.add(value));
        assertEquals(5, seen.size());
        seen.forEach(StateMapCopiesTest::assertUnmodifiable);
    }

    @Test
    void soAreThoseWithinArraysAndFrozenMaps() {
        final Inner inner = new Inner(list());
        final StateMap<InArray, Long> byArray = StateMap.of(InArray.class, Long.class);
        byArray.put(new InArray(new Inner[] {inner}), 1L);
        assertRefused(() -> byArray.firstKey().all()[0].list().add("x"));
        final InFrozenMap held = new InFrozenMap(mapOf(Inner.class, inner).freeze());
        assertRefused(() -> mapOf(InFrozenMap.class, held).get(1L).all().get(1L).list().add("x"));
    }

    @Test
    void soAreThoseOfKeys() {
        final StateMap<Route, Long> map = StateMap.of(Route.class, Long.class);
        final Route given = new Route(list());
        map.put(given, 1L);
        given.stops().clear();
        for (final Route key : List.of(map.firstKey(), map.lastEntry().getKey(), map.floorKey(new Route(list())),
            map.keySet().iterator().next(), map.entrySet().iterator().next().getKey(), map.freeze().lastKey(),
            map.navigableKeySet().pollFirst())) {
            assertEquals(list(), key.stops());
            assertRefused(() -> key.stops().add("x"));
        }
    }

    @Test
    void theRefusalSaysWhatToDo() {
        final All value = mapOf(All.class, all()).get(1L);
        for (final Executable change : List.<Executable>of(() -> value.list().add("x"), () -> value.deque().pop(),
            () -> value.set().add("x"), () -> value.map().remove("a"))) {
            final String message = assertThrows(UnsupportedOperationException.class, change).getMessage();
            assertTrue(message.contains("make a new value, and put that"), message);
        }
    }

    @Test
    void aCopyEqualsTheValueThatWasPut() {
        final All copy = mapOf(All.class, all()).get(1L);
        assertEquals(all(), copy);
        assertEquals(copy, all());
        assertEquals(all().hashCode(), copy.hashCode());
        assertEquals(all().toString(), copy.toString());
    }

    @Test
    void aConstructorMayChangeItsCollectionsInPlace() {
        final Tidy tidy = new Tidy(new ArrayList<>(List.of("b", "a")), new LinkedList<>(List.of("x", "y", "z")),
            new TreeSet<>(Set.of("", "t")), new TreeMap<>(Map.of("none", 0L, "one", 1L)));
        final StateMap<Long, Tidy> map = mapOf(Tidy.class, tidy);
        final Tidy copy = map.get(1L);
        assertEquals(tidy, copy);
        assertRefused(() -> Collections.sort(copy.sorted()));
        assertRefused(() -> copy.tags().remove(""));

        map.put(2L, copy);
        assertEquals(tidy, map.get(2L));
    }

    @Test
    void aCopyIsTakenBackAlthoughItsConstructorSortsNestedLists() {
        final Board board = new Board(Map.of("a", list()), new Inner(list()));
        final StateMap<Long, Board> map = mapOf(Board.class, board);

        map.put(2L, map.get(1L));
        assertEquals(board, map.get(2L));
        final RecordCodec<Board> codec = RecordCodec.of(Board.class);
        assertEquals(board, codec.decode(codec.exact().encode(map.get(2L))));
    }

    @Test
    void aLaterChangeToWhatWasPutLeavesTheMapAlone() {
        final All given = all();
        final StateMap<Long, All> map = mapOf(All.class, given);
        given.list().clear();
        given.map().clear();
        assertEquals(all(), map.get(1L));
    }

    @Test
    void arraysAreCopiesThatMatchByTheirContents() {
        final byte[] given = {1, 2};
        final StateMap<Long, byte[]> map = mapOf(byte[].class, given);
        given[0] = 9;
        map.get(1L)[1] = 9;
        assertArrayEquals(new byte[] {1, 2}, map.get(1L));
        assertTrue(map.containsValue(new byte[] {1, 2}));
        assertTrue(map.entrySet().contains(Map.entry(1L, new byte[] {1, 2})));
        assertFalse(map.remove(1L, given));
        assertTrue(map.replace(1L, new byte[] {1, 2}, new byte[] {3}));
        assertTrue(map.values().remove(new byte[] {3}));

        final StateMap<Long, Blob> blobs = mapOf(Blob.class, new Blob(given));
        assertFalse(blobs.remove(1L, new Blob(new byte[] {9})));
        assertTrue(blobs.remove(1L, new Blob(given.clone())));
        assertNull(blobs.get(1L));
    }

    private static void assertUnmodifiable(All value) {
        for (final Collection<String> all : List.of(value.listed(), value.distinct(), value.list(), value.deque(),
            value.set(), value.sequencedSet(), value.sortedSet(), value.navigableSet(), value.list().subList(0, 2),
            value.list().reversed(), value.deque().reversed(), value.sequencedSet().reversed(),
            value.sortedSet().headSet("y"), value.navigableSet().descendingSet(), value.map().get("a"),
            ((Inner) value.optional().orElseThrow()).list(), value.vector().getFirst().list())) {
            assertRefused(() -> all.add("c"));
            assertRefusesRemovals(all);
        }
        for (final Map<String, List<String>> map : List.of(value.map(), value.sequencedMap(), value.sortedMap(),
            value.navigableMap(), value.sequencedMap().reversed(), value.sortedMap().tailMap("a"),
            value.navigableMap().descendingMap())) {
            assertRefused(() -> map.put("c", list()));
            assertRefused(() -> map.computeIfAbsent("c", key -> list()));
            assertRefused(() -> map.entrySet().iterator().next().setValue(list()));
            List.of(map.keySet(), map.values(), map.entrySet()).forEach(StateMapCopiesTest::assertRefusesRemovals);
        }
        assertRefused(() -> value.list().set(0, "x"));
        assertRefused(() -> value.deque().pollLast());
        assertRefused(() -> value.deque().offerFirst("x"));
        assertRefused(() -> value.sequencedSet().removeFirst());
        assertRefused(() -> value.navigableSet().pollFirst());
        assertRefused(() -> value.sequencedMap().pollFirstEntry());
        assertRefused(() -> value.sortedMap().firstEntry().setValue(list()));
        assertRefused(() -> value.navigableMap().pollLastEntry());
        assertEquals(all(), value);
    }

    private static void assertRefusesRemovals(Collection<?> all) {
        final Iterator<?> elements = all.iterator();
        final Object first = elements.next();
        assertRefused(elements::remove);
        assertRefused(() -> all.remove(first));
        assertRefused(() -> all.removeIf(any -> true));
        assertRefused(all::clear);
    }

    private static void assertRefused(Executable change) {
        assertThrows(UnsupportedOperationException.class, change);
    }

    private static <V> StateMap<Long, V> mapOf(Class<V> type, V value) {
        final StateMap<Long, V> map = StateMap.of(Long.class, type);
        map.put(1L, value);
        return map;
    }

    /** Returns a value whose collections are all modifiable. */
    private static All all() {
        return new All(list(), set(), list(), new LinkedList<>(list()), set(), set(), set(), set(), map(), map(), map(),
            map(), Optional.of(new Inner(list())), TreePVector.singleton(new Inner(list())));
    }

    private static List<String> list() {
        return new ArrayList<>(List.of("a", "b"));
    }

    private static NavigableSet<String> set() {
        return new TreeSet<>(list());
    }

    private static NavigableMap<String, List<String>> map() {
        return new TreeMap<>(Map.of("a", list(), "b", list()));
    }
}
