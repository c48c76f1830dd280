package io.balsa.kv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.balsa.harness.Poll;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A script runs on the effects of the entries under way, and takes effect only if those did. */
final class PipelinedScriptsTest extends AtLevel2 {
    private static final String ADD = "local n = (redis.call('get', 'k') or 0) + 1 "
        + "redis.call('set', 'k', n, 'keepttl') return n";

    private final List<RespSocket> clients = new ArrayList<>();
    /** Of the script that {@link #sendAndLetRun} has sent. */
    private final AtomicInteger runs = new AtomicInteger();

    @BeforeEach
    void upgrade() throws IOException {
        cluster.tellTime(START + 1, START + 1);
        cluster.level = Levels.FLOOR;
        for (int i = 0; i < 4; i++) {
            clients.add(nodes.client(0));
            say(clients.getLast(), "DEL opens-its-session");
        }
    }

    @AfterEach
    void closeClients() throws IOException {
        for (final RespSocket client : clients) {
            client.close();
        }
    }

    /** Sends a request while the gate is shut, and waits until the leader has proposed it. */
    private RespSocket propose(int client, String... words) throws IOException {
        final int before = cluster.offered.get();
        clients.get(client).add(words).send();
        cluster.awaitOffered(before + 1);
        return clients.get(client);
    }

    @Test
    void scriptsAndPlainWritesOfOneKeyShareACommit() throws IOException {
        final long before = cluster.applied();
        cluster.shutGate();
        final List<RespSocket> waiting = List.of(propose(0, "EVAL", ADD, "0"), propose(1, "INCRBY", "k", "10"),
            propose(2, "EVAL", ADD, "0"), propose(3, "EVAL_RO", "return redis.call('get', 'k') + 0", "0"));
        cluster.openGate();
        final List<Object> replies = new ArrayList<>();
        for (final RespSocket client : waiting) {
            replies.add(client.read());
        }
        assertEquals(List.of(1L, 11L, 12L, 12L), replies);
        assertEquals(before + 4, cluster.applied());
    }

    @ParameterizedTest
    @EnumSource(names = {"COMMIT", "COMMIT_AND_LOSE", "LOSE", "LOSE_AND_COMMIT_LATE", "REFUSE_OVERLOADED"})
    void theScriptsOfOneConnectionShareACommitAndKeepTheirOrder(FakeCluster.Fate ofSecond) throws IOException {
        final int before = cluster.offered.get();
        cluster.fates.addAll(List.of(FakeCluster.Fate.COMMIT, ofSecond));
        cluster.shutGate();
        for (int i = 0; i < 5; i++) {
            follower.add("EVAL", ADD, "0").add("INCR", "k");
        }
        follower.send();
        cluster.awaitOffered(before + 10);
        cluster.openGate();
        assertEquals(LongStream.rangeClosed(1, 10).boxed().toList(), follower.read(10));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"return redis.call('incr', 'k')|1", "return redis.call('get', 'k')|absent",
        "return redis.error_reply('NO ' .. redis.call('exists', 'k'))|-NO 0",
        "if redis.call('get', 'k') then error('seen') end return 0|0"})
    void noReplyShowsAnEffectThatWasNeverCommitted(String script, String expected) throws IOException {
        cluster.fates.add(FakeCluster.Fate.REFUSE_DISK_FULL);
        cluster.shutGate();
        final RespSocket first = propose(0, "EVAL", ADD, "0");
        final RespSocket second = propose(1, "EVAL", script, "0");
        cluster.openGate();
        assertBegins("-DISKFULL", first.read());
        assertEquals(expected, second.read().toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "if redis.call('get', 'k') then for i = 1, 99 do redis.pcall('setrange', i, 1e6, 'v') end end",
        "if redis.call('get', 'k') then for i = 1, 2 do redis.call('set', i, string.rep('v', 1e6)) end end",
        "if redis.call('get', 'k') then return {string.rep('v', 1e6), string.rep('v', 1e6)} end",
        "if #redis.call('keys', '*') > 0 then return 1 end",
        "if redis.call('balsa.revision', 'k') > 0 then return 1 end"})
    void neitherDoesARefusalNorAListNorARevision(String script) throws Exception {
        cluster.fates.add(FakeCluster.Fate.REFUSE_DISK_FULL);
        cluster.shutGate();
        final RespSocket first = propose(0, "EVAL", ADD, "0");
        final RespSocket second = sendAndLetRun(script);
        cluster.openGate();
        assertBegins("-DISKFULL", first.read());
        assertEquals("absent", second.read().toString());
    }

    /** Sends a script whose first run has begun when this returns. */
    private RespSocket sendAndLetRun(String script) throws IOException {
        cluster.onStatus = () -> runs.addAndGet(Thread.currentThread().getName().equals("resp-scripts") ? 1 : 0);
        clients.get(1).add("EVAL", "redis.call('info', 'cluster') " + script, "0").send();
        Poll.await("the script runs", () -> runs.get() > 0);
        return clients.get(1);
    }

    @Test
    void aScriptThatRunsAgainIsNotFlushedByALaterRequest() throws IOException {
        final String sha = leader.ask("SCRIPT", "LOAD", ADD).toString();
        cluster.fates.add(FakeCluster.Fate.REFUSE_DISK_FULL);
        cluster.shutGate();
        final RespSocket first = propose(0, "EVAL", ADD, "0");
        clients.get(1).add("EVALSHA", sha, "0");
        final RespSocket second = propose(1, "SCRIPT", "FLUSH");
        final RespSocket third = propose(2, "EVAL_RO", "return 1", "0");
        cluster.openGate();
        assertBegins("-DISKFULL", first.read());
        assertEquals(List.of(1L, "+OK"), second.read(2));
        assertEquals(1L, third.read());
        assertEquals(List.of(0L), leader.ask("SCRIPT", "EXISTS", sha));
    }

    @ParameterizedTest
    @CsvSource({"COMMIT, 1", "REFUSE_DISK_FULL, 8"})
    void aScriptSeesAFlushUnderWayOnlyIfThatIsCommitted(FakeCluster.Fate ofFlush, long expected) throws IOException {
        say(leader, "SET k 7");
        cluster.fates.add(ofFlush);
        cluster.shutGate();
        final RespSocket flush = propose(0, "EVAL", "return redis.call('flushall')", "0");
        final RespSocket script = propose(1, "EVAL", ADD, "0");
        cluster.openGate();
        flush.read();
        assertEquals(expected, script.read());
    }

    @ParameterizedTest
    @CsvSource({"COMMIT, 1", "REFUSE_DISK_FULL, 10"})
    void aWriteUnderWayCancelsAWatchOnlyIfItIsCommitted(FakeCluster.Fate ofWrite, String expected) throws IOException {
        say(clients.get(1), "WATCH k; MULTI; INCRBY k 9");
        clients.get(1).ask("EVAL", ADD, "0");
        cluster.fates.add(ofWrite);
        cluster.shutGate();
        final List<RespSocket> waiting = List.of(propose(0, "EVAL", ADD, "0"), propose(1, "EXEC"),
            propose(2, "EVAL", "return redis.call('get', 'k')", "0"));
        cluster.openGate();
        waiting.get(0).read();
        waiting.get(1).read();
        final Object seen = waiting.get(2).read();
        // After a refusal both others are repeated, in either order.
        assertTrue(seen.equals(expected) || (ofWrite != FakeCluster.Fate.COMMIT && seen.equals("absent")), "" + seen);
        assertEquals(expected, say(leader, "GET k"));
    }

    @Test
    void aKeyThatExpiresBetweenTwoEntriesOutdatesTheSecond() throws IOException {
        cluster.shutGate();
        final RespSocket first = propose(0, "EVAL", "redis.call('set', 'k', 7, 'px', 5)", "0");
        final CompletableFuture<Void> told = cluster.offerTime(START + 6);
        cluster.level = Levels.FLOOR;
        final RespSocket second = propose(1, "EVAL", ADD, "0");
        cluster.openGate();
        told.join();
        first.read();
        assertEquals(1L, second.read());
    }

    @Test
    void aLifetimeIsReadOnlyOnceItsEntryHasFixedIt() throws IOException {
        cluster.machines.forEach(machine -> machine.onDate(START + 4));
        cluster.shutGate();
        final CompletableFuture<Void> told = cluster.offerTime(START + 4);
        cluster.level = Levels.FLOOR;
        final RespSocket first = propose(0, "EVAL", "redis.call('set', 'k', 7, 'px', 100)", "0");
        final RespSocket second = sendAndLetRun("return redis.call('pexpiretime', 'k')");
        cluster.openGate();
        told.join();
        first.read();
        assertEquals(say(leader, "PEXPIRETIME k"), second.read().toString());
    }

    @Test
    void noClientIsRefusedBesidePlainWritersOfItsKey() throws Exception {
        final List<Callable<Object>> work = IntStream.range(0, 16).<Callable<Object>>mapToObj(id -> () -> {
            try (RespSocket client = nodes.client(id % 2)) {
                for (int i = 0; i < 25; i++) {
                    assertInstanceOf(Long.class, id < 4 ? client.ask("INCR", "k")
                        : client.ask("EVAL", "redis.call('incr', KEYS[1]) " + ADD, "1", "user" + id));
                }
            }
            return id;
        }).toList();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (final Future<Object> done : threads.invokeAll(work)) {
                done.get();
            }
        }
        assertEquals("400", say(leader, "GET k"));
    }

    @Test
    void longRepliesOfAPipelineDoNotPileUp() throws IOException {
        final int before = cluster.offered.get();
        cluster.shutGate();
        for (int i = 0; i < 6; i++) {
            leader.add("EVAL", "redis.call('incr', 'k') return string.rep('v', 200000)", "0");
        }
        leader.send();
        cluster.awaitOffered(before + 2);
        final RespSocket later = propose(0, "EVAL", "return redis.call('get', 'k')", "0");
        cluster.openGate();
        assertEquals("2", later.read());
        assertTrue(leader.read(6).stream().allMatch(reply -> reply.toString().length() == 200_000));
        assertEquals("6", say(leader, "GET k"));
    }

    @Test
    void theRefusalOfAScriptLeavesTheRestOfItsPipelineAlone() throws IOException {
        leader.add("EVAL", "for i = 1, 99 do redis.pcall('setrange', i, 1000000, 'v') end", "0")
            .add("EVAL", ADD, "0").add("INCR", "k").send();
        assertBegins("-OOM", leader.read());
        assertEquals(List.of(1L, 2L), leader.read(2));
    }
}
