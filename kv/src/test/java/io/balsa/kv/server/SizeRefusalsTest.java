package io.balsa.kv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;

import io.balsa.harness.Poll;
import io.balsa.kv.ManualClock;
import io.balsa.kv.data.Limits;
import io.balsa.kv.store.Sessions;
import io.balsa.raft.shared.GuardedLogger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class SizeRefusalsTest {
    private static final String KEY = "secret";
    private static final String LONGEST = KEY + "x".repeat(Limits.VALUE_BYTES - KEY.length());

    private final ManualClock clock = new ManualClock();
    private final FakeNodes nodes = new FakeNodes(new FakeCluster(1, Sessions.Bounds.DEFAULT), Poll.NEVER, clock);
    private final RespSocket client = nodes.client(0);
    private final Logger logger = Logger.getLogger(RespServer.class.getName());
    private final List<String> lines = new CopyOnWriteArrayList<>();

    SizeRefusalsTest() throws IOException {
        nodes.cluster.tellTime(1);
        GuardedLogger.flush(); // the lines of earlier tests
        logger.setFilter(line -> !(line.getMessage().contains("for its size") && lines.add(line.getMessage())));
    }

    @AfterEach
    void stop() throws IOException {
        logger.setFilter(null);
        client.close();
        nodes.close();
    }

    @Test
    void aRefusalIsLoggedOnceAMinuteEvenWithoutAReply() throws IOException {
        client.add("SET", KEY, "old").add("INCR", KEY).add("CLIENT", "REPLY", "SKIP").add("SET", KEY, LONGEST + "x")
            .add("APPEND", KEY, LONGEST + "x").add("STRLEN", KEY).send();
        assertEquals(3L, client.read(4).getLast());
        assertLogged("SET", "an argument of 1048577 bytes, the limit is 1048576");
        assertRefused("(3 since the start)", "SET", KEY, LONGEST + "x");
    }

    @Test
    void theLimitsOfCommandsAndRepliesAreLogged() throws IOException {
        client.ask("SET", KEY, LONGEST);
        assertRefused("a key of", "GET", LONGEST);
        assertRefused("a command of more than", "MSET", "a", LONGEST, "b", LONGEST);
        assertRefused("arguments", withKeys("DEL", 70_000));
        assertRefused("the value would be", "APPEND", KEY, "x");
        assertRefused("the limit for one reply", withKeys("MGET", 17));
        client.ask(KEY, LONGEST + "x");
        assertLogged("a command", "an argument of");
        client.raw("*20000000\r\n").send();
        client.read();
        assertLogged("a command", "an array of");
    }

    @Test
    void theLimitsOfTransactionsAndScriptsAreLogged() throws IOException {
        client.add("MULTI").add("SET", KEY, LONGEST).add("APPEND", KEY, "x").send();
        client.read(3);
        assertRefused("the value would be", "EXEC");
        assertRefused("the value would be", "EVAL", "return redis.call('APPEND', KEYS[1], 'x')", "1", KEY);
        assertRefused("a command has at most", "EVAL", "redis.call('SET', 'a', ARGV[1] .. 'x')", "0", LONGEST);
        assertRefused("one log entry", "EVAL", "for i = 1, 3 do redis.call('SET', i, ARGV[1]) end", "0", LONGEST);
        client.ask("EVAL", "return redis.error_reply('TOOLARGE ' .. KEYS[1])", "1", KEY); // must log nothing
        client.ask("MULTI");
        client.ask("SET", KEY, LONGEST);
        assertRefused("the transaction exceeds", "SET", KEY, LONGEST);
    }

    private static String[] withKeys(String name, int count) {
        final String[] words = new String[1 + count];
        Arrays.fill(words, KEY);
        words[0] = name;
        return words;
    }

    private void assertRefused(String limit, String... words) throws IOException {
        client.ask(words);
        assertLogged(words[0], limit);
    }

    private void assertLogged(String name, String limit) {
        Poll.await("the log has a line on: " + limit, () -> !lines.isEmpty());
        final String line = lines.removeFirst();
        assertTrue(line.startsWith(name + " of client 127.0.0.1:") && line.contains(limit), line);
        assertFalse(line.contains(KEY), line);
        clock.pause(Duration.ofMinutes(1).toNanos());
    }
}
