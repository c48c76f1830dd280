package io.balsa.benchmarks.rig.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;

import io.balsa.raft.spi.Codec;
import io.balsa.typed.RecordCodec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class KeySpaceTest {
    @ParameterizedTest
    @CsvSource({"PERSISTENT,2000", "COPY_ON_WRITE,2000", "SMALL,1024"})
    void updatesReachAllKeysAndLeaveASnapshotAsItWas(MapKind kind, int keys) {
        final KeySpace space = new KeySpace(2_000, kind);
        final TypedMap map = new TypedMap(count -> {}, space);
        final Map<String, Long> frozen = map.snapshot().sums();
        final Map<String, Long> before = new HashMap<>(frozen);
        final Map<String, Long> expected = new HashMap<>(frozen);

        final Random random = new Random(1);
        for (int i = 0; i < 60_000; i++) {
            final String name = i % 3 == 0 ? "new" + i : space.anyName(random);
            map.apply(new TypedMap.Add(name, 2, ""));
            expected.merge(name, 2L, Long::sum);
        }

        assertEquals(keys, before.size());
        assertEquals(keys + 20_000, expected.size());
        before.forEach((name, sum) -> assertTrue(expected.get(name) > sum, name));
        assertEquals(before, new HashMap<>(frozen));
        assertEquals(expected, new HashMap<>(map.snapshot().sums()));
    }

    @ParameterizedTest
    @EnumSource
    void aRestoreReplacesTheSums(MapKind kind) {
        final Codec<TypedMap.State> codec = RecordCodec.of(TypedMap.State.class).exact();
        final TypedMap map = new TypedMap(count -> {}, new KeySpace(2_000, kind));
        final Map<String, Long> before = new HashMap<>(map.snapshot().sums());
        final byte[] stored = codec.encode(map.snapshot());
        map.apply(new TypedMap.Add("later", 1, ""));

        map.restore(codec.decode(stored));

        assertEquals(before, new HashMap<>(map.snapshot().sums()));
    }
}
