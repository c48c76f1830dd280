package io.balsa.kv.client;

import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

import io.balsa.client.shared.SearchOrder;
import io.balsa.kv.resp.HostPort;

/**
 * Holds where a client's next attempt goes: to the nodes in their {@link SearchOrder}, and to each address of a node's
 * name. A client keeps it between requests, so short calls complete a round together.
 */
final class SearchRoute {
    final KnownNodes nodes;
    private final Function<HostPort, List<InetSocketAddress>> names;
    private final SearchOrder<HostPort> order = new SearchOrder<>();
    private final Deque<Turn> furtherAddresses = new ArrayDeque<>();
    private HostPort node;
    private Optional<InetSocketAddress> address = Optional.empty();
    /** The address that answered last. Those of the other IP version would only slow a failover down. */
    private Optional<InetSocketAddress> proven = Optional.empty();

    /** Keeps the name with its address, since a certificate is checked against the name. */
    private record Turn(HostPort node, InetSocketAddress address) {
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
            usable.stream().skip(1).forEach(each -> furtherAddresses.add(new Turn(node, each)));
            address = Optional.of(usable.getFirst());
        }
        return address.orElseThrow();
    }

    boolean hasFurtherAddresses() {
        return !furtherAddresses.isEmpty();
    }

    /** Turns to the next address; see {@link KnownNodes#candidates} for the argument. */
    void advance(boolean widely) {
        if (hasFurtherAddresses()) {
            final Turn turn = furtherAddresses.remove();
            node = turn.node;
            address = Optional.of(turn.address);
        } else {
            turnTo(order.after(node, nodes.candidates(widely)));
        }
    }

    /** Turns to a node that was named as the leader, unless this round has followed that hint before. */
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
