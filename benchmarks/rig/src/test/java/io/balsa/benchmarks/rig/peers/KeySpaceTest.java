package io.balsa.benchmarks.rig.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.Map;
import java.util.Random;
import java.util.Set;

import io.balsa.benchmarks.rig.load.Command;
import io.balsa.typed.RecordCodec;
import org.junit.jupiter.api.Test;

final class KeySpaceTest {
    private final KeySpace space = new KeySpace(2_000, 64);
    private final TypedMap map = new TypedMap(count -> {}, space);

    @Test
    void updatesReachAllKeysAndLeaveASnapshotAsItWas() {
        final Map<Long, String> before = map.snapshot().values();
        assertSame(before, map.snapshot().values());

        final Command command = Command.some(1, 64)[0];
        final Random random = new Random(1);
        for (int i = 0; i < 40_000; i++) {
            map.apply(new TypedMap.Put(space.keyFor(command, random), "new"));
        }

        assertEquals(2_000, before.size());
        assertEquals(before.keySet(), map.snapshot().values().keySet());
        assertEquals(Set.of("new"), Set.copyOf(map.snapshot().values().values()));
        assertEquals(Set.of(TypedMap.put(command).value()), Set.copyOf(before.values()));
    }

    @Test
    void aRestoredStateIsStillPersistent() {
        final byte[] stored = RecordCodec.of(TypedMap.State.class).encode(map.snapshot());
        map.restore(RecordCodec.of(TypedMap.State.class).decode(stored));
        assertEquals(space.filled(), map.snapshot().values());
        assertSame(map.snapshot().values(), map.snapshot().values());
    }
}
