package io.balsa.benchmarks.rig.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

import io.balsa.benchmarks.rig.load.Command;
import io.balsa.raft.spi.StateMachine;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class KeySpaceTest {
    @ParameterizedTest
    @CsvSource({"PERSISTENT,2000", "COPY_ON_WRITE,2000", "SMALL,1024"})
    void updatesReachAllKeysAndLeaveASnapshotAsItWas(MapKind kind, int keys) {
        final KeySpace space = new KeySpace(2_000, kind);
        final TypedSums map = new TypedSums(count -> {}, space);
        final Map<String, Long> frozen = map.snapshot();
        final Map<String, Long> before = new HashMap<>(frozen);
        final Map<String, Long> expected = new HashMap<>(frozen);

        final Command command = Command.some(1, 64)[0];
        final Random random = new Random(1);
        for (int i = 0; i < 60_000; i++) {
            final long key = i % 3 == 0 ? keys + i : space.keyFor(command, random);
            map.apply(new TypedMap.Put(key, ""));
            expected.merge(TypedSums.name(key), 1L, Long::sum);
        }

        assertEquals(keys, before.size());
        assertEquals(keys + 20_000, expected.size());
        before.forEach((name, sum) -> assertTrue(expected.get(name) > sum, name));
        assertEquals(before, new HashMap<>(frozen));
        assertEquals(expected, new HashMap<>(map.snapshot()));
    }

    @ParameterizedTest
    @EnumSource
    void aRestoreReplacesTheSumsAndTheCount(MapKind kind) throws IOException {
        final TypedSums map = new TypedSums(count -> {}, new KeySpace(2_000, kind));
        final StateMachine<Long> encoded = TypedNode.stateMachine(map);
        map.apply(new TypedMap.Put(7, ""));
        final Map<String, Long> before = new HashMap<>(map.snapshot());
        final ByteArrayOutputStream stored = new ByteArrayOutputStream();
        encoded.freeze().orElseThrow().writeTo(stored);
        map.apply(new TypedMap.Put(8, ""));

        encoded.restore(new ByteArrayInputStream(stored.toByteArray()));

        assertEquals(before, new HashMap<>(map.snapshot()));
        assertEquals(2, map.apply(new TypedMap.Put(9, "")));
    }
}
