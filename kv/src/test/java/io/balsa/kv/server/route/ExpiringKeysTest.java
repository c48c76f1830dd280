package io.balsa.kv.server.route;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.balsa.kv.command.RandomWords;
import io.balsa.kv.server.AtLevel2;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.KvSnapshot;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.kv.store.Sessions;
import io.balsa.raft.spi.Timed;
import org.junit.jupiter.api.Test;

/** Keys end by the time in the log, and by nothing else. */
final class ExpiringKeysTest extends AtLevel2 {
    private final KvStateMachine machine = cluster.machines.get(1);

    @Test
    void aLeaseEndsAtItsMillisecondAndBreaksAWatch() throws IOException {
        say(follower, "SET lock me NX PX 100; WATCH lock");
        assertEquals(START + 100, machine.wakeAt());
        cluster.tellTime(START + 99);
        assertEquals("absent", say(leader, "SET lock you NX PX 100"));
        assertEquals("1", say(follower, "PTTL lock"));
        cluster.tellTime(START + 100);
        assertEquals("absent", say(follower, "MULTI; SET data 1; EXEC"));
        assertEquals(Timed.NEVER, machine.wakeAt());
        assertEquals(0, machine.view().heapBytes());
    }

    @Test
    void manyKeysAreRemovedInStepsAndAreAllAbsentAtOnce() throws IOException {
        say(leader, IntStream.range(100, 900).mapToObj(i -> "SET k" + i + " 5 PX 1").collect(Collectors.joining("; ")));
        cluster.tellTime(START + 1);
        assertEquals(300, machine.view().map().size());
        assertEquals(START + 2, machine.wakeAt());
        assertEquals("[0, []]", say(follower, "SCAN 0"));
        assertEquals("[[], absent, 1, -1]", say(follower, "MULTI; KEYS *; GET k899; INCR k899; TTL k899; EXEC"));
        cluster.tellTime(START + 2);
        assertEquals("1", say(follower, "DBSIZE"));
    }

    @Test
    void aSnapshotKeepsTimeTimersRevisionsAndRemovals() throws IOException {
        say(follower, "SET a 1 PX 5; HSET h f v; PEXPIRE h 9; SET gone 1; DEL gone; ZADD z 1.5 m 2 n; ZPOPMIN z");
        final ByteArrayOutputStream state = new ByteArrayOutputStream();
        machine.freeze().orElseThrow().writeTo(state);
        final KvStateMachine restored = new KvStateMachine();
        restored.restore(new ByteArrayInputStream(state.toByteArray()));

        assertEquals(machine.view(), restored.view());
        assertEquals(machine.heapBytes(), restored.heapBytes());
        assertEquals(machine.stateHash(),
            KvSnapshot.count(new ByteArrayInputStream(state.toByteArray()), Sessions.Bounds.DEFAULT).stateHash());
        cluster.tellTime(START + 5);
        restored.onTime(cluster.applied(), START + 5);
        assertEquals(machine.stateHash(), restored.stateHash());
        assertEquals(START + 9, restored.wakeAt());
    }

    @Test
    void aFullStoreRenewsLeasesAndGrantsNoNewOne() throws IOException {
        say(leader, "SET lease v PX 100; SET plain v");
        final GrowthGate full = new GrowthGate(machine);
        full.followersLimit(0);
        assertEquals(0, full.admit(Command.call(RandomWords.bytes(List.of("PEXPIRE", "lease", "9")))));
        assertEquals(0,
            full.admit(Command.call(RandomWords.bytes(List.of("BALSA.IF", "lease", "7", "PEXPIRE", "lease", "9")))));
        assertEquals(GrowthGate.REFUSED, full.admit(Command.call(RandomWords.bytes(List.of("PEXPIRE", "plain", "9")))));
    }

    @Test
    void aWalkFiltersByPatternAndType() throws IOException {
        say(leader, "MSET a1 x a2 x b1 x; SADD a3 x; SADD b3 x");
        assertEquals("[a1, b1]", say(follower, "KEYS ?1"));
        assertEquals("[0, [a3]]", say(follower, "SCAN 0 MATCH a[2-3] TYPE set"));
    }
}
