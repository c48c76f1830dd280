package io.balsa.kv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import io.balsa.harness.Poll;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks streams through the ports of a leader and a follower. {@code SameAsRedisTest} covers their syntax. */
final class StreamsTest extends AtLevel2 {
    private static final String RESTORE = "return redis.pcall('RESTORE', 'copy', 0, redis.call('DUMP', 's'))";

    @BeforeEach
    void rise() {
        tellDate(START);
    }

    private void tellDate(long date) {
        cluster.tellTime(cluster.machines.getFirst().now() + 1, date);
        cluster.level = Levels.STREAMS;
    }

    private void block(RespSocket client, int node, String command) throws IOException {
        final int before = waiting(node);
        client.add(command.split(" ", -1)).send();
        awaitWaiting(node, before + 1);
    }

    private int waiting(int node) throws IOException {
        try (RespSocket other = nodes.client(node)) {
            return Integer.parseInt(say(other, "INFO clients").replaceAll("(?s).*\nblocked_clients:(\\d+).*", "$1"));
        }
    }

    private void awaitWaiting(int node, int clients) {
        Poll.await(clients + " clients wait", () -> waiting(node) == clients);
    }

    @Test
    void idsFollowTheDateAndNeverFall() throws IOException {
        assertEquals(START + "-0", say(follower, "XADD s * a 1"));
        tellDate(START - 60_000);
        assertEquals(START + "-1", say(follower, "XADD s MAXLEN 0 * a 2"));
        cluster.lead(1);
        assertEquals(START + "-2", leader.ask("EVAL", "return redis.call('XADD','s','*','a',3)", "0").toString());
        tellDate(START + 5);
        assertEquals("[" + (START + 5) + "-0, 2]", say(leader, "MULTI; XADD s * a 4; XLEN s; EXEC"));
    }

    @Test
    void aDumpThatRedisWouldMisreadIsRefusedAndInAnEntryFromItsLevelOn() throws IOException {
        cluster.level = Levels.FLOOR;
        final String refusal = "no dump suits every Redis";
        say(leader, "XADD s 1-1 a " + "x".repeat(16_377) + "; XADD s 1-2 a " + "x".repeat(16_379));
        assertFalse(say(follower, "DUMP s").contains(refusal));
        say(leader, "XADD s 1-3 " + "x".repeat(16_378) + " a");
        assertTrue(say(follower, "DUMP s").contains(refusal));
        assertTrue(leader.ask("EVAL", RESTORE, "0").toString().contains(refusal));
        assertFalse(say(follower, "MULTI; SET k v; DUMP s; EXEC").contains(refusal),
            "an entry of level 9 keeps its meaning");
        cluster.level = Levels.CHECKED_DUMPS;
        assertTrue(say(follower, "MULTI; SET k v; DUMP s; EXEC").contains(refusal));
    }

    @Test
    void everyReaderGetsTheEntryWhoeverLeads() throws IOException {
        say(leader, "XADD s 1-1 a old; XADD s 2-1 a deleted; XDEL s 2-1");
        try (RespSocket second = nodes.client(1); RespSocket third = nodes.client(0)) {
            block(follower, 1, "XREAD BLOCK 0 STREAMS none s $ $");
            block(second, 1, "XREAD COUNT 1 BLOCK 60000 STREAMS s 2-1");
            block(third, 0, "XREAD BLOCK 0 STREAMS s 3-1");
            assertEquals(1, waiting(0), "only the client's node waits");
            cluster.lead(1);
            say(leader, "MULTI; XADD s 3-1 a 1; XADD s 3-2 a 2; EXEC");
            assertEquals("[[s, [[3-1, [a, 1]], [3-2, [a, 2]]]]]", follower.read().toString());
            assertEquals("[[s, [[3-1, [a, 1]]]]]", second.read().toString());
            assertEquals("[[s, [[3-2, [a, 2]]]]]", third.read().toString());
        }
    }

    @Test
    void aReaderWaitsForAStreamThatIsRenamedIntoPlace() throws IOException {
        block(follower, 1, "XREAD BLOCK 0 STREAMS s $");
        say(leader, "XADD other 1-1 a 1; RENAME other s");
        assertEquals("[[s, [[1-1, [a, 1]]]]]", follower.read().toString());
    }

    @Test
    void aTimeoutAnErrorATransactionAndLeavingEndTheWait() throws IOException {
        final int offered = cluster.offered.get();
        assertEquals("absent", say(follower, "XREAD BLOCK 20 STREAMS s $"));
        assertEquals(offered, cluster.offered.get(), "a reader needs no log");
        assertEquals("-ERR timeout is negative", say(follower, "XREAD BLOCK -1 STREAMS s $"));
        assertBegins("-ERR Invalid stream ID", say(follower, "XREAD BLOCK 0 STREAMS s x"));
        assertEquals("[absent]", say(follower, "MULTI; XREAD BLOCK 0 STREAMS s $; EXEC"));
        assertBegins("-WRONGTYPE", say(follower, "SET text x; XREAD BLOCK 0 STREAMS text $"));
        block(follower, 1, "XREAD BLOCK 0 STREAMS s 0");
        follower.close();
        awaitWaiting(1, 0);
    }

    @Test
    void eachProtocolHasItsShapeOfRead() throws IOException {
        say(leader, "XADD s 1-1 a 1; XADD s 1-2 a 2");
        assertEquals("[[s, [[1-2, [a, 2]]]]]", say(follower, "XREAD STREAMS s +"));
        assertEquals("%[s, [[1-2, [a, 2]]]]", say(follower, "HELLO 3; XREAD STREAMS s 1-1"));
        assertEquals("1-1", leader.ask("EVAL", "return redis.call('XREAD','STREAMS','s',0)[1][2][1][1]", "0"));
        assertEquals("1-1",
            leader.ask("EVAL", "redis.setresp(3) return redis.call('XREAD','STREAMS','s',0).map.s[1][1]", "0"));
    }

    @Test
    void roughTrimmingIsExactUpToItsLimit() throws IOException {
        say(leader, "XADD s 1 a 1; XADD s 2 a 1; XADD s 3 a 1; XADD s 4 a 1; XADD s 5 a 1");
        assertEquals("1", say(leader, "XTRIM s MAXLEN ~ 4"));
        assertEquals("2", say(leader, "XTRIM s MINID ~ 9 LIMIT 2"));
        assertEquals("[2, 0, +stream]", say(leader, "MULTI; XTRIM s MAXLEN ~ 0 LIMIT 0; XLEN s; TYPE s; EXEC"));
    }

    @Test
    void aStreamIsAKeyLikeOthers() throws IOException {
        say(leader, "SET text x; XADD s 1-1 a b; XADD s 7-7 a c; XDEL s 7-7; COPY s twin; PEXPIRE twin 1");
        assertEquals("+OK", leader.ask("EVAL", RESTORE, "0"));
        assertEquals("7-8", say(follower, "XADD copy 7-* a d"));
        assertEquals("[0, [copy, s, twin]]", say(follower, "SCAN 0 TYPE stream"));
        tellDate(START);
        assertEquals("[0, 1]", say(follower, "MULTI; XLEN twin; XLEN s; EXEC"));
    }

    @Test
    void noCommandOfStreamsEntersAGroupBelowItsLevel() throws IOException {
        say(leader, "XADD s 1-1 a b");
        cluster.level = Levels.PACKED_JOBS;
        for (final RespSocket client : List.of(leader, follower)) {
            assertBegins("-ERR this command needs level 4", say(client, "XADD new * a b"));
            assertBegins("-ERR this command needs level 4", say(client, "XREAD BLOCK 0 STREAMS new $"));
        }
        assertEquals("1", say(leader, "DBSIZE"));
    }

    @Test
    void aReadStopsAtTheLimitOfAReply() throws IOException {
        leader.ask("XADD", "s", "1-1", "a", "x".repeat(1_000_000));
        final String reply = say(leader, "XREAD STREAMS" + " s".repeat(5_000) + " +".repeat(5_000));
        assertTrue(reply.matches("-ERR (the reply would|this needs more).*"), reply);
    }

    @Test
    void aReaderThatIsFarBehindCatchesUp() throws IOException {
        for (int i = 1; i <= 18; i++) {
            leader.ask("XADD", "s", i + "-1", "a", "x".repeat(1_000_000));
        }
        say(leader, "XADD t 99-1 a b");
        final List<String> ids = new ArrayList<>(idsIn(say(follower, "XREAD BLOCK 0 STREAMS s t 0 0")));
        assertEquals("99-1", ids.removeLast());
        assertTrue(ids.size() < 18, ids::toString);
        while (ids.size() < 18) {
            ids.addAll(idsIn(say(leader, "XREAD STREAMS s " + ids.getLast())));
        }
        assertEquals(IntStream.rangeClosed(1, 18).mapToObj(i -> i + "-1").toList(), ids);

        final String logged = say(leader, "MULTI; SET k v; XREAD STREAMS s 0; EXEC");
        assertTrue(logged.matches(".*(the reply would|this needs more).*"), () -> "%.200s".formatted(logged));
    }

    @Test
    void theLastStreamIsServedBehindOthersThatFillEachReply() throws IOException {
        leader.ask("XADD", "s", "1-1", "a", "x".repeat(1_000_000));
        say(leader, "XADD t 99-1 a b");
        final String read = "XREAD STREAMS" + " s".repeat(17) + " t" + " 0".repeat(18);
        boolean isServed = false;
        for (int i = 0; i < 100 && !isServed; i++) { // chance picks the first stream
            isServed = idsIn(say(leader, read)).contains("99-1");
        }
        assertTrue(isServed);
    }

    private static List<String> idsIn(String reply) {
        final List<String> ids =
            Pattern.compile("\\[(\\d+-1),").matcher(reply).results().map(id -> id.group(1)).toList();
        assertFalse(ids.isEmpty(), reply);
        return ids;
    }

    @Test
    void aReaderWaitsAtEndsThatAreTooMuchForOneReply() throws IOException {
        leader.ask("XADD", "s", "1-1", "a", "x".repeat(1_000_000));
        say(leader, "XADD t 5-1 a old");
        block(follower, 1, "XREAD BLOCK 0 STREAMS" + " s".repeat(17) + " none t" + " $".repeat(19));
        say(leader, "XADD t 6-1 a new");
        assertEquals("[[t, [[6-1, [a, new]]]]]", follower.read().toString());
    }
}
