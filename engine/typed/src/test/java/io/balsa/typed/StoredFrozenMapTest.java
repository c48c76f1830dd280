package io.balsa.typed;

import static io.balsa.typed.SampleMaps.assertRefused;
import static io.balsa.typed.SampleMaps.codec;
import static io.balsa.typed.SampleMaps.frozen;
import static io.balsa.typed.SampleMaps.restoredHash;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import io.balsa.typed.internal.codec.Cbor;
import io.balsa.typed.internal.codec.CodecInsides;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** Writes and reads {@link FrozenMap}s, which have the bytes of any other map in both forms. */
class StoredFrozenMapTest {
    private static final AtomicInteger CONSTRUCTIONS = new AtomicInteger();

    sealed interface Note {}

    record Text(String text) implements Note {}

    record Tags(List<String> tags) implements Note {}

    record Counted(int number) implements Note {
        Counted {
            CONSTRUCTIONS.incrementAndGet();
        }
    }

    record Folder(FrozenMap<String, Folder> children, List<Note> notes) {}

    record PlainFolder(Map<String, PlainFolder> children, List<Note> notes) {}

    record Chain(Chain next) {}

    private static <T> List<byte[]> bothForms(RecordCodec<T> codec, T value) {
        return List.of(codec.encodeExact(value), codec.encodeFormer(value, true));
    }

    private static FrozenMap<Integer, Counted> counted() {
        final StateMap<Integer, Counted> map = StateMap.of(Integer.class, Counted.class);
        IntStream.range(0, 1_000).forEach(key -> map.put(key, new Counted(key)));
        return map.freeze();
    }

    private static int constructionsIn(Runnable call) {
        final int before = CONSTRUCTIONS.get();
        call.run();
        return CONSTRUCTIONS.get() - before;
    }

    private static Chain chain(int links) {
        Chain chain = null;
        for (int link = 0; link < links; link++) {
            chain = new Chain(chain);
        }
        return chain;
    }

    @Test
    void itHasTheBytesOfOtherMapsUnderEachDeclaredType() throws IOException {
        for (final int size : new int[] {0, 1, 3_000}) {
            final SortedMap<String, Note> notes = new TreeMap<>();
            IntStream.range(0, size).forEach(i -> notes.put("n\u00e4me" + i,
                i % 2 == 0 ? new Text("x".repeat(i % 500 == 0 ? 20_000 : i % 9)) : new Tags(List.of("t" + i))));
            final FrozenMap<String, Note> frozen = frozen(String.class, Note.class, notes);
            final List<byte[]> expected = bothForms(codec(TreePMap.class, String.class, Note.class),
                TreePMap.from(notes));
            for (final Class<?> kind : List.of(FrozenMap.class, Map.class, SortedMap.class, NavigableMap.class,
                SequencedMap.class)) {
                final RecordCodec<Map<String, Note>> codec = codec(kind, String.class, Note.class);
                final ByteArrayOutputStream stream = new ByteArrayOutputStream();
                codec.writeExact(frozen, stream);
                assertArrayEquals(expected.getFirst(), stream.toByteArray());
                assertArrayEquals(expected.getFirst(), codec.encodeExact(frozen));
                assertEquals(notes, assertInstanceOf(kind, codec.read(new ByteArrayInputStream(expected.getFirst()))));
            }
            final RecordCodec<Map<String, Note>> codec = codec(FrozenMap.class, String.class, Note.class);
            assertArrayEquals(expected.getLast(), codec.encode(frozen));
            assertEquals(notes, assertInstanceOf(FrozenMap.class, codec.decode(expected.getLast())));
        }
    }

    @Test
    void sampledRecursiveValuesHaveTheBytesOfPlainOnesInBothForms() {
        final RecordCodec<Folder> codec = RecordCodec.of(Folder.class);
        final RecordCodec<PlainFolder> plain = RecordCodec.of(PlainFolder.class);
        assertEquals(List.of(), SampleMaps.doubtsOf(Folder.class));
        final SplittableRandom random = new SplittableRandom(1);
        int nested = 0;
        for (int i = 0; i < 100; i++) {
            final Folder folder = codec.sample(random);
            final List<byte[]> forms = bothForms(codec, folder);
            assertArrayEquals(forms.toArray(), bothForms(plain, plain.decode(forms.getFirst())).toArray());
            forms.forEach(bytes -> assertEquals(folder, codec.decode(bytes)));
            nested += folder.children() != null && folder.children().values().stream()
                .anyMatch(child -> child.children() != null && !child.children().isEmpty()) ? 1 : 0;
        }
        assertTrue(nested > 10, nested + " samples had entries in a map within a map");
        new BothCodecs<>(Folder.class).compareSamples(10, random);
    }

    @Test
    void guardedCollectionsHaveTheFormerBytesOfPlainOnes() {
        record Value(Set<Note> set, Map<Long, Note> map, SortedMap<Long, Note> sorted,
                     Deque<Note> deque, List<Set<Note>> list, Optional<Set<Note>> optional,
                     Map<Long, Set<Note>> sets) {}
        final Set<Note> set = Set.of(new Text("a"));
        final Map<Long, Note> map = Map.of(1L, new Text("b"));
        final Value value = new Value(set, map, new TreeMap<>(map), new ArrayDeque<>(set), List.of(set),
            Optional.of(set), Map.of(1L, set));
        final FrozenMap<Long, Value> frozen = frozen(Long.class, Value.class, Map.of(1L, value));
        assertArrayEquals(codec(Map.class, Long.class, Value.class).encodeFormer(Map.of(1L, value), true),
            codec(FrozenMap.class, Long.class, Value.class).encodeFormer(frozen, true));
        final RecordCodec<Value> replies = RecordCodec.of(Value.class);
        assertArrayEquals(replies.encodeFormer(value, true), replies.encodeFormer(frozen.get(1L), true));
    }

    @Test
    void nestedMapsAreDecodedOnceAtAnyDepth() {
        PlainFolder folder = new PlainFolder(Map.of(), List.of(new Counted(1)));
        for (int level = 0; level < 16; level++) {
            folder = new PlainFolder(Map.of("child", folder), List.of());
        }
        final byte[] bytes = RecordCodec.of(PlainFolder.class).encodeExact(folder);
        assertEquals(2, constructionsIn(() -> RecordCodec.of(Folder.class).decode(bytes)), "a reading and a check");
    }

    @Test
    void theBytesAreCopiedOnlyForTheMapsOwnTypes() {
        record Wider(Map<Integer, ? extends Note> all) {}
        final FrozenMap<Integer, Counted> frozen = counted();
        for (final Class<?> kind : List.of(FrozenMap.class, Map.class, SortedMap.class)) {
            assertEquals(0, constructionsIn(() -> codec(kind, Integer.class, Counted.class).encodeExact(frozen)));
        }
        final RecordCodec<Wider> wider = RecordCodec.of(Wider.class);
        assertArrayEquals(wider.encodeExact(new Wider(new TreeMap<>(frozen))), wider.encodeExact(new Wider(frozen)),
            "each value gains the name of its case");
    }

    @Test
    void aMapOfNarrowerTypesIsDigestedAndRestoredAsTheDeclaredOne() {
        record Wider(FrozenMap<Integer, ? extends Note> all) {}
        final FrozenMap<Integer, Counted> narrow = counted();
        final StateMap<Integer, Note> notes = StateMap.of(Integer.class, Note.class);
        notes.restore(narrow);
        assertEquals(narrow, notes);
        assertEquals(restoredHash(Integer.class, Note.class, new HashMap<>(narrow)), notes.hash());
        assertEquals(restoredHash(Integer.class, Wider.class, Map.of(1, new Wider(notes.freeze()))),
            restoredHash(Integer.class, Wider.class, Map.of(1, new Wider(narrow))));
    }

    @Test
    void theCheckOfAnEnclosingConstructorDoesNotWalkTheMap() {
        record State(FrozenMap<Integer, Counted> frozen, Map<Integer, Counted> map, SortedMap<Integer, Counted> sorted,
                     Optional<FrozenMap<Integer, Counted>> optional, List<Map<Integer, Counted>> list) {}
        record Sorting(FrozenMap<Integer, Counted> frozen, Map<Integer, Counted> map,
                       SortedMap<Integer, Counted> sorted, List<String> names) {
            Sorting {
                Collections.sort(names);
            }
        }
        record Both(State state, Sorting sorting) {}
        final FrozenMap<Integer, Counted> all = counted();
        final Both both = new Both(new State(all, all, all, Optional.of(all), List.of(all)),
            new Sorting(all, all, all, new ArrayList<>(List.of("b", "a"))));
        final RecordCodec<Both> codec = RecordCodec.of(Both.class);
        assertEquals(0, constructionsIn(() -> codec.encodeExact(both)));
        codec.records().forEach(CodecInsides::compile);
        assertTrue(codec.records().stream().allMatch(CodecInsides::isCompiled));
        assertEquals(0, constructionsIn(() -> codec.encodeExact(both)));
        assertEquals(both, codec.decode(codec.encodeExact(both)));
    }

    @Test
    void copiedBytesCountAgainstTheLimitOfDepth() {
        record State(FrozenMap<String, Chain> chains) {}
        record Plain(Map<String, Chain> chains) {}
        final RecordCodec<Map<String, Chain>> alone = codec(FrozenMap.class, String.class, Chain.class);
        final RecordCodec<State> within = RecordCodec.of(State.class);
        final StateMap<String, Chain> map = StateMap.of(String.class, Chain.class);
        assertRefused("nested more than", () -> map.put("deepest", chain(Cbor.MAX_DEPTH)));
        map.put("deep", chain(Cbor.MAX_DEPTH - 2));
        map.put("flat", chain(1)); // a restore reads it last
        final byte[] fitting = within.encodeExact(new State(map.freeze()));
        assertArrayEquals(fitting, RecordCodec.of(Plain.class).encodeExact(new Plain(new TreeMap<>(map))));
        assertArrayEquals(fitting, within.encodeExact(within.decode(fitting)));

        map.put("deepest", chain(Cbor.MAX_DEPTH - 1));
        final StateMap<String, Chain> restored = StateMap.of(String.class, Chain.class);
        restored.restore(alone.decode(alone.encodeExact(map.freeze())));
        for (final StateMap<String, Chain> each : List.of(map, restored)) {
            assertRefused("nested more than", () -> within.encodeExact(new State(each.freeze())));
            each.remove("deepest");
            assertArrayEquals(fitting, within.encodeExact(new State(each.freeze())));
        }
    }

    @Test
    void theDepthOfAMapWithinAValueCountsToo() {
        record Shelf(FrozenMap<String, Chain> chains) {}
        record State(FrozenMap<String, Shelf> shelves) {}
        final StateMap<String, Chain> chains = StateMap.of(String.class, Chain.class);
        final StateMap<String, Shelf> shelves = StateMap.of(String.class, Shelf.class);
        final RecordCodec<State> codec = RecordCodec.of(State.class);
        chains.put("deep", chain(Cbor.MAX_DEPTH - 2));
        assertRefused("nested more than", () -> shelves.put("shelf", new Shelf(chains.freeze())));
        chains.put("deep", chain(Cbor.MAX_DEPTH - 3));
        shelves.put("shelf", new Shelf(chains.freeze()));
        assertRefused("nested more than", () -> codec.encodeExact(new State(shelves.freeze())));
        chains.put("deep", chain(Cbor.MAX_DEPTH - 4));
        shelves.put("shelf", new Shelf(chains.freeze()));
        final byte[] bytes = codec.encodeExact(new State(shelves.freeze()));
        assertArrayEquals(bytes, codec.encodeExact(codec.decode(bytes)));
    }

    @Test
    void mapsWithinMapsAreReadToTheLimitOfDepth() {
        PlainFolder folder = new PlainFolder(Map.of(), null);
        for (int depth = 2; depth < Cbor.MAX_DEPTH; depth += 2) {
            folder = new PlainFolder(Map.of("child", folder), null);
        }
        final byte[] bytes = RecordCodec.of(PlainFolder.class).encodeExact(folder);
        final RecordCodec<Folder> codec = RecordCodec.of(Folder.class);
        assertArrayEquals(bytes, codec.encodeExact(codec.decode(bytes)));
    }

    @Test
    void theOrderOfTheEntriesMayEndAnywhere() {
        final RecordCodec<Map<String, Long>> before = codec(Map.class, String.class, Long.class);
        final RecordCodec<Map<String, Long>> after = codec(FrozenMap.class, String.class, Long.class);
        for (final int sorted : new int[] {0, 1, 100, 6_000, 7_998, 8_000}) {
            final List<String> names = new ArrayList<>(IntStream.range(1_000, 9_000).mapToObj(i -> "n" + i).toList());
            Collections.shuffle(names.subList(sorted, names.size()), new SplittableRandom(sorted));
            final Map<String, Long> sums = new LinkedHashMap<>();
            names.forEach(name -> sums.put(name, (long) sums.size()));
            final long hash = restoredHash(String.class, Long.class, frozen(String.class, Long.class, sums));
            for (final byte[] bytes : bothForms(before, sums)) {
                final Map<String, Long> read = after.decode(bytes);
                assertArrayEquals(before.encodeExact(new TreeMap<>(sums)), after.encodeExact(read));
                assertEquals(hash, restoredHash(String.class, Long.class, read));
                assertEquals(sums, read);
            }
        }
    }

    record Name(String text) implements Comparable<Name> {
        Name {
            text = text.toLowerCase(Locale.ROOT);
        }

        @Override
        public int compareTo(Name other) {
            return text.compareTo(other.text);
        }
    }

    @Test
    void eachEntryIsEncodedAnewAsItsConstructorsMakeIt() {
        final RecordCodec<Map<Text, Text>> before = codec(Map.class, Text.class, Text.class);
        final RecordCodec<Map<Name, Name>> after = codec(FrozenMap.class, Name.class, Name.class);
        final Map<Text, Text> stored = new LinkedHashMap<>();
        stored.put(new Text("Bob"), new Text("X"));
        stored.put(new Text("ada"), new Text("Y"));
        final FrozenMap<Name, Name> replayed =
            frozen(Name.class, Name.class, Map.of(new Name("bob"), new Name("x"), new Name("ada"), new Name("y")));
        final Map<Name, Name> read = after.decode(before.encodeExact(stored));
        assertArrayEquals(after.encodeExact(replayed), after.encodeExact(read));
        assertEquals(restoredHash(Name.class, Name.class, replayed), restoredHash(Name.class, Name.class, read));
        stored.put(new Text("BOB"), new Text("Z"));
        assertRefused("two keys that compare as equal, so one",
            () -> after.decode(before.encodeExact(stored)));
    }

    @Test
    void aNullValueAndEqualKeysAreRefusedWithTheirPlace() {
        record Before(Map<BigDecimal, Long> sums) {}
        record After(FrozenMap<BigDecimal, Long> sums) {}
        final RecordCodec<After> after = RecordCodec.of(After.class);
        final StateMap<BigDecimal, Long> map = StateMap.of(BigDecimal.class, Long.class);
        map.put(BigDecimal.TEN, 10L);
        Map.of("has a null value, which", Collections.<BigDecimal, Long>singletonMap(BigDecimal.ONE, null),
            "has two keys that compare as equal, so one", Map.of(new BigDecimal("1.0"), 1L, new BigDecimal("1.00"), 2L))
            .forEach((words, sums) -> {
                for (final byte[] bytes : bothForms(RecordCodec.of(Before.class), new Before(sums))) {
                    assertRefused("After.sums", () -> after.decode(bytes));
                    assertRefused(words, () -> after.decode(bytes));
                }
                assertRefused("a map of BigDecimal to Long " + words, () -> map.restore(sums));
                assertEquals(Map.of(BigDecimal.TEN, 10L), map);
            });
    }

    @Test
    void aMapThatTheSnapshotLacksEmptiesTheStateMap() {
        record Before(long count) {}
        record After(long count, FrozenMap<String, Long> sums) {}
        for (final byte[] bytes : bothForms(RecordCodec.of(Before.class), new Before(1))) {
            final StateMap<String, Long> map = StateMap.of(String.class, Long.class);
            final long empty = map.hash();
            map.put("ada", 5L);
            map.restore(RecordCodec.of(After.class).decode(bytes).sums());
            assertEquals(Map.of(), map);
            assertEquals(empty, map.hash());
        }
    }

    @Test
    void keysThatOnlyTheExactFormKeepsAreNamed() {
        record Before(long count) {}
        record After(long count, FrozenMap<Name, Long> sums) {}
        final RecordCodec<After> codec = RecordCodec.of(After.class);
        final After state = new After(1, frozen(Name.class, Long.class, Map.of(new Name("ada"), 5L)));
        assertFalse(SampleMaps.doubtsOf(After.class).isEmpty());
        assertRefused("After.sums", () -> codec.encodeFormer(state, false));
        assertEquals(state, codec.decode(codec.encode(state)));
        assertEquals(new After(1, null), codec.decode(RecordCodec.of(Before.class).encodeFormer(new Before(1), true)));
    }

    @Test
    void annotationsApplyWithinTheFormerForm() {
        record Renamed(@JsonProperty("n") long number) {}
        record State(@JsonProperty("all") FrozenMap<Long, Renamed> entries) {}
        record Plain(Map<Long, Renamed> all) {}
        final Map<Long, Renamed> all = Map.of(1L, new Renamed(2));
        final State state = new State(frozen(Long.class, Renamed.class, all));
        final List<byte[]> forms = bothForms(RecordCodec.of(Plain.class), new Plain(all));
        assertArrayEquals(forms.toArray(), bothForms(RecordCodec.of(State.class), state).toArray());
        forms.forEach(bytes -> assertEquals(state, RecordCodec.of(State.class).decode(bytes)));
    }

    record Cents(long amount) {
        Cents {
            amount *= 100;
        }

        @JsonCreator
        static Cents of(long euros) {
            return new Cents(euros);
        }

        @JsonValue
        long euros() {
            return amount / 100;
        }
    }

    @Test
    void aValueThatOnlyItsAnnotationsPreserveIsRefused() {
        final String words =
            "an entry cannot be stored in a map of String to Cents: Cents.amount would not come back equal";
        final Map<String, Cents> prices = Map.of("ada", new Cents(5));
        final RecordCodec<Map<String, Cents>> plain = codec(Map.class, String.class, Cents.class);
        final byte[] bytes = plain.encodeExact(prices);
        assertEquals(prices, plain.decode(bytes));
        assertRefused(words, () -> frozen(String.class, Cents.class, prices));
        assertRefused(words, () -> codec(FrozenMap.class, String.class, Cents.class).decode(bytes));
    }
}
