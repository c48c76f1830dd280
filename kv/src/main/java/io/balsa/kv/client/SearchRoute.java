package io.balsa.kv.client;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

import io.balsa.client.shared.SearchOrder;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Connector;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.RespConnection;
import io.balsa.kv.resp.StatusReply;

/**
 * Holds where a client's next attempt goes: to the nodes in their {@link SearchOrder}, and to each address of a node's
 * name. A client keeps it between requests, so short calls complete a round together.
 *
 * <p>A learned address must show the cluster id of the node that named it. A given address may lead to any cluster,
 * such as a restored one, and is asked for its id only when it names an address that was not given.
 */
final class SearchRoute {
    final KnownNodes nodes;
    private final Function<HostPort, List<InetSocketAddress>> names;
    private final SearchOrder<HostPort> order = new SearchOrder<>();
    private final Deque<Turn> furtherAddresses = new ArrayDeque<>();
    private HostPort node;
    /** The cluster id that a learned {@code node} must show, or that a given one has told on this connection. */
    private OptionalLong cluster = OptionalLong.empty();
    private Optional<InetSocketAddress> address = Optional.empty();
    /** The address that answered last. Those of the other IP version would only slow a failover down. */
    private Optional<InetSocketAddress> proven = Optional.empty();

    /** Keeps the name with its address, since a certificate is checked against the name. */
    private record Turn(HostPort node, InetSocketAddress address, OptionalLong cluster) {
    }

    SearchRoute(KnownNodes nodes, Function<HostPort, List<InetSocketAddress>> names) {
        this.nodes = nodes;
        this.names = names;
        this.node = nodes.first();
    }

    HostPort node() {
        return node;
    }

    /** Returns the address at which to ask {@link #node}. The first call in a node's turn looks its name up. */
    InetSocketAddress address() {
        if (address.isEmpty()) {
            final List<InetSocketAddress> all = names.apply(node);
            final List<InetSocketAddress> alike = all.stream().filter(this::hasProvenVersion).toList();
            final List<InetSocketAddress> usable = alike.isEmpty() ? all : alike;
            usable.stream().skip(1).forEach(each -> furtherAddresses.add(new Turn(node, each, cluster)));
            address = Optional.of(usable.getFirst());
        }
        return address.orElseThrow();
    }

    /**
     * Connects to {@link #node} and logs in, with the deadlines of {@link Connector#open(HostPort, long, long)}.
     *
     * @throws io.balsa.kv.resp.OtherClusterException if the address was learned, and another cluster answers there
     */
    RespConnection connect(Connector connector, long answerByNs, long loginByNs, boolean wantsLeader)
        throws IOException {
        if (nodes.isGiven(node)) {
            cluster = OptionalLong.empty();
        }
        final long timeoutNs = answerByNs - System.nanoTime();
        final RespConnection connection = connector.open(node, address(), answerByNs, loginByNs,
            wantsLeader ? Optional.of(this::canFollowWithoutLogin) : Optional.empty(), cluster);
        try {
            if (cluster.isPresent()) {
                StatusReply.ask(connection, Math.min(loginByNs, System.nanoTime() + timeoutNs))
                    .requireCluster(cluster.getAsLong(), node);
            }
            return connection;
        } catch (IOException | RuntimeException | Error e) {
            connection.close();
            throw e;
        }
    }

    /** Tells whether the hint can be checked or needs no check. */
    private boolean canFollowWithoutLogin(KvReply.Failure notLeader, RespConnection connection, long deadlineNs)
        throws IOException {
        final Optional<HostPort> hint = hintOf(notLeader);
        if (hint.isEmpty() || nodes.isGiven(hint.get())) {
            return hint.isPresent();
        }
        if (cluster.isEmpty() && connection.ask(deadlineNs, "BALSA.CLUSTER") instanceof KvReply.Int(long id)) {
            cluster = OptionalLong.of(id);
        }
        return cluster.isPresent();
    }

    /** Asks {@link #node} for its cluster id, if the addresses that it has named need one. */
    void onNamed(List<HostPort> named, RespConnection connection, long deadlineNs) throws IOException {
        if (cluster.isEmpty() && !named.stream().allMatch(nodes::isGiven)) {
            cluster = StatusReply.ask(connection, deadlineNs).clusterId();
        }
    }

    /** Learns the members from {@link #node}; see {@link KnownNodes#learn} for {@code served}. */
    void refreshNodes(RespConnection connection, boolean served, long nowNs, long deadlineNs) throws IOException {
        final List<HostPort> named = nodes.askMembers(connection, node, nowNs, deadlineNs);
        onNamed(named, connection, deadlineNs);
        nodes.learn(named, cluster, served);
    }

    boolean hasFurtherAddresses() {
        return !furtherAddresses.isEmpty();
    }

    /** Turns to the next address; see {@link KnownNodes#candidates} for the argument. */
    void advance(boolean widely) {
        if (hasFurtherAddresses()) {
            final Turn turn = furtherAddresses.remove();
            node = turn.node;
            cluster = turn.cluster;
            address = Optional.of(turn.address);
        } else {
            turnTo(order.after(node, nodes.candidates(widely)));
            cluster = nodes.clusterOf(node);
        }
    }

    /** Returns the node that a NOTLEADER reply names. Other nodes may know where it names none. */
    static Optional<HostPort> hintOf(KvReply.Failure notLeader) {
        try {
            return Optional.of(HostPort.parse(notLeader.message()));
        } catch (IllegalArgumentException none) {
            return Optional.empty();
        }
    }

    /**
     * Turns to a node that was named as the leader, unless this round has followed that hint before. It must be in the
     * cluster of the present node.
     */
    boolean tryFollow(HostPort hint) {
        final boolean follows = order.tryFollow(node, hint);
        if (follows) {
            turnTo(hint);
        }
        return follows;
    }

    /** Notes that a node listens at the current address, even if it refuses. */
    void onReached() {
        proven = address;
        if (hasFurtherAddresses()) {
            furtherAddresses.removeIf(turn -> turn.node.equals(node) && !hasProvenVersion(turn.address));
        }
    }

    void onServed() {
        order.beginRound();
        furtherAddresses.clear();
    }

    void onTimedOut() {
        proven = Optional.empty();
    }

    private void turnTo(HostPort next) {
        node = next;
        address = Optional.empty();
    }

    private boolean hasProvenVersion(InetSocketAddress other) {
        return proven.isPresent() && isIpv6(proven.get()) == isIpv6(other);
    }

    private static boolean isIpv6(InetSocketAddress some) {
        return some.getAddress() instanceof Inet6Address;
    }
}
