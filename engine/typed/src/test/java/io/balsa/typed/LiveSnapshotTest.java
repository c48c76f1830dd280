package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.AbstractList;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.StateMachine.View;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.spi.Versioned;
import io.balsa.typed.internal.codec.DigestWalk;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/** Checks that a snapshot holds the state of its freeze, even if {@code snapshot()} has copied nothing. */
class LiveSnapshotTest {
    sealed interface Part {}

    record Numbers(List<Long> all) implements Part {}

    record Sums(Map<String, Long> all) implements Part {}

    record Bag(Collection<Long> all) implements Part {}

    record Queue(Deque<Long> all) implements Part {}

    record Grid(long[][] rows, byte[] bytes) implements Part {}

    record Maybe(Optional<Part> part) implements Part {}

    record Many(List<Part> parts) implements Part {}

    record Named(Map<String, Part> parts) implements Part {}

    record Keyed(Map<Part, Long> counts, Set<Part> seen) implements Part {}

    record Sorted(SortedMap<String, Long> all) implements Part {}

    record Kept(FrozenMap<String, Long> frozen, TreePMap<String, Long> persistent) implements Part {}

    /** Cannot be stored, since its constructor changes it. */
    record Prefixed(String id, List<Long> all) implements Part {
        Prefixed {
            id = "acct-" + id;
        }
    }

    /** Has only the former form, since its creator undoes what its constructor changes. */
    record Shifted(long[] all) {
        Shifted {
            all = LongStream.of(all).map(number -> number + 1).toArray();
        }

        @JsonCreator
        static Shifted of(long[] stored) {
            return new Shifted(LongStream.of(stored).map(number -> number - 1).toArray());
        }

        @JsonValue
        long[] stored() {
            return all;
        }
    }

    record Growing(List<Growing> parts, @Since(1) String note) {}

    private abstract static class Holder<S> implements TypedMachine<Long, Long, S> {
        private S state;

        @Override
        public Long apply(Long command) {
            return command;
        }

        @Override
        public S snapshot() {
            return state;
        }

        @Override
        public void restore(S restored) {
            state = restored;
        }

        View freeze(S present) {
            restore(present);
            final StateMachine<Long> machine = TypedNode.stateMachine(this);
            machine.versioned().ifPresent(versions -> versions.onVersion(0, 0));
            return machine.freeze().orElseThrow();
        }
    }

    private static final class Parts extends Holder<Part> {}

    private static final class Growth extends Holder<Growing> implements Versioned {
        @Override
        public int newestVersion() {
            return 1;
        }

        @Override
        public void onVersion(int from, int to) {
        }
    }

    /** Counts the elements that were read. */
    private static final class OwnList extends AbstractList<Long> {
        private int reads;

        @Override
        public Long get(int index) {
            reads++;
            return (long) index;
        }

        @Override
        public int size() {
            return 300;
        }
    }

    private static final RecordCodec<Part> CODEC = RecordCodec.of(Part.class);

    private static byte[] bytesOf(View view) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        view.writeTo(bytes);
        return bytes.toByteArray();
    }

    private static void assertKeptAfter(Part state, Runnable command) throws IOException {
        final byte[] before = CODEC.encodeExact(state);
        final View view = new Parts().freeze(state);
        command.run();
        assertFalse(Arrays.equals(before, CODEC.encodeExact(state)), "the command has changed the state");
        assertArrayEquals(before, bytesOf(view));
    }

    private static void assertFailsOnlyInWriting(View view, String words) {
        final String message = assertThrows(StorageException.class, () -> bytesOf(view)).getMessage();
        assertTrue(message.contains(words), message);
    }

    private static List<Long> numbers(int count) {
        return new ArrayList<>(LongStream.range(0, count).boxed().toList());
    }

    private static StateMap<String, Long> stateMap(int count) {
        final StateMap<String, Long> map = StateMap.of(String.class, Long.class);
        numbers(count).forEach(number -> map.put("n" + number, number));
        return map;
    }

    @Test
    void aStateThatIsACollectionKeepsItsEntries() throws IOException {
        final Map<String, Long> sums = new TreeMap<>(Map.of("ada", 5L));
        final Holder<Map<String, Long>> machine = new Holder<>() {
        };
        final byte[] before = bytesOf(machine.freeze(Map.copyOf(sums)));
        final View view = machine.freeze(sums);
        sums.merge("ada", 7L, Long::sum);
        assertArrayEquals(before, bytesOf(view));
    }

    @Test
    void eachMutableClassOfTheJdkIsKept() throws IOException {
        final List<Long> list = numbers(3);
        assertKeptAfter(new Numbers(list), () -> list.add(9L));
        assertKeptAfter(new Numbers(list.subList(0, 2)), () -> list.set(0, 8L));
        final Long[] array = {1L, 2L};
        assertKeptAfter(new Numbers(Arrays.asList(array)), () -> array[0] = 7L);
        final Deque<Long> queue = new ArrayDeque<>();
        assertKeptAfter(new Queue(queue), () -> queue.add(1L));
        final Map<String, Long> shared = new ConcurrentHashMap<>(Map.of("a", 1L));
        assertKeptAfter(new Sums(shared), () -> shared.put("a", 2L));
        assertKeptAfter(new Bag(shared.values()), () -> shared.put("a", 3L));
        final TreeMap<String, Long> sorted = new TreeMap<>(Map.of("a", 1L, "b", 2L));
        assertKeptAfter(new Sums(sorted.descendingMap()), () -> sorted.put("c", 3L));
        assertKeptAfter(new Sorted(sorted), sorted::pollFirstEntry);
    }

    @Test
    void aSubclassOfOneIsKept() throws IOException {
        final Map<String, Long> cache = new LinkedHashMap<>(16, 0.75f, true) {
            private static final long serialVersionUID = 1L;

            @Override
            protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
                return size() > 2;
            }
        };
        cache.put("a", 1L);
        cache.put("b", 2L);
        assertKeptAfter(new Sums(cache), () -> cache.put("c", 3L));
    }

    @Test
    void anUnmodifiableViewIsKept() throws IOException {
        for (final int size : new int[] {1, 300}) {
            final List<Long> list = numbers(size);
            assertKeptAfter(new Numbers(Collections.unmodifiableList(list)), () -> list.add(9L));
            assertKeptAfter(new Numbers(Collections.unmodifiableList(Collections.synchronizedList(list))),
                () -> list.add(9L));
            final TreeMap<String, Long> map = new TreeMap<>(stateMap(size));
            assertKeptAfter(new Sorted(Collections.unmodifiableNavigableMap(map)), () -> map.put("a", 1L));
            assertKeptAfter(new Bag(Collections.unmodifiableCollection(map.values())), () -> map.put("a", 2L));
        }
    }

    @Test
    void arraysAreKept() throws IOException {
        final Grid grid = new Grid(new long[][] {{1}, null, {}}, new byte[2]);
        assertKeptAfter(grid, () -> grid.rows()[0][0]++);
        assertKeptAfter(grid, () -> grid.rows()[1] = new long[1]);
        assertKeptAfter(grid, () -> grid.bytes()[1]++);
    }

    @Test
    void aCollectionIsKeptAtAnyDepth() throws IOException {
        final List<Long> list = numbers(1);
        final Part inner = new Numbers(list);
        for (final Part state : List.of(new Maybe(Optional.of(inner)), new Many(List.of(new Numbers(List.of()), inner)),
            new Many(new ArrayList<>(List.of(inner))), new Named(Map.of("a", inner)),
            new Named(new TreeMap<>(Map.of("a", inner))), new Keyed(Map.of(inner, 1L), null),
            new Keyed(null, Collections.singleton(inner)),
            new Many(Collections.nCopies(2, new Maybe(Optional.of(new Many(List.of(inner)))))))) {
            assertKeptAfter(state, () -> list.add(2L));
        }
    }

    @Test
    void frozenPersistentAndOwnCollectionsAreLeftToTheWriter() throws IOException {
        final FrozenMap<String, Long> frozen = stateMap(300).freeze();
        final OwnList own = new OwnList();
        final List<Part> stable = List.of(new Kept(frozen, TreePMap.from(frozen)), new Sums(frozen),
            new Sums(frozen.headMap("n5")), new Sums(TreePMap.from(frozen)), new Numbers(TreePVector.from(numbers(9))),
            new Sums(Collections.unmodifiableMap(frozen)), new Sums(Collections.unmodifiableMap(TreePMap.from(frozen))),
            new Numbers(own), new Numbers(Collections.unmodifiableList(own)), new Numbers(List.of(1L)));
        final Many state = new Many(new ArrayList<>(stable));
        final Many copy = (Many) CODEC.stableCopy(state);
        for (int at = 0; at < stable.size(); at++) {
            assertSame(stable.get(at), copy.parts().get(at));
        }
        final View view = new Parts().freeze(state);
        assertEquals(0, own.reads);
        assertArrayEquals(CODEC.encodeExact(state), bytesOf(view));
    }

    @Test
    void theyAreLeftToItBesideAMutableComponentToo() {
        record Mixed(List<Long> mutable, List<Long> own, FrozenMap<String, Long> frozen) {}
        final OwnList own = new OwnList();
        final Mixed state = new Mixed(numbers(2), own, stateMap(3).freeze());
        final Mixed copy = RecordCodec.of(Mixed.class).stableCopy(state);
        state.mutable().clear();
        assertEquals(numbers(2), copy.mutable());
        assertSame(state.frozen(), copy.frozen());
        assertEquals(0, own.reads);
    }

    @Test
    void aStateOfTheFormerFormIsKept() throws IOException {
        final Shifted state = new Shifted(new long[] {1, 2});
        final View view = new Holder<Shifted>() {
        }.freeze(state);
        state.all()[0] = 9;
        assertArrayEquals(new long[] {2, 3}, RecordCodec.of(Shifted.class).decode(bytesOf(view)).all());
    }

    @Test
    void aStateThatCannotBeStoredFailsWhenItsViewIsWritten() {
        assertFailsOnlyInWriting(new Parts().freeze(new Prefixed("1", numbers(1))), "Prefixed.id would not come back");
        assertFailsOnlyInWriting(new Parts().freeze(new Sorted(new TreeMap<>(Comparator.reverseOrder()))),
            "Sorted.all has a comparator");
        assertFailsOnlyInWriting(new Parts().freeze(new Sums(new LinkedHashMap<>(Collections.singletonMap(null, 1L)))),
            "Sums.all has a null key");
        final Many cycle = new Many(new ArrayList<>());
        cycle.parts().add(cycle);
        assertFailsOnlyInWriting(new Parts().freeze(cycle), "nested more than");
        for (final int size : new int[] {1, 300}) {
            assertFailsOnlyInWriting(new Parts().freeze(new Sums(stateMap(size))), "a StateMap or a view of one");
            assertFailsOnlyInWriting(new Parts().freeze(new Sums(Collections.unmodifiableMap(stateMap(size)))),
                "a StateMap or a view of one");
        }
    }

    @Test
    void theMarksAreThoseOfTheFreeze() throws IOException {
        final Growing state = new Growing(new ArrayList<>(), null);
        final View before = new Growth().freeze(state);
        state.parts().add(new Growing(null, "new"));
        final View after = new Growth().freeze(state);
        state.parts().clear();
        assertEquals(state, RecordCodec.of(Growing.class).decode(bytesOf(before)));
        assertFailsOnlyInWriting(after, "Growing.note, which is @Since(1)");
    }

    @Test
    void aCopyHasTheBytesAndTheDigestOfItsOrigin() {
        final RecordCodec<TypedContentsTest.Rich> codec = RecordCodec.of(TypedContentsTest.Rich.class);
        final SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 500; i++) {
            final TypedContentsTest.Rich state = codec.sample(random);
            final TypedContentsTest.Rich copy = codec.stableCopy(state);
            assertArrayEquals(codec.encodeExact(state), codec.encodeExact(copy));
            assertEquals(codec.shape().digest(state, DigestWalk.NONE), codec.shape().digest(copy, DigestWalk.NONE));
        }
    }
}
