package io.balsa.kv.server.route;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.balsa.kv.command.RandomWords;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.script.Scripts;
import io.balsa.kv.server.AtLevel2;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.CommandEncoder;
import io.balsa.kv.store.Effects;
import io.balsa.kv.store.KvSnapshot;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.kv.store.ScriptRun;
import io.balsa.kv.store.Sessions;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.Test;

/** Lifetimes follow the time and deadlines follow the date, however far apart the two are. */
final class LifetimesAndDatesTest extends AtLevel2 {
    private static final long HOUR = 3_600_000;

    private final KvStateMachine machine = cluster.machines.get(1);

    private static Command call(String... words) {
        return Command.call(RandomWords.bytes(List.of(words)));
    }

    @Test
    void aStepOfTheDateEndsDeadlinesAndNoLifetime() throws IOException {
        say(leader, "SET old v PX 100");
        cluster.tellTime(START + 1, START + 1);
        say(leader, "SET a v PX 100; SETEX b 1 v; SET c v; PEXPIRE c 100; SET d v; GETEX d PX 100; RENAME d e");
        say(leader, "SET dated v PXAT " + (START + 5_000));
        cluster.tellTime(START + 2, START + HOUR);
        assertEquals("[[a, b, c, e, old], 98, 99, " + (START + HOUR + 99) + "]",
            say(follower, "MULTI; KEYS *; PTTL old; PTTL e; PEXPIRETIME a; EXEC"));
        cluster.tellTime(START + 101, START + 101);
        assertEquals("[b]", say(follower, "KEYS *"));
    }

    @Test
    void timeAndDeadlinesAreTrueAgainOnceTheDateIs() throws IOException {
        cluster.tellTime(START + HOUR, START + HOUR);
        say(leader, "SET lease v PX 500");
        cluster.tellTime(START + HOUR + 1, START);
        say(leader, "SET dated v PXAT " + (START + 200));
        assertEquals("[[1800000000, 0], 499, 200, " + (START + 200) + ", 0, 1]",
            say(follower, "MULTI; TIME; PTTL lease; PTTL dated; PEXPIRETIME dated; PEXPIREAT lease " + (START + 400)
                + " GT; PEXPIRE dated 100 LT; EXEC"));
        assertEquals(START + HOUR + 101, machine.wakeAt());
        assertEquals("[1, 1, 0]",
            say(leader, "MULTI; PEXPIRE dated -" + 2 * START + "; PEXPIREAT lease -1; DBSIZE; EXEC"));
    }

    @Test
    void aSnapshotKeepsBothClocksAndBothKindsOfExpiry() throws IOException {
        cluster.tellTime(START + 1, START + HOUR);
        say(leader, "SET lease v PX 50; SET dated v PXAT " + (START + HOUR + 70));
        final ByteArrayOutputStream state = new ByteArrayOutputStream();
        machine.freeze().orElseThrow().writeTo(state);
        final KvStateMachine restored = new KvStateMachine();
        restored.restore(new ByteArrayInputStream(state.toByteArray()));

        assertEquals(machine.view(), restored.view());
        assertEquals(machine.stateHash(), restored.stateHash());
        assertEquals(machine.stateHash(),
            KvSnapshot.count(new ByteArrayInputStream(state.toByteArray()), Sessions.Bounds.DEFAULT).stateHash());
        assertEquals(START + 51, restored.wakeAt());
        restored.onDate(START + 2 * HOUR);
        restored.onTime(cluster.applied() + 1, START + 2);
        assertEquals(1, restored.view().map().size());
        assertEquals(START + 51, restored.wakeAt());
    }

    @Test
    void keysThatWaitForTheirRemovalDoNotComeBackWhenTheDateFalls() throws IOException {
        cluster.tellTime(START + 1, START + 1);
        say(leader, IntStream.range(0, 1_100).mapToObj(i -> "SET k" + i + " v PXAT " + (START + 9))
            .collect(Collectors.joining("; ")));
        cluster.tellTime(START + 2, START + HOUR);
        for (int ms = 3; ms <= 5; ms++) {
            cluster.tellTime(START + ms, START + ms);
            assertEquals("[]", say(follower, "KEYS *"));
        }
        assertEquals(START + 5, machine.date());
    }

    @Test
    void aScriptThatReadTheTimeBeginsItsLifetimesAtItsEntry() {
        final KvStateMachine alone = new KvStateMachine();
        final CommandEncoder encoder = new CommandEncoder();
        alone.onDate(START + HOUR);
        alone.onTime(1, START);
        final int length = encoder.open();
        alone.apply(2, 1, encoder.buffer(), 0, length);
        final Command script = call("EVAL", "redis.call('TIME') redis.call('SET', 'lock', 'me', 'PX', 100) "
            + "redis.call('APPEND', 'lock', '!')", "0");
        final ScriptRun.Bounds bounds = new ScriptRun.Bounds(Long.MAX_VALUE, Levels.MONOTONIC_TIME, () -> false);
        final Command hurried =
            new ScriptRun(alone.view(), new Scripts()::execute, bounds, 1).effectsOf(script, START + 10);
        final Command patient =
            new ScriptRun(alone.view(), new Scripts()::execute, bounds, 1).effectsOf(script, Long.MAX_VALUE);
        alone.onDate(START + 2 * HOUR);
        alone.onTime(3, START + 7);

        assertEquals(Effects.OUTDATED, apply(alone, encoder, 4, hurried), "the date has leapt");
        apply(alone, encoder, 5, patient);
        assertEquals(START + 107, alone.wakeAt());
    }

    private static KvReply apply(KvStateMachine to, CommandEncoder encoder, long index, Command command) {
        final int length = encoder.execute(2, 1, 0, command);
        return to.apply(index, 1, encoder.buffer(), 0, length);
    }

    @Test
    void aDeadlineFromBeforeTheFirstDateKeepsItsTimeLeftAsALifetime() throws IOException {
        say(leader, "SET old v PXAT " + (START + 5_000));
        cluster.tellTime(START + 1, START + 1);
        say(leader, "SET new v PXAT " + (START + 5_000));
        assertEquals("[4999, 4999]", say(follower, "MULTI; PTTL old; PTTL new; EXEC"));
        cluster.tellTime(START + 2, START + HOUR); // as after a stop of all nodes
        assertEquals("[[old], 4998, " + (START + HOUR + 4_998) + "]",
            say(follower, "MULTI; KEYS *; PTTL old; PEXPIRETIME old; EXEC"));
    }
}
