package io.balsa.aeron.internal.peer;

import java.net.InetSocketAddress;
import java.util.List;

import io.balsa.aeron.internal.Endpoints;
import io.balsa.aeron.internal.seal.PortName;

/**
 * Tells handshakes which {@link PortName} belongs to each of the two ports of this node and of its peers.
 *
 * @param firstPort the lower port that this node has bound
 * @param peers     the present peers and {@link Strangers}
 */
public record PeerPorts(long clusterId, int nodeId, int firstPort, List<Peer> peers)
    implements PortName.Directory {
    /** Returns the name of this node's Raft port if {@code bound} has {@code firstPort}, else of its snapshot port. */
    @Override
    public PortName own(InetSocketAddress bound) {
        return new PortName(clusterId, nodeId, bound.getPort() == firstPort ? PortName.RAFT : PortName.SNAPSHOTS);
    }

    /** Returns whether {@code address} is one of the two ports of a peer whose name is resolved. */
    @Override
    public boolean uses(InetSocketAddress address) {
        return peers.stream().flatMap(peer -> peer.address().stream())
            .anyMatch(first -> first.equals(address) || Endpoints.forSnapshots(first).equals(address));
    }

    /** Returns whether {@code name} is a port of a peer in this cluster, and that port is at {@code address}. */
    @Override
    public boolean expects(PortName name, InetSocketAddress address) {
        return name.clusterId() == clusterId
            && peers.stream().anyMatch(peer -> peer.id() == name.nodeId() && isAt(peer, name.lane(), address));
    }

    private static boolean isAt(Peer peer, int lane, InetSocketAddress address) {
        return switch (lane) {
            case PortName.RAFT -> peer.address().filter(address::equals).isPresent();
            case PortName.SNAPSHOTS ->
                peer.address().map(Endpoints::forSnapshots).filter(address::equals).isPresent();
            default -> false;
        };
    }
}
