package io.balsa.kv.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.LongStream;

import io.balsa.kv.ManualClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A script keeps running through the node that has accepted it, whoever leads. */
final class ScriptSupplyTest extends AtLevel2 {
    private static final String ADD = "return(redis.call('incr','n'))";

    private static String sha(String script) throws NoSuchAlgorithmException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(script.getBytes(US_ASCII)));
    }

    /** Leaves a script at the follower alone. */
    private String loadAtFollower(String script) throws IOException {
        final String sha = follower.ask("SCRIPT", "LOAD", script).toString();
        assertEquals("+OK", say(leader, "SCRIPT FLUSH"));
        return sha;
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCRIPT LOAD @", "eval @ 0", "EVAL_RO @ 0", "MULTI; SCRIPT LOAD @; EXEC",
        "MULTI; EVAL @ 0; EXEC", "WATCH k; INCR k; MULTI; EVAL @ 0; EXEC", "BALSA.IF absent 0 EVAL @ 0"})
    void scriptsOutliveAChangeOfLeader(String loading) throws Exception {
        say(leader, loading.replace("@", "return(1)"));
        say(follower, loading.replace("@", "return(2)"));
        cluster.lead(1);
        assertEquals("1", say(leader, "EVALSHA " + sha("return(1)") + " 0"));
        assertEquals("2", say(follower, "EVALSHA " + sha("return(2)") + " 0"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        evalsha @ 0                                            | 1          | 1
        EVALSHA @ 0; GET n; SET n 7; EVALSHA @ 0; GET n        | 8          | 8
        EVALSHA_RO @ 0                                         | -ERR Write | 0
        MULTI; INCR n; EVALSHA @ 0; EVALSHA @ 0; EXEC          | [1, 2, 3]  | 3
        WATCH n; INCR n; MULTI; EVALSHA @ 0; EXEC              | absent     | 1
        MULTI; BALSA.IF n 9 EVALSHA @ 0; EVALSHA @ 0; EXEC     | [-REVISION | 1
        MULTI; EVALSHA @ 9; EVALSHA @ 0; EXEC                  | [-ERR      | 1
        MULTI; EVALSHA @ 0; EVALSHA unknown 0; EXEC            | -NOSCRIPT  | 0
        EVALSHA @ 0; SCRIPT FLUSH; EVALSHA @ 0                 | -NOSCRIPT  | 1
        MULTI; SCRIPT FLUSH ASYNC; EXEC; EVALSHA @ 0           | -NOSCRIPT  | 0
        MULTI; SCRIPT FLUSH; EVALSHA @ 0; EXEC                 | -NOSCRIPT  | 0
        MULTI; SCRIPT FLUSH wrongly; EVALSHA @ 0; EXEC         | [-ERR      | 1
        MULTI; SCRIPT EXISTS @ unknown; EXEC                   | [[1, 0]]   | 0
        """)
    void aLeaderWithoutTheScriptAnswersAsIfItHadIt(String commands, String reply, String count) throws IOException {
        assertBegins(reply, say(follower, commands.replace("@", loadAtFollower(ADD))));
        assertEquals(count, say(leader, "INCRBY n 0"));
    }

    @ParameterizedTest
    @EnumSource(names = {"COMMIT", "COMMIT_AND_LOSE", "LOSE", "LOSE_AND_COMMIT_LATE", "REFUSE_NOT_LEADER"})
    void aPipelineTakesEffectOnceAndInOrder(FakeCluster.Fate fate) throws IOException {
        final String sha = loadAtFollower(ADD + " ".repeat(50_000)); // the texts take several rounds
        cluster.fates.add(fate);
        for (int i = 0; i < 20; i++) {
            follower.add("INCR", "n").add("EVALSHA", sha, "0");
        }
        follower.send();
        assertEquals(LongStream.rangeClosed(1, 40).boxed().toList(), follower.read(40));
        assertEquals("40", say(leader, "GET n"));
    }

    @ParameterizedTest
    @CsvSource({"DEL opens-its-session, PING", "DEL opens-its-session, INCR n", "PING, PING"})
    void aTextIsKeptWhileNobodyLeads(String earlier, String ahead) throws Exception {
        final FakeCluster group = new FakeCluster(2);
        try (FakeNodes impatient = new FakeNodes(group, Duration.ofMillis(100), new ManualClock());
             RespSocket client = impatient.client(1)) {
            group.tellTime(START);
            say(client, earlier);
            group.leadNobody();
            assertBegins("-UNAVAILABLE", say(client, ahead + "; EVAL " + ADD + " 0"));
            group.lead(0);
            assertEquals("1", say(client, "EVALSHA " + sha(ADD) + " 0"));
        }
    }

    /** A star stands for a word of 0.9 MB, and two stars for one that exceeds the limit of a value. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        MULTI; EVAL @ 0; SET a *; SET b *; SET c *; EXEC    | -EXECABORT
        MULTI; SET a *; SET b *; SET c *; EVAL_RO @ 0; EXEC | -EXECABORT
        MULTI; SET a *; SET b *; EVAL @ 0 *; EXEC           | -EXECABORT
        MULTI; EVAL @ 0 **; EXEC                            | -EXECABORT
        MULTI; EVAL @ 0; SET a **; DISCARD                  | +OK
        """)
    void aDiscardedTransactionThatBroughtAScriptEndsItsConnection(String commands, String reply) throws IOException {
        final String filler = "x".repeat(900_000);
        assertBegins(reply, say(follower, commands.replace("@", ADD).replace("*", filler)));
        assertEquals("closed", follower.read());
    }

    @Test
    void theRequestsBehindSuchATransactionDoNotRun() throws IOException {
        leader.add("MULTI").add("EVAL", ADD, "0").add("NOPE").add("EXEC").add("INCR", "n").send();
        assertBegins("-EXECABORT", leader.read(4).getLast());
        assertEquals("closed", leader.read());
        assertEquals("absent", say(follower, "GET n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"MULTI; EVAL @ 0; NOPE; EXEC", "MULTI; NOPE; EVAL @ 0; EXEC", "MULTI; NOPE; EXEC",
        "MULTI; EVAL return(1) 0; DISCARD"})
    void anyOtherDiscardedTransactionKeepsItsConnection(String commands) throws IOException {
        final String sha = say(follower, "SCRIPT LOAD " + ADD);
        say(follower, commands.replace("@", ADD));
        assertEquals("[1]", say(follower, "MULTI; EVALSHA " + sha + " 0; EXEC"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTextBehindTheStepThatRollsATransactionBackIsKept(boolean atLeader) throws Exception {
        final RespSocket client = atLeader ? leader : follower;
        assertBegins("-NOSCRIPT", say(client, "MULTI; EVALSHA unknown 0; EVAL " + ADD + " 0; EXEC"));
        assertEquals("[1]", say(client, "MULTI; EVALSHA " + sha(ADD) + " 0; EXEC"));
    }

    @Test
    void aRefusalLeavesTheNumberOfAClientsOwnSessionFree() throws IOException {
        final String call = say(leader, "BALSA.OPEN") + " 1 0 EVALSHA " + loadAtFollower(ADD) + " 0";
        assertEquals("-UNAVAILABLE the leader needs the text of a script; not executed",
            say(leader, "BALSA.TRY " + call));
        assertEquals("1", say(follower, "BALSA.DO " + call));
        assertEquals("1", say(leader, "BALSA.TRY " + call));
    }

    @Test
    void aScriptThatAnswersNoscriptRunsOnce() throws IOException {
        final String sha =
            loadAtFollower("redis.call('incr', 'n') return {err = 'NOSCRIPT No matching script. Please use EVAL.'}");
        assertBegins("-NOSCRIPT", follower.ask("EVALSHA", sha, "0"));
        assertEquals("1", say(leader, "GET n"));
    }

    @Test
    void aTextGoesAheadOfACommandThatHasNoRoomForIt() throws IOException {
        final String filler = " ".repeat(900_000);
        follower.add("EVALSHA", loadAtFollower(ADD + filler), "0", filler, filler).add("INCR", "n").send();
        assertEquals(List.of(1L, 2L), follower.read(2));
    }

    @Test
    void aClientThatAsksFirstLearnsThatItsNodeLacksTheScript() throws IOException {
        final String sha = say(leader, "SCRIPT LOAD " + ADD);
        assertEquals("1", say(follower, "EVALSHA " + sha + " 0"));
        assertEquals("[0]", say(follower, "SCRIPT EXISTS " + sha));
        assertEquals("[1]", say(follower, "SCRIPT LOAD " + ADD + "; SCRIPT EXISTS " + sha));
    }

    @Test
    void aTextThatDoesNotCompileIsDropped() throws Exception {
        assertBegins("-ERR Error compiling", say(follower, "EVAL ( 0"));
        assertBegins("-NOSCRIPT", say(follower, "EVALSHA " + sha("(") + " 0"));
    }

    @Test
    void aScriptIsLostWhenBothCachesHaveEvictedIt() throws IOException {
        final String call = "EVALSHA " + say(follower, "SCRIPT LOAD " + ADD) + " 0";
        fillCache(leader);
        assertEquals("1", say(follower, call));
        fillCache(follower);
        assertBegins("-NOSCRIPT", say(follower, call));
    }

    private static void fillCache(RespSocket client) throws IOException {
        for (long i = 0; i < 17; i++) {
            assertEquals(i, client.ask("EVAL", "return " + i + " ".repeat(1_000_000), "0"));
        }
    }
}
