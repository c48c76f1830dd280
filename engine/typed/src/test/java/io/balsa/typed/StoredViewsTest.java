package io.balsa.typed;

import static io.balsa.typed.SampleMaps.assertRefused;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

import io.balsa.typed.internal.codec.Cbor;
import io.balsa.typed.internal.codec.CodecInsides;
import io.balsa.typed.internal.codec.DigestWalk;
import io.balsa.typed.internal.codec.Jackson;
import io.balsa.typed.internal.codec.Shape;
import io.balsa.typed.internal.codec.StorableTypes;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Writes the views of a {@link FrozenMap}, whose bytes are copied from its pages. */
class StoredViewsTest {
    private static final AtomicInteger CONSTRUCTIONS = new AtomicInteger();
    /** Fills three levels of pages. */
    private static final int ENTRIES = 1_500;

    sealed interface Note {}

    record Text(List<String> lines) implements Note {
        Text {
            CONSTRUCTIONS.incrementAndGet();
        }
    }

    record Page(Map<Integer, Text> all) {}

    record SortedPage(SortedMap<Integer, Text> all) {}

    record Chain(@Nullable Chain next) {}

    private final StateMap<Integer, Text> map = StateMap.of(Integer.class, Text.class);
    private final FrozenMap<Integer, Text> frozen;

    StoredViewsTest() {
        for (int key = 0; key < ENTRIES; key++) {
            map.put(2 * key, new Text(List.of("line " + key, "x".repeat(key % 100 == 0 ? 2_000 : key % 70))));
        }
        frozen = map.freeze();
    }

    @Test
    void eachViewHasTheBytesAndTheDigestOfItsEntries() {
        final RecordCodec<Page> codec = RecordCodec.of(Page.class);
        final Shape shape = new StorableTypes(Jackson.types().constructType(Page.class), FrozenMap::shape).shape();
        final SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 40; round++) {
            final int from = random.nextInt(-2, 2 * ENTRIES + 2);
            final int to = from + (random.nextInt(2 * ENTRIES) >> random.nextInt(14));
            final NavigableMap<Integer, Text> ascending = switch (round % 8) {
                case 0 -> frozen.headMap(from, random.nextBoolean());
                case 1 -> frozen.tailMap(from, random.nextBoolean());
                case 2 -> frozen.subMap(from & ~1, false, from & ~1, false);
                default -> frozen.subMap(from, random.nextBoolean(), to, random.nextBoolean());
            };
            for (final Map<Integer, Text> view : List.of(ascending, ascending.descendingMap())) {
                final Page plain = new Page(new LinkedHashMap<>(view));
                assertArrayEquals(codec.encodeExact(plain), codec.encodeExact(new Page(view)));
                assertEquals(shape.digest(plain, DigestWalk.NONE), shape.digest(new Page(view), DigestWalk.NONE));
            }
        }
    }

    @Test
    void noEntryIsDecoded() {
        final RecordCodec<SortedPage> codec = RecordCodec.of(SortedPage.class);
        final SortedPage page = new SortedPage(frozen.subMap(100, 300));
        final int before = CONSTRUCTIONS.get();
        codec.encodeExact(page);
        codec.records().forEach(CodecInsides::compile);
        final byte[] bytes = codec.encodeExact(page);
        assertEquals(before, CONSTRUCTIONS.get());
        assertEquals(page, codec.decode(bytes));
    }

    @Test
    void aConstructorMayLookBeyondTheBoundsOfTheViewThatItKeeps() {
        record Tail(NavigableMap<Integer, Text> all) {
            Tail {
                assertTrue(all.headMap(0, false).isEmpty());
                all = all.tailMap(10, true);
            }
        }
        final RecordCodec<Tail> codec = RecordCodec.of(Tail.class);
        assertEquals(frozen.tailMap(10), codec.decode(codec.encodeExact(new Tail(frozen))).all());
    }

    @Test
    void aViewUnderOtherTypesIsEncodedAnew() {
        record Notes(Map<Integer, ? extends Note> all) {}
        final RecordCodec<Notes> codec = RecordCodec.of(Notes.class);
        assertArrayEquals(codec.encodeExact(new Notes(new TreeMap<>(frozen.headMap(20)))),
            codec.encodeExact(new Notes(frozen.headMap(20))));
    }

    @Test
    void aLiveViewAndADescendingOneOfASortedTypeAreRefused() {
        final RecordCodec<SortedPage> codec = RecordCodec.of(SortedPage.class);
        assertRefused("later commands change", () -> codec.encodeExact(new SortedPage(map.headMap(20))));
        assertRefused("SortedPage.all", () -> codec.encodeExact(new SortedPage(frozen.descendingMap())));
    }

    @Test
    void onlyTheEntriesOfTheViewCountAgainstTheLimitOfDepth() {
        record Chains(Map<Integer, Chain> all) {}
        final RecordCodec<Chains> codec = RecordCodec.of(Chains.class);
        final StateMap<Integer, Chain> chains = StateMap.of(Integer.class, Chain.class);
        Chain deep = new Chain(null);
        chains.put(1, deep);
        for (int depth = 1; depth < Cbor.MAX_DEPTH - 1; depth++) {
            deep = new Chain(deep);
        }
        chains.put(2, deep);
        assertArrayEquals(codec.encodeExact(new Chains(Map.of(1, new Chain(null)))),
            codec.encodeExact(new Chains(chains.freeze().headMap(2))));
        assertRefused("nested more than", () -> codec.encodeExact(new Chains(chains.freeze().tailMap(2))));
    }
}
