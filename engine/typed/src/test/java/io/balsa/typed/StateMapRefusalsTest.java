package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

import io.balsa.node.BalsaNode;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.StorageException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A {@link StateMap} stays out of all that is stored or returned, and refuses types whose changes it would lose. */
class StateMapRefusalsTest {
    /** Puts a map or one of its views under each type that can declare it. */
    private static final List<Function<NavigableMap<String, Long>, Holder>> HOLDERS = List.of(AsMap::new, AsSorted::new,
        map -> new AsMap(map.descendingMap()), map -> new AsSorted(map.headMap("b")),
        map -> new AsMap(map.subMap("x", "y")), map -> new AsSet(map.keySet()),
        map -> new AsSet(map.descendingKeySet().tailSet("b")), map -> new AsValues(map.values()),
        map -> new AsValues(map.sequencedValues()), map -> new AsValues(map.sequencedValues().reversed()),
        map -> new Deep(List.of(Optional.of(map))));

    sealed interface Holder {}

    record AsMap(Map<String, Long> all) implements Holder {}

    record AsSorted(SortedMap<String, Long> all) implements Holder {}

    record AsSet(Set<String> all) implements Holder {}

    record AsValues(Collection<Long> all) implements Holder {}

    record Deep(List<Optional<Map<String, Long>>> all) implements Holder {}

    record Live(StateMap<String, Long> sums) {}

    record Box<T>(T content) {}

    record WithList(ArrayList<String> all) {}

    record WithLinkedSet(LinkedHashSet<String> all) {}

    record WithTreeSet(TreeSet<String> all) {}

    record WithEnumSet(EnumSet<DayOfWeek> all) {}

    record WithLinkedMap(LinkedHashMap<String, Long> all) {}

    record WithTreeMap(Optional<List<TreeMap<String, Long>>> all) {}

    record WithEnumMap(EnumMap<DayOfWeek, Long> all) {}

    record Around(Map<String, WithList[]> inner) {}

    record MutableKey(ArrayList<String> all) implements Comparable<MutableKey> {
        @Override
        public int compareTo(MutableKey other) {
            return all.toString().compareTo(other.all.toString());
        }
    }

    private abstract static class Returning<S> implements TypedMachine<Long, Holder, S> {
        private final S state;

        Returning(S state) {
            this.state = state;
        }

        @Override
        public Holder apply(Long command) {
            return new AsSet(Set.of());
        }

        @Override
        public S snapshot() {
            return state;
        }

        @Override
        public void restore(S restored) {
        }
    }

    private final StateMap<String, Long> sums = StateMap.of(String.class, Long.class);

    StateMapRefusalsTest() {
        sums.putAll(Map.of("a", 1L, "b", 2L));
    }

    @Test
    void theStartRefusesTheType() {
        assertRefused("freeze()", () -> TypedNode.stateMachine(new Returning<StateMap<String, Long>>(sums) {
        }));
        assertRefused("freeze()", () -> TypedNode.stateMachine(new Returning<Live>(new Live(sums)) {
        }));
        assertRefused("freeze()", () -> StateMap.of(Long.class, Live.class));
    }

    @Test
    void writingRefusesTheMapAndEachViewWhateverTheDeclaredType() {
        final RecordCodec<Holder> codec = RecordCodec.of(Holder.class);
        final StateMap<Long, Holder> outer = StateMap.of(Long.class, Holder.class);
        for (final Function<NavigableMap<String, Long>, Holder> holder : HOLDERS) {
            final Holder live = holder.apply(sums);
            assertRefused("freeze()", () -> codec.encode(live));
            assertRefused("freeze()", () -> codec.exact().encode(live));
            assertRefused("freeze()", () -> outer.put(1L, live));
            assertSnapshotsRefuse(live);
            assertRefused("freeze()", () -> machineOf(live).replies().encode(live));
        }
    }

    @Test
    void theSameViewsOfAFrozenMapAreStored() throws IOException {
        final RecordCodec<Holder> codec = RecordCodec.of(Holder.class);
        for (final Function<NavigableMap<String, Long>, Holder> holder : HOLDERS) {
            final Holder read = codec.decode(snapshot(holder.apply(sums.freeze())));
            assertEquals(holder.apply(new TreeMap<>(sums)).toString(), read.toString());
        }
    }

    @Test
    void aSnapshotRefusesTheMapBehindAWrapper() {
        assertSnapshotsRefuse(new AsMap(Collections.unmodifiableMap(sums)));
        assertSnapshotsRefuse(new AsSet(Collections.unmodifiableMap(sums).keySet()));
        assertSnapshotsRefuse(new AsValues(Collections.unmodifiableCollection(sums.values())));
        assertEquals(List.of("a", "b"), List.copyOf(sums.keySet()), "the writer's thread may walk it again");
        sums.clear();
        assertSnapshotsRefuse(new AsMap(Collections.unmodifiableMap(sums)));
    }

    @Test
    @Tag("system")
    void aReadOrLookReturnsNeitherTheMapNorAView(@TempDir Path dir) {
        try (TypedNode<Long, Holder> node =
            TypedNode.start(BalsaNode.development(dir), new Returning<Long>(0L) {
            })) {
            for (final Object live : List.of(sums, sums.tailMap("b"), sums.keySet(), sums.values(), sums.entrySet(),
                sums.sequencedValues(), sums.sequencedEntrySet(), sums.sequencedEntrySet().reversed())) {
                assertRefused("freeze()", () -> node.read(() -> live, PATIENCE));
                assertRefused("freeze()", () -> node.look(() -> live, Reading.STALE, PATIENCE));
            }
            assertEquals(Map.of("b", 2L), node.read(() -> sums.freeze().tailMap("b"), PATIENCE));
            assertEquals(sums,
                assertInstanceOf(LookOutcome.Seen.class, node.look(sums::freeze, Reading.STALE, PATIENCE)).value());
        }
    }

    @Test
    void ofRefusesAMutableDeclaredTypeAtAnyDepth() {
        for (final Class<?> type : List.of(WithList.class, WithLinkedSet.class, WithTreeSet.class, WithEnumSet.class,
            WithLinkedMap.class, WithTreeMap.class, WithEnumMap.class)) {
            assertRefused(type.getSimpleName() + ".all", () -> StateMap.of(Long.class, type));
        }
        assertRefused("WithList.all (ArrayList)", () -> StateMap.of(Long.class, Around.class));
        assertRefused("declare an interface", () -> StateMap.of(MutableKey.class, Long.class));
    }

    @Test
    void ofAdvisesARecordForAGenericClass() {
        for (final Class<?> type : List.of(List.class, ArrayList.class, Optional.class, Box.class, Box[].class,
            FrozenMap.class)) {
            assertRefused("declare a record", () -> StateMap.of(Long.class, type));
        }
    }

    @Test
    @SuppressWarnings({"unchecked", "rawtypes"}) // the compiler refuses a key without an order
    void ofRefusesWhatItCannotStoreOrSortAndBoxesPrimitives() {
        assertRefused("cannot be stored", () -> StateMap.of(Long.class, StringBuilder.class));
        assertRefused("cannot be stored", () -> StateMap.of(Long.class, Object.class));
        assertRefused("implement Comparable", () -> StateMap.of((Class) AsSet.class, Long.class));

        final StateMap<Integer, Long> boxed = StateMap.of(int.class, long.class);
        boxed.put(1, 2L);
        assertEquals(Map.of(1, 2L), boxed);
    }

    private static void assertSnapshotsRefuse(Holder state) {
        final String message = assertThrows(StorageException.class, () -> snapshot(state)).getMessage();
        assertTrue(message.contains("freeze()"), message);
    }

    private static byte[] snapshot(Holder state) throws IOException {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        machineOf(state).freeze().orElseThrow().writeTo(out);
        return out.toByteArray();
    }

    private static EncodedMachine<Long, Holder, Holder> machineOf(Holder state) {
        return EncodedMachine.of(new Returning<Holder>(state) {
        });
    }

    private static void assertRefused(String part, Executable call) {
        final String message = assertThrows(IllegalArgumentException.class, call).getMessage();
        assertTrue(message.contains(part), message);
    }
}
