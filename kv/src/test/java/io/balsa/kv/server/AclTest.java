package io.balsa.kv.server;

import static io.balsa.kv.server.GuardedNodes.CHEAP;
import static io.balsa.kv.server.GuardedNodes.FOLLOWER;
import static io.balsa.kv.server.GuardedNodes.KEY;
import static io.balsa.kv.server.GuardedNodes.LEADER;
import static io.balsa.kv.server.GuardedNodes.TIMEOUT;
import static io.balsa.kv.server.GuardedNodes.ask;
import static io.balsa.kv.server.GuardedNodes.assertStarts;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

import io.balsa.kv.resp.AccessRequest;
import io.balsa.kv.resp.Request;
import io.balsa.kv.server.access.Permissions;
import io.balsa.kv.server.net.Origin;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.kv.store.Users;
import io.balsa.kv.store.UsersChange;
import io.balsa.raft.Change;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks users and their rights through the port. */
@Tag("system")
class AclTest {
    private static final String NOAUTH = "-NOAUTH Authentication required.";
    private static final List<String> ADMINISTRATION = List.of("SAVE", "BGSAVE", "BALSA.SNAPSHOT", "BALSA.FETCH 1 0",
        "BALSA.MEMBER REMOVE 1", "BALSA.LEADER MOVE", "ACL LIST", "ACL USERS", "ACL GETUSER admin",
        "ACL SETUSER x on", "ACL DELUSER admin");

    private final GuardedNodes nodes = new GuardedNodes(GuardedNodes.keyed(CHEAP));

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void anUnknownWriteIsCancelledThoughAnotherUserHasLoggedIn(int node) throws IOException {
        nodes.lock();
        final RespSocket client = nodes.login(node, "shop");
        endAsUnknown(client, "SET k old");
        assertEquals("+OK", client.ask("AUTH", "admin", "admin-secret"));
        assertEquals("+OK", ask(client, "SET k new"));
        nodes.cluster.release();
        assertEquals("new", ask(client, "GET k"));
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void theUnknownWriteOfADeletedUserHoldsUpNoOther(int node) throws IOException {
        final RespSocket admin = nodes.lock();
        final RespSocket client = nodes.login(node, "shop");
        endAsUnknown(client, "SET k old");
        assertEquals(1L, ask(admin, "ACL DELUSER shop"));
        assertEquals("+OK", client.ask("AUTH", "reader", "reader-secret"));
        assertEquals("start", ask(client, "GET k"));
        nodes.cluster.release();
        assertEquals("start", ask(client, "GET k"));
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void anUnknownChangeOfUsersDoesNotFollowALaterOneThatChangesNothing(int node) throws IOException {
        nodes.lock();
        final RespSocket admin = nodes.login(node, "admin");
        endAsUnknown(admin, "ACL SETUSER guest on nopass");
        assertEquals(0L, ask(admin, "ACL DELUSER guest"));
        nodes.cluster.release();
        assertEquals("absent", ask(admin, "ACL GETUSER guest"));
    }

    /** Has the first attempt of a command held back, and the next refused for good. */
    private void endAsUnknown(RespSocket client, String command) throws IOException {
        assertEquals("+OK", ask(client, "SET k start"));
        nodes.cluster.fates.add(FakeCluster.Fate.HOLD_BACK);
        nodes.cluster.usualFate = FakeCluster.Fate.REFUSE_DISK_FULL;
        assertStarts("-UNKNOWN", ask(client, command));
        nodes.cluster.usualFate = FakeCluster.Fate.COMMIT;
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void eachClientHasItsRightsAndNoMore(int node) throws IOException {
        nodes.lock();
        final RespSocket stranger = nodes.client(node);
        final RespSocket shop = nodes.login(node, "shop");
        final RespSocket reader = nodes.login(node, "reader");
        final long entries = nodes.cluster.applied();
        for (final String line : List.of("GET k", "SET k v", "KEYS *", "SCAN 0", "DBSIZE", "PING", "INFO", "MULTI",
            "BALSA.STATUS", "BALSA.NODES", "BALSA.OPEN", "BALSA.CLOSE 1", "BALSA.DO 1 1 0 GET k", "BALSA.RANGE k 1",
            "BALSA.READINDEX", "BALSA.READS STALE", "BALSA.MEMBER LIST", "BALSA.USERS", "BALSA.CLUSTER",
            "ACL WHOAMI")) {
            assertEquals(NOAUTH, ask(stranger, line), line);
        }
        for (final String line : ADMINISTRATION) {
            assertEquals(NOAUTH, ask(stranger, line), line);
            assertStarts("-NOPERM User shop has no permissions to run the '", ask(shop, line));
        }
        assertStarts("-NOPERM", ask(stranger, "BALSA.AS -1 0"));
        assertStarts("-NOPERM", shop.ask("BALSA.USERS",
            new String(new UsersChange(4, List.of(), List.of("admin")).bytes(), US_ASCII)));
        assertEquals("-NOPERM User reader has no permissions to run the 'incr' command", ask(reader, "INCR k"));
        assertEquals(entries, nodes.cluster.applied());
        assertEquals(1L, ask(shop, "INCR k"));
        assertEquals("1", ask(reader, "GET k"));
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void aReaderMayWaitForAStreamAndNotChangeIt(int node) throws IOException {
        final RespSocket admin = nodes.lock();
        nodes.cluster.tellTime(1);
        nodes.cluster.level = Levels.STREAMS;
        final RespSocket reader = nodes.login(node, "reader");
        assertEquals(NOAUTH, ask(nodes.client(node), "XREAD BLOCK 0 STREAMS s 0"));
        for (final String line : List.of("XADD s * a b", "XTRIM s MAXLEN 0", "XDEL s 1-1")) {
            assertStarts("-NOPERM", ask(reader, line));
        }
        reader.add("XREAD", "BLOCK", "0", "STREAMS", "s", "0").send();
        assertEquals("1-1", ask(admin, "XADD s 1-1 a b"));
        assertEquals("[[s, [[1-1, [a, b]]]]]", reader.read().toString());
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void aWriteNeedsItsRightHoweverItIsWrapped(int node) throws IOException {
        final RespSocket admin = nodes.lock();
        nodes.cluster.tellTime(1);
        final RespSocket reader = nodes.login(node, "reader");
        for (final String line : List.of("EVAL return(1) 0", "SCRIPT FLUSH", "BALSA.IF k 0 SET k v", "BLPOP k 0",
            "BALSA.EXEC 0 3 SET k v", "BALSA.PACKED HSET k f v", "PUBLISH c m", "COPY a b")) {
            assertStarts("-NOPERM", ask(reader, line));
        }
        assertStarts("-ERR Write commands are not allowed", ask(reader, "EVAL_RO redis.call('incr','k') 0"));
        assertEquals(-2L, ask(reader, "TTL k"));

        final RespSocket shop = nodes.login(node, "shop");
        ask(shop, "MULTI");
        assertEquals("+QUEUED", ask(shop, "INCR k"));
        ask(admin, "ACL SETUSER shop -@write");
        assertStarts("-NOPERM", ask(shop, "EXEC"));
        assertEquals(0L, ask(admin, "DBSIZE"));
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void aPipelineChangesItsUserExactlyWhereItSaysSo(int node) throws IOException {
        nodes.lock();
        final RespSocket client = nodes.client(node);
        client.add("GET", "k").add("AUTH", "shop", "shop-secret").add("SET", "k", "v".repeat(40_000))
            .add("AUTH", "admin", "wrong").add("ACL", "WHOAMI").add("STRLEN", "k").add("RESET").add("DEL", "k").send();
        assertEquals(List.of(NOAUTH, "+OK", "+OK", "-WRONGPASS invalid username-password pair or user is disabled.",
            "shop", 40_000L, "+RESET", NOAUTH), client.read(8));
        assertStarts("-NOAUTH HELLO must be called", ask(client, "HELLO 2"));
        assertStarts("-WRONGPASS", ask(client, "HELLO 2 AUTH absent shop-secret"));
        assertStarts("[server, balsa", ask(client, "HELLO 2 AUTH reader reader-secret SETNAME mine"));
        assertEquals("mine", ask(client, "CLIENT GETNAME"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SETUSER shop -@all", "SETUSER shop off", "SETUSER shop resetkeys",
        "SETUSER shop <shop-secret >other", "DELUSER shop"})
    void rightsTakenAwayEndAtOnceEvenWhereANodeLags(String change) throws IOException {
        final RespSocket admin = nodes.lock();
        final List<RespSocket> shops = List.of(nodes.login(LEADER, "shop"), nodes.login(FOLLOWER, "shop"));
        for (final RespSocket shop : shops) {
            ask(shop, "INCR k");
        }
        nodes.holdFollowerBack();
        ask(admin, "ACL " + change);
        for (final RespSocket shop : shops) {
            assertStarts("-NO", ask(shop, "GET k"));
            shop.add("INCR", "k").add("GET", "k").add("INCR", "k").send();
            shop.read(3).forEach(reply -> assertStarts("-NO", reply));
        }
        assertEquals("2", ask(admin, "GET k"));
    }

    @Test
    void connectionsOutliveAnAddedPasswordButNotTheirUser() throws IOException {
        final RespSocket admin = nodes.lock();
        final RespSocket shop = nodes.login(FOLLOWER, "shop");
        assertEquals("+OK", ask(admin, "ACL SETUSER shop resetpass >second >shop-secret"));
        assertEquals(1L, ask(shop, "INCR k"));
        assertEquals(1L, ask(admin, "ACL DELUSER shop absent"));
        assertEquals("+OK", ask(admin, "ACL SETUSER shop on nopass ~* +@all"));
        assertEquals(NOAUTH, ask(shop, "INCR k"));
    }

    @Test
    void aPasswordOfTheDefaultUserLocksOpenConnectionsOut() throws IOException {
        final RespSocket client = nodes.client(FOLLOWER);
        assertStarts("-ERR AUTH <password> called without any password", ask(client, "AUTH pässword"));
        assertEquals("+OK", ask(client, "ACL SETUSER default >pässword"));
        assertEquals(NOAUTH, ask(client, "INCR k"));
        assertEquals("+OK", ask(client, "AUTH pässword"));
        assertEquals(1L, ask(client, "INCR k"));
    }

    @ParameterizedTest
    @ValueSource(ints = {LEADER, FOLLOWER})
    void aSessionIsUnknownToOtherUsers(int node) throws IOException {
        nodes.lock();
        final RespSocket shop = nodes.login(node, "shop");
        final RespSocket other = nodes.login(node, "admin");
        final Object session = ask(shop, "BALSA.OPEN");
        final String first = "BALSA.DO " + session + " 1 0 INCRBY k 7";
        assertEquals(7L, ask(shop, first));
        assertStarts("-SESSIONEXPIRED", ask(other, first));
        assertStarts("-SESSIONEXPIRED", ask(other, "BALSA.DO " + session + " 2 1 INCR k"));
        assertEquals(0L, ask(other, "BALSA.CLOSE " + session));
        assertEquals(7L, ask(nodes.login(1 - node, "shop"), first));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void aNodeThatLacksTheUsersLetsNothingThrough(boolean hasKey) throws IOException {
        ask(nodes.lock(), "SET k secret");
        nodes.start(FOLLOWER, new KvStateMachine(),
            new Protection(Optional.empty(), false, Optional.of(KEY).filter(key -> hasKey), false,
                Protection.ASK_LEADER, CHEAP),
            TIMEOUT);
        final RespSocket stranger = nodes.client(FOLLOWER);
        assertEquals(NOAUTH, ask(stranger, "GET k"));
        assertEquals(NOAUTH, ask(stranger, "DEL k"));
        final List<RespSocket> waiting = List.of(nodes.client(FOLLOWER).add("BALSA.FETCH", "1", "0"),
            nodes.client(FOLLOWER).add("AUTH", "default", "x"), nodes.client(FOLLOWER).add("BALSA.LEADER", "MOVE"));
        for (final RespSocket client : waiting) {
            client.send();
        }
        for (final RespSocket client : waiting) {
            assertStarts("-UNAVAILABLE this node could not learn", client.read());
        }
    }

    @Test
    @Tag("slow")
    void aNodeThatKnowsItsUsersToBeOutdatedJudgesNoPassword() throws IOException {
        final RespSocket admin = nodes.lock();
        nodes.holdFollowerBack();
        assertEquals("+OK", ask(admin, "ACL SETUSER shop resetpass >newer"));
        assertStarts("-UNAVAILABLE", ask(nodes.client(FOLLOWER), "AUTH shop newer"));
        nodes.cluster.leadNobody();
        assertStarts("-UNAVAILABLE", ask(nodes.client(FOLLOWER), "AUTH shop shop-secret"));
    }

    @Test
    void appliedUsersOpenNeitherANewerSnapshotNorTheGroup() throws IOException {
        nodes.start(LEADER, nodes.cluster.machines.get(LEADER), GuardedNodes.keyed(CHEAP).withUsersIndex(0),
            Duration.ofMillis(50));
        nodes.cluster.shutGate();
        for (final String line : List.of("BALSA.FETCH 1 0", "BALSA.MEMBER REMOVE 1")) {
            assertStarts("-UNAVAILABLE this node could not learn", ask(nodes.client(LEADER), line));
        }
    }

    @Test
    void aChangeWhoseAnswerIsLostIsMadeOnce() throws IOException {
        nodes.cluster.fates.add(FakeCluster.Fate.COMMIT_AND_LOSE);
        assertEquals("+OK", ask(nodes.client(FOLLOWER), "ACL SETUSER default off"));
        assertEquals(1, nodes.cluster.machines.getFirst().users().version());
    }

    @Test
    void usersNeedLevelTwoAndAClusterKey() throws IOException {
        nodes.cluster.level = 1;
        assertStarts("-ERR a change of users needs level 2, and the group is at level 1",
            ask(nodes.client(LEADER), "ACL SETUSER x on"));
        nodes.cluster.level = 2;
        nodes.start(LEADER, nodes.cluster.machines.get(LEADER), Protection.NONE, TIMEOUT);
        assertStarts("-ERR users need a cluster key", ask(nodes.client(LEADER), "ACL SETUSER x on"));
        assertEquals(0, nodes.cluster.applied());
        nodes.start(FOLLOWER, nodes.cluster.machines.get(FOLLOWER), GuardedNodes.FIRST_ROUND, TIMEOUT);
        assertEquals(1L, ask(nodes.client(FOLLOWER), "INCR k"), "while a key is brought in node by node");
    }

    @Test
    void aWrongRuleChangesNothingAndShowsNoPassword() throws IOException {
        final RespSocket admin = nodes.lock();
        final Object before = ask(admin, "ACL LIST");
        for (final String rule : List.of("~shop:*", "-del", "+@dangerous", "#hidden", "<hidden", ">", "what",
            "&news", "resetchannels")) {
            final Object reply = ask(admin, "ACL SETUSER shop off " + rule);
            assertStarts("-ERR Error in ACL SETUSER modifier '" + rule.charAt(0), reply);
            assertFalse(reply.toString().contains("hidden"));
        }
        assertEquals("-ERR The 'default' user cannot be removed", ask(admin, "ACL DELUSER shop default"));
        assertEquals(before, ask(admin, "ACL LIST"));
        assertEquals("[user admin on # ~* +@all, user default off nopass ~* +@all, user reader on # ~* -@all +@read, "
            + "user shop on # ~* -@all +@read +@write]", before.toString().replaceAll("#\\w{16}", "#"));
        assertEquals("[flags, [off, nopass], passwords, [], commands, +@all, keys, ~*, channels, &*, selectors, []]",
            ask(admin, "ACL GETUSER default").toString());
    }

    @ParameterizedTest
    @CsvSource({"~* resetchannels +@read, false", "&* resetchannels ~* +@write, false",
        "~* resetchannels &* +@all, true", "resetchannels allchannels ~* +@read, true", "reset ~* +@read, true",
        "resetchannels ~* +@admin, true", "resetchannels +@read, true"})
    void channelsAreTakenOnlyFromAUserThatHasNone(String rules, boolean isKept) throws IOException {
        assertEquals(isKept ? "+OK" : "-ERR Error in ACL SETUSER modifier 'resetchannels': A user that may read or "
            + "write keys may do so on all channels; use &*", ask(nodes.client(LEADER), "ACL SETUSER x " + rules));
        assertEquals(isKept, nodes.cluster.machines.getFirst().users().named("x").isPresent());
    }

    @Test
    void administrationWithoutAPasswordIsLocalAndNeverForwarded() {
        final Protection insecure = new Protection(Optional.empty(), false, Optional.of(KEY), true, 0, CHEAP);
        final Origin local = new Origin("127.0.0.1", true);
        final Permissions remote = new Permissions(new Origin("192.0.2.1", false), insecure, () -> true);
        final Permissions forwarded = new Permissions(local, insecure, () -> true);
        forwarded.logIn(Caller.KEY_HOLDER);
        forwarded.actAs(Caller.ANONYMOUS);
        for (final Request request : List.<Request>of(new AccessRequest.SetUser("x", List.of()),
            new Request.OfGroup.Alter(Change.remove(1)), new Request.OfGroup.MoveLeader(OptionalInt.empty()))) {
            assertNull(new Permissions(local, insecure, () -> true).refusal(Users.INITIAL, request));
            assertNotNull(remote.refusal(Users.INITIAL, request));
            assertNotNull(forwarded.refusal(Users.INITIAL, request));
        }
        assertNull(remote.refusal(Users.INITIAL, new Request.OfSnapshots.Fetch(1, 0)), "backups of an open store");
    }
}
