package io.balsa.kv;

import static io.balsa.harness.Poll.PATIENCE;

import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.server.Replica;
import io.balsa.kv.server.RespServer;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Transport;

/** Nodes of the store in this JVM, as {@link KvNode} assembles them, on storages and transports that a test makes. */
public final class RealStore implements AutoCloseable {
    private final List<RaftNode<KvReply>> nodes = new ArrayList<>();
    private final List<RespServer> servers = new ArrayList<>();

    /**
     * Starts a node for each configuration.
     *
     * @param storageOf   makes the storage of a node
     * @param transportOf likewise
     */
    public RealStore(List<RaftConfig> configs, IntFunction<? extends Storage> storageOf,
                     IntFunction<? extends Transport> transportOf) {
        for (final RaftConfig config : configs) {
            final ServerSocket clients = RespServer.bind(new HostPort("127.0.0.1", 0));
            final KvStateMachine machine = new KvStateMachine();
            final Storage storage = storageOf.apply(config.nodeId());
            final RaftNode<KvReply> node = RaftNode.start(
                config.toBuilder().advertise(address(clients.getLocalPort())).build(), storage,
                transportOf.apply(config.nodeId()), machine);
            nodes.add(node);
            servers.add(RespServer.start(clients, Replica.of(node, storage), machine, RespServer.Settings.DEFAULT));
        }
    }

    private static String address(int port) {
        return "127.0.0.1:" + port;
    }

    /** A client that is told of these nodes. */
    public KvClient client(int... of) {
        return KvClient.connect(Arrays.stream(of).mapToObj(id -> address(servers.get(id).port())).toList(), PATIENCE);
    }

    /** The engine of this node, which {@link KvNode} keeps to itself. */
    public RaftNode<KvReply> raft(int id) {
        return nodes.get(id);
    }

    /** Where clients reach the nodes. */
    public List<String> addresses() {
        return servers.stream().map(server -> address(server.port())).toList();
    }

    public RaftStatus status(int id) {
        return nodes.get(id).status();
    }

    @Override
    public void close() {
        servers.forEach(RespServer::close);
        nodes.forEach(RaftNode::close);
    }
}
