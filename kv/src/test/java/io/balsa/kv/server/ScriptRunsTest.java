package io.balsa.kv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A script runs at the leader, and takes effect once, at a place in the log where what it read still holds. */
final class ScriptRunsTest extends AtLevel2 {
    private static final String ADD = "local n = (redis.call('get', KEYS[1]) or 0) + 1 "
        + "redis.call('set', KEYS[1], n) return n";

    private Object eval(String script) throws IOException {
        return follower.ask("EVAL", script, "1", "k");
    }

    /** Runs a script on a view that lacks the entries which wait at the gate. */
    private Object evalAndOpenGate(String script) throws IOException {
        final int before = cluster.offered.get();
        follower.add("EVAL", script, "1", "k").send();
        cluster.awaitOffered(before + 1);
        cluster.openGate();
        return follower.read();
    }

    private Object evalBehindSet(String script) throws IOException {
        final int before = cluster.offered.get();
        cluster.shutGate();
        leader.add("SET", "k", "10").send();
        cluster.awaitOffered(before + 1);
        return evalAndOpenGate(script);
    }

    private Object evalBehindTime(String script) throws IOException {
        cluster.shutGate();
        final CompletableFuture<Void> told = cluster.offerTime(START + 5_000);
        final Object reply = evalAndOpenGate(script);
        told.join();
        return reply;
    }

    @Test
    void anOutdatedScriptRunsAgain() throws Exception {
        assertEquals(11L, evalBehindSet(ADD));
    }

    @Test
    void aScriptThatListsKeysDependsOnAll() throws Exception {
        assertEquals(List.of("k"), evalBehindSet("return redis.call('keys', '*')"));
    }

    @Test
    void theExpiryOfAnotherKeyOutdatesNoList() throws IOException {
        say(leader, "SET account v PX 9; SET cache:1 v");
        final int before = cluster.offered.get();
        assertEquals(1L, evalBehindTime("return redis.call('del', unpack(redis.call('keys', 'cache:*')))"));
        assertEquals(before + 1, cluster.offered.get());
    }

    @ParameterizedTest
    @ValueSource(strings = {"#redis.call('keys', 'lock:*')", "redis.call('dbsize')"})
    void theExpiryOfAListedKeyOutdatesTheList(String count) throws IOException {
        say(leader, "SET lock:1 v PX 5000");
        assertEquals(0L, evalBehindTime("return redis.call('incrby', 'k', " + count + ")"));
    }

    @Test
    void aScriptScansALargeSetInSmallSteps() throws IOException {
        say(leader,
            "SADD k " + IntStream.range(0, 50_000).mapToObj(Integer::toString).collect(Collectors.joining(" ")));
        assertEquals(50_000L,
            eval("local at, n = '0', 0 repeat local step = redis.call('sscan', 'k', at, 'count', 100) "
                + "at, n = step[1], n + #step[2] until at == '0' return n"));
    }

    @Test
    void aScriptLostWithItsLeaderLeavesNoHalfTransaction() throws IOException {
        final Object sha = leader.ask("SCRIPT", "LOAD", ADD);
        cluster.lead(1);
        assertBegins("-NOSCRIPT", say(follower, "MULTI; SET a 1; EVALSHA " + sha + " 1 k; EXEC"));
        assertEquals("0", say(follower, "DBSIZE"));
    }

    @Test
    void aScriptReadsThePresentTime() throws Exception {
        say(leader, "SET k v PX 9000");
        assertEquals(4_000L, evalBehindTime("return redis.call('pttl', 'k')"));
    }

    @Test
    void aLeaseBeginsAtItsEntryHoweverOldTheViewIs() throws Exception {
        evalBehindTime("redis.call('hset', 'k', 'me', 1) redis.call('pexpire', 'k', 100)");
        assertEquals("100", say(leader, "PTTL k"));
    }

    @ParameterizedTest
    @EnumSource(names = {"COMMIT_AND_LOSE", "LOSE", "LOSE_AND_COMMIT_LATE", "REFUSE_NOT_LEADER"})
    void aScriptTakesEffectOnce(FakeCluster.Fate fate) throws IOException {
        cluster.fates.add(fate);
        assertEquals(1L, eval(ADD));
        assertEquals("1", say(leader, "GET k"));
    }

    @Test
    void aNewLeaderWithoutTheScriptGivesTheKeptReply() throws IOException {
        final String sha = leader.ask("SCRIPT", "LOAD", ADD).toString();
        final String request = "BALSA.DO " + say(leader, "BALSA.OPEN") + " 1 0 EVALSHA " + sha + " 1 k";
        assertEquals("1", say(leader, request));
        cluster.lead(1);
        assertEquals("1", say(follower, request));
        assertBegins("-NOSCRIPT", say(follower, "EVALSHA " + sha + " 1 k"));
    }

    @Test
    void scriptsKeepTheirPlaceInPipelinesAndTransactions() throws IOException {
        follower.add("SET", "k", "5").add("GET", "k").add("EVAL", ADD, "1", "k").add("INCR", "k").add("MULTI")
            .add("INCR", "k").add("EVAL", ADD, "1", "k").add("EXEC").send();
        assertEquals("[+OK, 5, 6, 7, +OK, +QUEUED, +QUEUED, [8, 9]]", follower.read(8).toString());
        assertEquals("absent", say(follower, "WATCH k; INCR k; MULTI; EVAL return(1) 0; EXEC"));
    }

    @Test
    void anErrorOfAScriptIsNeverTakenForARefusal() throws IOException {
        assertEquals("-SEQUENCE no",
            eval("return redis.call('incr', 'k') == 1 and redis.error_reply('SEQUENCE no') or 'ran again'"));
        assertEquals("1", say(follower, "GET k"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"while true do end|-ERR",
        "for i = 1, 3 do redis.call('set', i, string.rep('v', 1000000)) end|-ERR the writes",
        "for i = 1, 99 do redis.pcall('setrange', i, 1000000, 'v') end|-OOM"})
    void aScriptThatPassesABoundChangesNothing(String script, String error) throws IOException {
        assertBegins(error, eval("redis.call('set', 'k', 1) " + script));
        assertEquals("0", say(follower, "DBSIZE"));
        assertEquals(1L, eval(ADD));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', value = {"'select', 0|+OK", "'select', 1|-ERR DB index",
        "'ping'|+PONG", "'ping', 'text'|text", "'echo', 'text'|text", "'info', 'server'|# Server",
        "'pubsub', 'numsub', 'a'|[a, 0]", "'multi'|-ERR This Redis command is not allowed",
        "'client', 'list'|-ERR This Redis command is not allowed",
        "'xgroup'|-ERR Unknown Redis command called from script: 'XGROUP'"})
    void aScriptAsksTheNodeAndLearnsWhatIsMissing(String words, String reply) throws IOException {
        assertBegins(reply, eval("return redis.call(" + words + ")"));
    }

    @Test
    void aChainOfCopiesCannotOutgrowTheHeap() throws IOException {
        say(follower, "SETRANGE 0 1000000 v; "
            + IntStream.range(0, 99).mapToObj(i -> "COPY " + i + " " + (i + 1)).collect(Collectors.joining("; ")));
        final long bytes = cluster.machines.get(1).view().heapBytes();
        assertTrue(bytes > SHARE.growth() / 2 && bytes <= SHARE.growth(), bytes + " bytes");
    }

    @Test
    void aScriptGetsThroughAFloodOfWritesToItsKey() throws Exception {
        final AtomicBoolean done = new AtomicBoolean();
        final FutureTask<Integer> flood = new FutureTask<>(() -> {
            int added = 0;
            for (; !done.get(); added += 100) {
                say(leader, "INCR k; ".repeat(99) + "INCR k");
            }
            return added;
        });
        Thread.ofPlatform().daemon().start(flood);
        for (int i = 0; i < 10; i++) {
            assertInstanceOf(Long.class, eval("for i = 1, 100000 do end " + ADD));
        }
        done.set(true);
        assertEquals(Integer.toString(flood.get() + 10), say(follower, "GET k"));
    }
}
