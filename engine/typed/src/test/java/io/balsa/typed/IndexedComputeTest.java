package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Test;

/** An index learns the keys of a replaced value from the copy that {@code compute} has decoded, if that is sound. */
class IndexedComputeTest {
    private static final AtomicInteger CONSTRUCTIONS = new AtomicInteger();

    record Counted(int number) {
        Counted {
            CONSTRUCTIONS.incrementAndGet();
        }
    }

    record Blob(Optional<byte[]> bytes) {}

    record Tags(List<String> all) {
        Tags {
            all = new ArrayList<>(all);
        }
    }

    @Test
    void anIndexAddsNoDecodingOfAnImmutableValue() {
        final StateMap<Integer, Counted> map = StateMap.of(Integer.class, Counted.class);
        map.put(1, new Counted(1));
        final int plain = constructionsOfCompute(map);
        final StateIndex<Integer, Integer> index = map.index(Integer.class, (key, value) -> List.of(value.number()));
        assertEquals(plain, constructionsOfCompute(map));
        assertEquals(List.of(new StateIndex.Entry<>(3, 1)), List.copyOf(index));
    }

    @Test
    void aFunctionMayReplaceItsOwnEntry() {
        final StateMap<Integer, String> map = StateMap.of(Integer.class, String.class);
        final StateIndex<String, Integer> index = map.index(String.class, (key, value) -> List.of(value));
        map.put(1, "first");
        map.compute(1, (key, old) -> map.put(key, "second") + " and third");
        assertEquals(List.of(new StateIndex.Entry<>("first and third", 1)), List.copyOf(index));
    }

    @Test
    void aFunctionMayChangeTheArrayThatItGets() {
        final StateMap<Integer, Blob> map = StateMap.of(Integer.class, Blob.class);
        final StateIndex<Byte, Integer> index =
            map.index(Byte.class, (key, blob) -> List.of(blob.bytes().orElseThrow()[0]));
        map.put(1, new Blob(Optional.of(new byte[1])));
        map.computeIfPresent(1, (key, old) -> {
            old.bytes().orElseThrow()[0] = 7;
            return old;
        });
        assertEquals(List.of(new StateIndex.Entry<>((byte) 7, 1)), List.copyOf(index));
    }

    @Test
    void aFunctionMayChangeAListThatAConstructorHasMade() {
        final StateMap<Integer, Tags> map = StateMap.of(Integer.class, Tags.class);
        final StateIndex<String, Integer> index = map.index(String.class, (key, tags) -> tags.all());
        map.put(1, new Tags(List.of("old")));
        map.computeIfPresent(1, (key, old) -> {
            old.all().set(0, "new");
            return old;
        });
        assertEquals(List.of(new StateIndex.Entry<>("new", 1)), List.copyOf(index));
    }

    private static int constructionsOfCompute(StateMap<Integer, Counted> map) {
        final int before = CONSTRUCTIONS.get();
        map.computeIfPresent(1, (key, old) -> new Counted(old.number() + 1));
        return CONSTRUCTIONS.get() - before;
    }
}
