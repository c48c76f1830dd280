package io.balsa.kv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

import io.balsa.harness.Poll;
import io.balsa.kv.data.Limits;
import io.balsa.kv.store.Footprint;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** MULTI, WATCH and revisions as a client sees them, mostly through a follower. */
final class TransactionsTest extends AtLevel2 {
    @Test
    void aTransactionIsOneEntryAndShowsNothingBefore() throws IOException {
        final long before = cluster.applied();
        assertEquals("+QUEUED", say(follower, "MULTI; SET a 1; PING; INCRBY a 2; MGET a b"));
        assertEquals("absent", say(leader, "GET a"));
        assertEquals("[+OK, +PONG, 3, [3, absent]]", say(follower, "EXEC"));
        assertEquals(before + 1, cluster.applied());
        assertEquals("[]", say(follower, "MULTI; EXEC"));
    }

    @Test
    void theRepliesThatANodeGivesItselfCountTowardsTheLimit() throws IOException {
        assertEquals("+QUEUED", say(follower, "MULTI; SET a 1; COMMAND DOCS"));
        assertBegins("-EXECABORT", say(follower, "COMMAND DOCS; ".repeat(100) + "EXEC"));
        assertBegins("[[get, [summary, ", say(follower, "MULTI; COMMAND DOCS get; EXEC"));
        assertEquals("0", say(follower, "DBSIZE"));
    }

    @Test
    void anErrorOfExecutionLeavesTheOthers() throws IOException {
        final String error = "-ERR value is not an integer or out of range";
        assertEquals("[+OK, " + error + ", " + error + ", 2]",
            say(follower, "MULTI; SET a x; INCRBY a 1; INCRBY a one; APPEND a y; EXEC"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"NOPE", "GET", "SAVE", "SELECT 3", "BALSA.DO 1 1 0 SET b 1", "BALSA.REVISION"})
    void aCommandThatCannotBeQueuedCancelsAll(String wrong) throws IOException {
        assertBegins("-EXECABORT", say(follower, "MULTI; SET a 1; " + wrong + "; SET b 1; EXEC"));
        assertEquals("0", say(follower, "DBSIZE"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"DISCARD", "RESET"})
    void anEndWithoutExecForgetsCommandsAndWatches(String end) throws IOException {
        assertEquals("-ERR EXEC without MULTI", say(follower, "WATCH w; MULTI; SET a 1; " + end + "; EXEC"));
        assertEquals("[absent]", say(follower, "SET w 1; MULTI; GET a; EXEC"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET there 1", "DEL there", "SET absent 1", "SET absent 1; DEL absent", "FLUSHALL",
        "EXPIRE there 9"})
    void anyChangeOfAWatchedKeyCancels(String change) throws IOException {
        say(follower, "SET there 1; WATCH there absent");
        say(leader, change);
        assertEquals("absent", say(follower, "MULTI; SET a 1; EXEC"));
        assertEquals("[absent]", say(follower, "MULTI; GET a; EXEC"), "EXEC ends the watch");
    }

    @Test
    void earlierWritesAndOtherKeysDoNotCancel() throws IOException {
        say(follower, "MSET there 1 gone 1; DEL gone; WATCH there gone");
        say(leader, "SET other 1; DEL other gone; CAS there 2 3");
        cluster.lead(1);
        assertEquals("[+OK]", say(follower, "MULTI; SET a 1; EXEC"));
    }

    @Test
    void aRemovalThatIsForgottenStillCancels() throws IOException {
        final List<String> many = IntStream.range(0, 5_000).mapToObj(Integer::toString).toList();
        say(follower, "WATCH w");
        say(leader, "SET w 1; DEL w; MSET " + String.join(" v ", many) + " v; DEL " + String.join(" ", many));
        assertEquals("absent", say(follower, "MULTI; SET a 1; EXEC"));
        assertEquals("[+OK]", say(follower, "WATCH w; MULTI; SET a 1; EXEC"));
    }

    @ParameterizedTest
    @ValueSource(ints = {Limits.KEY_BYTES + 1, Limits.VALUE_BYTES + 1})
    void aWatchThatWasRefusedCancels(int keyBytes) throws IOException {
        assertEquals("absent", say(follower, "WATCH a " + "k".repeat(keyBytes) + "; MULTI; SET a 1; EXEC"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"APPEND text x", "LPOS list absent"})
    void theWorkOfOneEntryIsBounded(String costly) throws IOException {
        say(leader, "SETRANGE text 999999 v; RPUSH list" + " v".repeat(20_000));
        final String reply = say(follower, "MULTI; SET a 1; " + (costly + "; ").repeat(1_000) + "EXEC");
        assertTrue(reply.startsWith("-EXECABORT") && reply.contains("; nothing was changed"), reply);
        assertEquals("0", say(follower, "EXISTS a"));
    }

    @Test
    void longReadsStayOutOfTheLogAndBeforeTheWriteBehindThem() throws IOException {
        final String large = "v".repeat(Footprint.SMALL_BYTES);
        leader.ask("HSET", "h", "f", large);
        final long before = cluster.applied();
        leader.add("HGETALL", "h").add("HGETALL", "h").add("HSET", "h", "f", "v").add("HGETALL", "h").send();
        assertEquals("[[f, " + large + "], [f, " + large + "], 0, [f, v]]", leader.read(4).toString());
        assertEquals(before + 1, cluster.applied());
    }

    @ParameterizedTest
    @EnumSource(names = {"COMMIT_AND_LOSE", "LOSE", "LOSE_AND_COMMIT_LATE", "REFUSE_NOT_LEADER"})
    void aTransactionRunsOnceThoughItBreaksItsOwnWatch(FakeCluster.Fate fate) throws IOException {
        cluster.fates.add(fate);
        assertEquals("[1, 2]", say(follower, "WATCH n; MULTI; INCRBY n 1; INCRBY n 1; EXEC"));
        assertEquals("2", say(leader, "GET n"));
    }

    @Test
    void tooMuchInOrOutChangesNothing() throws IOException {
        final String value = "v".repeat(Limits.VALUE_BYTES);
        assertBegins("-EXECABORT", say(follower, "MULTI; " + ("SET a " + value + "; ").repeat(3) + "EXEC"));
        assertBegins("-EXECABORT", say(follower, "MULTI; SET a " + value + "; " + "GET a; ".repeat(17) + "EXEC"));
        assertEquals("0", say(follower, "DBSIZE"));
    }

    @Test
    void aWriteWithAnOlderRevisionIsRefused() throws IOException {
        assertEquals("+OK", say(follower, "BALSA.IF lock 0 SET lock me"));
        final String token = say(follower, "BALSA.REVISION");
        assertEquals("+OK", say(follower, "BALSA.IF lock " + token + " SET data 1"));
        say(leader, "DEL lock; SET lock me");
        assertBegins("-REVISION", say(follower, "BALSA.IF lock " + token + " SET data 2"));
        assertEquals("1", say(follower, "GET data"));
    }

    @Test
    void aGroupAtLevel1LogsNoneOfIt() throws IOException {
        try (FakeNodes old = new FakeNodes(2, Poll.NEVER); RespSocket client = old.client(1)) {
            assertBegins("-ERR this command needs level 2", say(client, "BALSA.IF a 0 SET a 1"));
            assertBegins("-ERR this command needs level 2", say(client, "BALSA.DO 1 1 0 BALSA.IF a 0 SET a 1"));
            assertBegins("-EXECABORT Transaction discarded because of: this command needs level 2",
                say(client, "MULTI; SET a 1; EXEC"));
            assertEquals(0, old.cluster.offered.get());
        }
    }
}
