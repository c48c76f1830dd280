package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

import com.fasterxml.jackson.databind.JavaType;
import io.balsa.typed.internal.codec.Jackson;
import io.balsa.typed.internal.codec.StorableTypes;
import org.junit.jupiter.api.function.Executable;

/** Makes frozen maps and their codecs for the tests of their hashes and stored bytes. */
final class SampleMaps {
    private SampleMaps() {
    }

    /** Returns the entries as a member has them that has put each. */
    static <K extends Comparable<? super K>, V> FrozenMap<K, V> frozen(Class<K> keys, Class<V> values,
                                                                       Map<K, ? extends V> entries) {
        final StateMap<K, V> map = StateMap.of(keys, values);
        entries.forEach(map::put);
        return map.freeze();
    }

    static <K extends Comparable<? super K>, V> long restoredHash(Class<K> keys, Class<V> values, Map<K, V> state) {
        final StateMap<K, V> map = StateMap.of(keys, values);
        map.restore(state);
        return map.hash();
    }

    /** Returns the codec of a map that is declared as {@code kind}, and lies in no record. */
    static <K, V> RecordCodec<Map<K, V>> codec(Class<?> kind, Class<K> keys, Class<V> values) {
        final JavaType type = Jackson.types().constructParametricType(kind, keys, values);
        return new RecordCodec<>(type);
    }

    /** Requires one hash of random values after their puts, after a restore, and after each way through bytes. */
    static <V> void assertOneHash(Class<V> type, int count, RandomGenerator random) {
        final RecordCodec<V> samples = RecordCodec.of(type);
        final RecordCodec<Map<Integer, V>> plain = codec(Map.class, Integer.class, type);
        final RecordCodec<Map<Integer, V>> frozen = codec(FrozenMap.class, Integer.class, type);
        final StateMap<Integer, V> map = StateMap.of(Integer.class, type);
        for (int i = 0; i < count; i++) {
            map.put(random.nextInt(5), samples.sample(random));
            final byte[] bytes = frozen.encodeExact(map.freeze());
            for (final Map<Integer, V> state : List.of(map.freeze(), plain.decode(bytes), frozen.decode(bytes),
                frozen.decode(frozen.encode(map.freeze())))) {
                assertEquals(map.hash(), restoredHash(Integer.class, type, state), () -> "the hash of " + state);
            }
        }
    }

    static void assertRefused(String words, Executable call) {
        final String message = assertThrows(IllegalArgumentException.class, call).getMessage();
        assertTrue(message.contains(words), message);
        assertEquals(1, message.lines().count(), message);
    }

    /** Returns the places within {@code type} whose values the former form may lose. */
    static List<String> doubtsOf(Class<?> type) {
        return new StorableTypes(Jackson.types().constructType(type), FrozenMap::shape).doubts();
    }
}
