package io.balsa.typed;

import static io.balsa.typed.SampleMaps.assertRefused;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.balsa.typed.internal.codec.DigestWalk;
import io.balsa.typed.internal.codec.Jackson;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.pcollections.TreePVector;

/** A value of a {@link StateMap} holds no array but {@code byte[]}, and a list takes the place of each other. */
class StateMapArraysTest {
    private static final TypeReference<List<Long>> LONGS = new TypeReference<>() {
    };

    sealed interface Event {}

    record Visits(long[] hours) implements Event {}

    record Box<T>(T content) {}

    record Deep(Map<String, List<Optional<Event>>> all) {}

    record Boxed(Box<int[][]> board) {}

    record InFrozenMap(FrozenMap<String, String[]> all) {}

    record InVector(TreePVector<Optional<BigDecimal>[]> all) {}

    record Blobs(byte[] one, List<byte[]> more) {}

    record Path(int[] steps) implements Comparable<Path> {
        @Override
        public int compareTo(Path other) {
            return Arrays.compare(steps, other.steps);
        }
    }

    @Test
    void ofNamesTheArrayAndItsList() {
        assertRefused("a StateMap's value cannot hold Visits.hours (long[]): the map hands out copies, so a change to"
            + " that array would be lost; declare List<Long>, which has the same stored bytes and hash",
            () -> StateMap.of(Long.class, Deep.class));
        assertRefused("cannot be long[]: the map hands out copies, so a change to that array would be lost; use"
            + " StateMap.ofGeneric with new TypeReference<List<Long>>() {}",
            () -> StateMap.of(Long.class, long[].class));
        assertRefused("<List<byte[]>>", () -> StateMap.of(Long.class, byte[][].class));
        assertRefused("declare List<List<Integer>>,", () -> StateMap.of(Long.class, Boxed.class));
        assertRefused("InFrozenMap.all (String[])", () -> StateMap.of(Long.class, InFrozenMap.class));
        assertRefused("declare List<Optional<BigDecimal>>,", () -> StateMap.of(Long.class, InVector.class));
        assertRefused("(char[])", () -> StateMap.ofGeneric(Long.class, new TypeReference<List<char[]>>() {
        }));
    }

    @Test
    void bytesAndKeysAreStillTaken() {
        final StateMap<Path, Blobs> map = StateMap.of(Path.class, Blobs.class);
        map.put(new Path(new int[] {1, 2}), new Blobs(new byte[] {3}, List.of(new byte[] {4})));
        assertArrayEquals(new byte[] {4}, map.get(new Path(new int[] {1, 2})).more().getFirst());
        assertRefused("Path.steps", () -> StateMap.of(Path.class, Path.class));
    }

    @Test
    void aMapOfListsOpensTheSnapshotOfAMapOfArrays() {
        final TypeFactory types = Jackson.types();
        final byte[] old = SampleMaps.codec(Map.class, String.class, long[].class)
            .encodeExact(Map.of("key", new long[] {1, 0, -1}));
        assertArrayEquals(new long[] {1, 0, -1},
            SampleMaps.codec(FrozenMap.class, String.class, long[].class).decode(old).get("key"));

        final RecordCodec<Map<String, List<Long>>> snapshots = new RecordCodec<>(types
            .constructParametricType(FrozenMap.class, types.constructType(String.class), types.constructType(LONGS)));
        final StateMap<String, List<Long>> map = StateMap.ofGeneric(String.class, LONGS);
        map.restore(snapshots.decode(old));
        assertEquals(Map.of("key", List.of(1L, 0L, -1L)), map);
        assertEquals(0x9a8418a47fc997cbL, map.hash(), "as 1.7.0 computed it");
        assertArrayEquals(old, snapshots.encodeExact(map.freeze()));
    }

    @Test
    void aListThatIsTheWholeValueIsUnmodifiable() {
        final StateMap<String, List<Long>> map = StateMap.ofGeneric(String.class, LONGS);
        assertThrows(UnsupportedOperationException.class,
            () -> map.computeIfAbsent("key", key -> new ArrayList<>(List.of(0L))).set(0, 1L));
        assertThrows(UnsupportedOperationException.class, () -> map.get("key").add(1L));
        assertEquals(Map.of("key", List.of(0L)), map);
    }

    @Test
    <T> void ofGenericRefusesWhatOfWould() {
        assertRefused("declare an interface",
            () -> StateMap.ofGeneric(Long.class, new TypeReference<ArrayList<Long>>() {
            }));
        assertRefused("cannot be stored", () -> StateMap.ofGeneric(Long.class, new TypeReference<List<T>>() {
        }));
    }

    @TestFactory
    Stream<DynamicTest> aListHasTheBytesAndTheHashOfAnArray() {
        return Stream.concat(new RandomScalars(new SplittableRandom(1)).byType().keySet().stream(),
            Stream.of(boolean.class, short.class, char.class, int.class, long.class, float.class, double.class,
                byte[].class, long[].class, char[].class, DayOfWeek.class, Blobs.class, Event.class,
                OptionalLong.class))
            .map(element -> DynamicTest.dynamicTest(element.getSimpleName(), () -> compare(element.arrayType())));
    }

    private static void compare(Class<?> array) {
        final TypeFactory types = Jackson.types();
        final RecordCodec<Object> arrays = new RecordCodec<>(types.constructParametricType(Box.class, array));
        final RecordCodec<Object> lists = new RecordCodec<>(types.constructParametricType(Box.class, asList(array)));
        final SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 40; i++) {
            final Object value = arrays.sample(random);
            final byte[] bytes = arrays.encodeExact(value);
            final Object listed = lists.decode(bytes);
            assertArrayEquals(bytes, lists.encodeExact(listed));
            assertEquals(arrays.shape().digest(value, DigestWalk.NONE), lists.shape().digest(listed, DigestWalk.NONE));
            assertArrayEquals(bytes, lists.encodeExact(lists.decode(arrays.encode(value))), "in the former form");
            if (!array.getSimpleName().startsWith("char[]")) { // the former form of a list of chars is no text
                assertArrayEquals(bytes, arrays.encodeExact(arrays.decode(lists.encode(listed))), "after a rollback");
            }
        }
    }

    private static JavaType asList(Class<?> type) {
        return type.isArray() && type != byte[].class
            ? Jackson.types().constructCollectionType(List.class, asList(type.getComponentType()))
            : Jackson.types().constructType(MethodType.methodType(type).wrap().returnType());
    }
}
