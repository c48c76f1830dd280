package io.balsa.kv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.balsa.aeron.ClusterKey;
import io.balsa.harness.Poll;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.store.KvStateMachine;

/** Runs two protected servers around a {@link FakeCluster} of level 2, and closes the clients that it made. */
public final class GuardedNodes implements AutoCloseable {
    public static final ClusterKey KEY = ClusterKey.generate();
    public static final Protection.Costs CHEAP = new Protection.Costs(10, Duration.ZERO, Poll.NEVER);
    /** Has a key as in its first round, with which a node connects without TLS. */
    static final Protection FIRST_ROUND = new Protection(Optional.empty(), false,
        Optional.of(ClusterKey.parse("none," + "N".repeat(42) + "A=")), false, 0, CHEAP);
    public static final Duration TIMEOUT = Poll.PATIENCE;
    static final int PLACES = 32;
    public static final int LEADER = 0;
    public static final int FOLLOWER = 1;

    public final FakeCluster cluster = new FakeCluster(2);
    private final Map<Integer, RespServer> servers = new HashMap<>();
    private final List<RespSocket> clients = new ArrayList<>();

    public GuardedNodes(Protection protection) {
        cluster.level = 2;
        final List<ServerSocket> ports = List.of(bind(LEADER), bind(FOLLOWER)); // before a server caches a status
        for (final int id : List.of(LEADER, FOLLOWER)) {
            start(id, ports.get(id), cluster.machines.get(id), protection, TIMEOUT);
        }
    }

    private ServerSocket bind(int id) {
        final ServerSocket port = RespServer.bind(new HostPort("127.0.0.1", 0));
        cluster.advertise(id, "127.0.0.1:" + port.getLocalPort());
        return port;
    }

    public static Protection keyed(Protection.Costs costs) {
        return new Protection(Optional.empty(), false, Optional.of(KEY), false, Protection.ASK_LEADER, costs);
    }

    /** Starts a member's server, in the place of the one that it had. */
    void start(int id, KvStateMachine machine, Protection protection, Duration requestDeadline) {
        start(id, bind(id), machine, protection, requestDeadline);
    }

    private void start(int id, ServerSocket port, KvStateMachine machine, Protection protection,
                       Duration requestDeadline) {
        Optional.ofNullable(servers.put(id, RespServer.start(port,
            cluster.member(id), machine, new RespServer.Settings(requestDeadline, PLACES, 64 << 20), protection)))
            .ifPresent(RespServer::close);
    }

    /** Starts a member's server anew, on a port to which each client seems to come from another host. */
    void startExposed(int id, Protection protection) throws IOException {
        start(id, new ExposedSocket(bind(id)), cluster.machines.get(id), protection, TIMEOUT);
    }

    RespServer server(int id) {
        return servers.get(id);
    }

    /** Keeps all later entries from the state that the follower's server reads. */
    public void holdFollowerBack() throws IOException {
        final ByteArrayOutputStream state = new ByteArrayOutputStream();
        cluster.machines.get(FOLLOWER).freeze().orElseThrow().writeTo(state);
        final KvStateMachine copy = new KvStateMachine();
        copy.restore(new ByteArrayInputStream(state.toByteArray()));
        cluster.machines.set(FOLLOWER, copy);
    }

    public int port(int id) {
        return servers.get(id).port();
    }

    String address(int id) {
        return "127.0.0.1:" + port(id);
    }

    public RespSocket client(int id) throws IOException {
        clients.add(new RespSocket(port(id)));
        return clients.getLast();
    }

    public RespSocket login(int id, String user) throws IOException {
        final RespSocket client = client(id);
        assertEquals("+OK", client.ask("AUTH", user, user + "-secret"));
        return client;
    }

    /** Makes the users admin, shop and reader, and switches the default user off. Returns the admin. */
    public RespSocket lock() throws IOException {
        assertEquals("+OK", ask(client(FOLLOWER), "ACL SETUSER admin on >admin-secret ~* +@all"));
        final RespSocket admin = login(LEADER, "admin");
        for (final String rules : List.of("shop on >shop-secret ~* +@read +@write",
            "reader on >reader-secret allkeys +@read", "default off")) {
            assertEquals("+OK", ask(admin, "ACL SETUSER " + rules));
        }
        return admin;
    }

    public static Object ask(RespSocket client, String line) throws IOException {
        return client.ask(line.split(" "));
    }

    public static void assertStarts(String start, Object reply) {
        assertTrue(reply.toString().startsWith(start), () -> "expected " + start + "..., got " + reply);
    }

    @Override
    public void close() throws IOException {
        for (final RespSocket client : clients) {
            client.close();
        }
        servers.values().forEach(RespServer::close);
        cluster.close();
    }
}
