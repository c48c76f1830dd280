package io.balsa.kv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.balsa.harness.Poll;
import io.balsa.kv.command.FutureCommand;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sends a command of the newest level to groups that are below it. */
class LevelsTest extends AtLevel2 {
    private static final String NEEDS = " needs level " + FutureCommand.LEVEL + ", and the group is at level 2; not "
        + "executed. Run 'balsa member upgrade' when all nodes are up and run this program";
    private static final String SCRIPT =
        "redis.call('SET','before','1') pcall(redis.pcall,'FUTURE','k','v') return redis.call('GET','k')";
    private static final Duration BRIEFLY = Duration.ofMillis(400);

    private final FutureCommand future = new FutureCommand();

    @BeforeEach
    void letMembersCatchUp() {
        cluster.beforeVerdict = cluster.lagging::remove;
    }

    @AfterEach
    void removeTheCommand() {
        future.close();
    }

    @Test
    void noFormOfItReachesTheLogOfAGroupBelowItsLevel() throws IOException {
        final int offered = cluster.offered.get();
        for (final RespSocket client : List.of(leader, follower)) {
            for (final String line : List.of("FUTURE k v", "BALSA.IF k 0 BALSA.IF j 0 FUTURE k v",
                "BALSA.DO 1 1 0 FUTURE k v", "BALSA.PACKED BALSA.DO 1 1 0 FUTURE k v", "BALSA.EXEC 0 3 FUTURE k v")) {
                assertTrue(say(client, line).contains("this command" + NEEDS), line);
            }
            assertEquals("-EXECABORT Transaction discarded because of: this command" + NEEDS,
                say(client, "MULTI; SET a 1; FUTURE k v; EXEC"));
            assertEquals("-ERR the script's call of FUTURE" + NEEDS, client.ask("EVAL", SCRIPT, "0").toString());
        }
        assertEquals(offered, cluster.offered.get());
    }

    @Test
    void theCommandsOfLevelTwoGoOnAroundARefusal() throws IOException {
        for (final RespSocket client : List.of(leader, follower)) {
            assertEquals("[a, b]", say(client, "DEL l; RPUSH l a; FUTURE k v; RPUSH l b; LRANGE l 0 -1"));
            assertBegins("-ERR the script's call", client.ask("EVAL", SCRIPT, "0"));
            assertEquals("3", say(client, "RPUSH l c"));
            assertEquals("[l]", say(client, "KEYS *"));
        }
    }

    @Test
    void everyFormPassesOnceTheLevelIsCommitted() throws IOException {
        cluster.level = FutureCommand.LEVEL;
        for (final RespSocket client : List.of(leader, follower)) {
            assertEquals("1", say(client, "FUTURE k 1; GET k"));
            assertEquals("[+OK, 2]", say(client, "MULTI; FUTURE k 2; GET k; EXEC"));
            assertEquals("v", client.ask("EVAL", SCRIPT, "0").toString());
        }
    }

    @Test
    void aNodeThatLagsBehindAnUpgradeCatchesUpBeforeItDecides() throws IOException {
        cluster.level = FutureCommand.LEVEL;
        cluster.lagging.putAll(Map.of(0, Levels.STORE_TYPES, 1, Levels.STORE_TYPES));
        assertEquals("v", leader.ask("EVAL", SCRIPT, "0").toString());
        assertEquals("+OK", say(follower, "FUTURE k 1"));
    }

    @Test
    void aFollowerThatKnowsOfNoCommitPassesCommandsOn() throws IOException {
        cluster.lagging.put(1, Levels.FIRST);
        cluster.beforeVerdict = member -> {};
        assertEquals("+OK", say(follower, "SET k v EX 10"));
    }

    @Test
    void theLeaderRefusesWhatAFollowerPassesOnUntilItKnowsTheCommit() throws IOException {
        cluster.level = FutureCommand.LEVEL;
        cluster.lagging.put(0, Levels.STORE_TYPES);
        cluster.beforeVerdict = member -> {};
        assertEquals("-ERR this command" + NEEDS, say(follower, "FUTURE k v"));
        assertEquals("1", say(follower, "INCR k"));
    }

    @Test
    void aWriteThatABlockedRaiseRefusesNamesTheCause() throws IOException {
        try (FakeNodes older = new FakeNodes(1, BRIEFLY); RespSocket client = older.client(0)) {
            older.cluster.level = Levels.STORE_TYPES;
            older.cluster.usualFate = FakeCluster.Fate.REFUSE_OVERLOADED;
            older.cluster.trouble = Optional.of("node 3 knows level 2 only");
            // The deadline may pass within the last attempt.
            assertEquals("-OVERLOADED node 3 knows level 2 only; not executed",
                say(client, "SET k v").replace("-UNAVAILABLE", "-OVERLOADED"));
        }
    }

    @Test
    void aNodeThatCannotTellTheLevelYetAsksForNoUpgrade() throws IOException {
        try (FakeNodes founders = new FakeNodes(2, BRIEFLY); RespSocket atLeader = founders.client(0);
             RespSocket atFollower = founders.client(1)) {
            founders.cluster.isLevelOpen = true;
            assertBegins("-UNAVAILABLE the group is starting", say(atLeader, "SET k v EX 10"));
            assertBegins("-UNAVAILABLE the group is starting", say(atFollower, "SET k v EX 10"));
            assertEquals(0, founders.cluster.offered.get());
        }
    }

    @Test
    void aGroupThatStaysAtLevelOneAsksForItsFounders() throws IOException {
        try (FakeNodes founders = new FakeNodes(3, Poll.NEVER); RespSocket client = founders.client(1)) {
            assertEquals("-ERR this command needs level 2, and the group is at level 1; not executed. Start all its "
                + "founders with this program", say(client, "SET k v EX 10"));
        }
    }
}
