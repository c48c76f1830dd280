package io.balsa.benchmarks.rig.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

import io.balsa.benchmarks.Account;
import io.balsa.benchmarks.Keys;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.raft.spi.StateMachine;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KeySpaceTest {
    @ParameterizedTest
    @CsvSource({"PERSISTENT,false,2000", "SMALL,false,1024", "STATE_MAP,false,2000",
        "PERSISTENT,true,2000", "STATE_MAP,true,2000", "COPIED,false,2000"})
    void updatesReachAllKeysAndLeaveASnapshotAsItWas(MapKind kind, boolean records, int keys) {
        final KeySpace space = new KeySpace(2_000, kind, records);
        final TypedSums<?> map = TypedSums.filled(count -> {}, space);
        final Map<String, ?> frozen = map.snapshot();
        final Map<String, Long> before = sums(frozen);
        final Map<String, Long> expected = sums(frozen);

        final Command command = Command.some(1, 64)[0];
        final Random random = new Random(1);
        for (int i = 0; i < 60_000; i++) {
            final long key = i % 3 == 0 ? keys + i : space.keyFor(command, random);
            map.apply(new TypedMap.Put(key, ""));
            expected.merge(Keys.name(key), 1L, Long::sum);
        }

        assertEquals(keys, before.size());
        assertEquals(keys + 20_000, expected.size());
        before.forEach((name, sum) -> assertTrue(expected.get(name) > sum, name));
        assertEquals(before, sums(frozen));
        assertEquals(expected, sums(map.snapshot()));
    }

    @ParameterizedTest
    @CsvSource({"PERSISTENT,false", "SMALL,false", "STATE_MAP,false", "PERSISTENT,true",
        "STATE_MAP,true", "COPIED,false"})
    void aRestoreThroughThePeerReplacesTheSumsTheCountAndTheHash(MapKind kind, boolean records) throws IOException {
        final TypedSums<?> map = TypedSums.filled(count -> {}, new KeySpace(2_000, kind, records));
        final TypedJgroupsMember.Replica replica = new TypedJgroupsMember.Replica(map);
        map.apply(new TypedMap.Put(7, ""));
        final Map<String, Object> before = new HashMap<>(map.snapshot());
        final long hash = map.stateHash();
        final ByteArrayOutputStream stored = new ByteArrayOutputStream();
        replica.writeContentTo(new DataOutputStream(stored));
        map.apply(new TypedMap.Put(8, ""));

        replica.readContentFrom(new DataInputStream(new ByteArrayInputStream(stored.toByteArray())));

        assertEquals(before, new HashMap<>(map.snapshot()));
        assertEquals(records, before.get(Keys.name(7)) instanceof Account);
        assertEquals(kind == MapKind.STATE_MAP, hash != StateMachine.NO_HASH);
        assertEquals(hash, map.stateHash());
        assertEquals(2, map.apply(new TypedMap.Put(9, "")));
    }

    private static Map<String, Long> sums(Map<String, ?> state) {
        final Map<String, Long> sums = new HashMap<>();
        state.forEach((name, value) -> sums.put(name, value instanceof Account one ? one.balance() : (Long) value));
        return sums;
    }
}
