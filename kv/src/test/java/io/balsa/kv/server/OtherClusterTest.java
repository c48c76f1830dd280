package io.balsa.kv.server;

import static io.balsa.kv.server.GuardedNodes.ask;
import static io.balsa.kv.server.GuardedNodes.assertStarts;
import static io.balsa.kv.store.Commands.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.balsa.aeron.ClusterKey;
import io.balsa.harness.Poll;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvException;
import io.balsa.kv.ManualClock;
import io.balsa.kv.client.CallException;
import io.balsa.kv.client.ClientCalls;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.Connector;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.NodeRequest.Sentinel;
import io.balsa.kv.server.admin.SentinelCommands;
import io.balsa.kv.server.forward.PeerPorts;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member of the cluster "staging" advertises the address of the cluster "shop". */
@Tag("system")
class OtherClusterTest {
    private static final Duration TIMEOUT = Duration.ofMillis(100);

    private final ManualClock clock = new ManualClock();
    private final FakeNodes staging = new FakeNodes(new FakeCluster(2), TIMEOUT, clock);
    private final FakeNodes shop = new FakeNodes(1, Poll.NEVER);

    @BeforeEach
    void copyTheAddress() {
        shop.cluster.id = -2;
        staging.cluster.advertise(0, shop.address(0));
    }

    @AfterEach
    void stop() {
        staging.close();
        shop.close();
        assertEquals(0, shop.cluster.offered.get());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, Levels.FLOOR})
    void aFollowerForwardsNothingUntilTheAddressIsRight(int level) throws IOException {
        staging.cluster.level = level;
        try (RespSocket client = staging.client(1)) {
            for (final String request : List.of("GET k", "APPEND k x", "DBSIZE", "KEYS *", "BALSA.OPEN")) {
                final Object reply = ask(client, request);
                assertStarts("-UNAVAILABLE", reply);
                assertNamesBoth(reply, shop.address(0));
            }
            staging.cluster.advertise(0, staging.address(0));
            assertEquals(1L, ask(client, "APPEND k x"));
        }
    }

    @Test
    void aClientFollowsNoHintUntilTheAddressIsRight() {
        try (KvClient client = clock.client(List.of(staging.address(1)), TIMEOUT)) {
            assertRefused(() -> client.append(bytes("k"), bytes("x")));
            assertRefused(() -> client.get(bytes("k")));
            staging.cluster.advertise(0, staging.address(0));
            assertEquals(1, client.append(bytes("k"), bytes("x")));
        }
    }

    @Test
    void aClientChecksAListedMemberAfterTheNodeThatNamedItIsGone() {
        staging.cluster.level = Levels.MEMBERS;
        staging.cluster.listsMembers = true;
        staging.cluster.lead(1);
        try (KvClient client = clock.client(List.of(staging.address(1)), TIMEOUT)) {
            assertFalse(client.exists(bytes("k")));
            staging.servers.get(1).close();
            assertRefused(() -> client.get(bytes("k")));
            assertRefused(() -> client.reads(Reading.ANYWHERE).get(bytes("k")));
        }
    }

    @Test
    void aGivenAddressLeadsToARestoredCluster() {
        staging.cluster.level = Levels.MEMBERS;
        staging.cluster.listsMembers = true;
        staging.cluster.advertise(0, staging.address(0));
        try (KvClient client = clock.client(List.of(staging.address(1)), TIMEOUT)) {
            assertEquals(1, client.append(bytes("k"), bytes("x")));
            staging.cluster.id = 3;
            staging.cluster.lead(1);
            assertEquals(2, client.append(bytes("k"), bytes("x")));
            staging.cluster.lead(0);
            assertEquals(3, client.append(bytes("k"), bytes("x")));
        }
    }

    @Test
    void aPasswordAndAKeyThatBothClustersTakeChangeNothing() throws IOException {
        try (GuardedNodes ours = new GuardedNodes(GuardedNodes.keyed(GuardedNodes.CHEAP));
             GuardedNodes theirs = new GuardedNodes(GuardedNodes.keyed(GuardedNodes.CHEAP))) {
            theirs.cluster.id = shop.cluster.id;
            ours.lock();
            theirs.lock();
            ours.cluster.advertise(0, theirs.address(0));
            for (final Connector.Login login : List.of(new Connector.Login.Password("reader", "reader-secret"),
                new Connector.Login.Key(GuardedNodes.KEY))) {
                try (ClientCalls calls = new ClientCalls(List.of(HostPort.parse(ours.address(1))),
                    Duration.ofMillis(5), clock, new Connector(Optional.empty(), login))) {
                    assertNamesBoth(assertThrows(CallException.class, () -> calls.read(new Call.ReadIndex())),
                        theirs.address(0));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {GuardedNodes.LEADER, GuardedNodes.FOLLOWER})
    void aClusterThatRefusesTheLoginIsFoundToBeForeign(int member) throws IOException {
        try (GuardedNodes theirs = new GuardedNodes(GuardedNodes.keyed(GuardedNodes.CHEAP))) {
            theirs.cluster.id = shop.cluster.id;
            final HostPort address = HostPort.parse(theirs.address(member));
            staging.cluster.advertise(0, theirs.address(member));
            try (ClientCalls calls = new ClientCalls(List.of(HostPort.parse(staging.address(1))), Duration.ofMillis(5),
                clock, new Connector(Optional.empty(), new Connector.Login.Password("ours", "secret")))) {
                assertNamesBoth(assertThrows(CallException.class, () -> calls.read(new Call.ReadIndex())),
                    theirs.address(member));
            }
            final PeerPorts ports = new PeerPorts(staging.cluster.member(1),
                new Connector(Optional.empty(), new Connector.Login.Key(ClusterKey.generate())));
            Poll.await("Sentinel knows the address", () -> {
                ports.survey(Optional.empty());
                return ports.refusalOf(address).isPresent();
            });
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void sentinelNamesNoForeignAddress(int member) {
        final PeerPorts ports = new PeerPorts(staging.cluster.member(member), Connector.PLAIN);
        final HostPort self = HostPort.parse(member == 0 ? shop.address(0) : staging.address(1));
        final SentinelCommands sentinel = new SentinelCommands(staging.cluster.member(member), self, ports);
        staging.cluster.leadNobody();
        Poll.await("the address is known before the election", () -> {
            ports.survey(Optional.of(self));
            return ports.refusalOf(HostPort.parse(shop.address(0))).isPresent();
        });
        staging.cluster.lead(0);
        assertNamesBoth(sentinel.answer(Sentinel.MASTER_ADDRESS), shop.address(0));
        assertNamesBoth(sentinel.answer(Sentinel.MASTER), shop.address(0));
        assertEquals(KvReply.Many.array(), sentinel.answer(Sentinel.MASTERS));
        assertEquals(member == 1, sentinel.answer(Sentinel.SENTINELS).equals(KvReply.Many.array()));

        shop.cluster.id = staging.cluster.id;
        Poll.await("the address is named again", () -> {
            ports.survey(Optional.of(self));
            return !(sentinel.answer(Sentinel.MASTER_ADDRESS) instanceof KvReply.Failure);
        });
    }

    private void assertRefused(Executable call) {
        assertNamesBoth(assertThrows(KvException.Unavailable.class, call), shop.address(0));
    }

    private static void assertNamesBoth(Object refusal, String address) {
        assertTrue(refusal.toString().contains(address + ", with cluster id fffffffffffffffe instead of ba15a"),
            refusal::toString);
    }
}
