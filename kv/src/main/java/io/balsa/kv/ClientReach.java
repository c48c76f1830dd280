package io.balsa.kv;

import java.net.InetAddress;
import java.util.Collection;
import java.util.Optional;
import java.util.regex.Pattern;

import io.balsa.kv.resp.HostPort;

/** Finds out whether the other nodes can reach the address on which a node serves clients. */
final class ClientReach {
    private static final Pattern WILDCARD = Pattern.compile("[0.:]+");
    /** Matches a name or an IPv4 address, or else an IPv6 address with an optional zone. */
    private static final Pattern HOST =
        Pattern.compile("[\\p{L}\\w.-]+|(\\p{XDigit}*:){2,8}[\\p{XDigit}.]*(%[\\w.-]+)?");

    private ClientReach() {
    }

    /**
     * Returns a line for the operator when only this host reaches the address, and some node is elsewhere. That node
     * could not pass a client's request on when this one leads.
     *
     * @param clients where this node listens for clients
     * @param nodes   where nodes are reached by their peers
     */
    static Optional<String> warning(HostPort clients, Collection<HostPort> nodes) {
        if (!isOnLoopback(clients)) {
            return Optional.empty();
        }
        return nodes.stream().filter(node -> node.resolved().getAddress() != null && !isOnLoopback(node)).findFirst()
            .map(node -> "clients are served on " + clients + ", which other hosts cannot reach: when this node leads, "
                + "one such as " + node + " cannot pass requests on to it. Give --resp-bind 0.0.0.0, or an address "
                + "that all nodes reach");
    }

    static boolean isOnLoopback(HostPort place) {
        final InetAddress address = place.resolved().getAddress();
        return address != null && address.isLoopbackAddress();
    }

    /** Returns a warning if nobody can use the address. It looks up no name, since only clients may know that. */
    static Optional<String> ofAdvertised(HostPort address) {
        final String fault;
        if (WILDCARD.matcher(address.host()).matches()) {
            fault = "a wildcard";
        } else if (!HOST.matcher(address.host()).matches()) {
            fault = "no single host";
        } else if (address.port() == 0) {
            fault = "port 0";
        } else {
            return Optional.empty();
        }
        return Optional.of("this node advertises " + address + ", which names " + fault + ": clients and nodes that "
            + "are sent there miss it; give --advertise the one HOST:PORT at which they reach it");
    }
}
