package io.balsa.aeron.internal.peer;

import java.net.InetSocketAddress;
import java.util.Map;

import io.balsa.aeron.internal.Endpoints;
import io.balsa.aeron.internal.seal.PortName;

/**
 * Names the two ports of each node of one group.
 *
 * @param firstPort the lower port that this node has bound
 * @param peers     the present peers by node id
 */
public record PeerPorts(long clusterId, int nodeId, int firstPort, Map<Integer, Peer> peers)
    implements PortName.Directory {
    @Override
    public PortName own(InetSocketAddress bound) {
        return new PortName(clusterId, nodeId, bound.getPort() == firstPort ? PortName.RAFT : PortName.SNAPSHOTS);
    }

    @Override
    public boolean uses(InetSocketAddress address) {
        return peers.values().stream().flatMap(peer -> peer.address().stream())
            .anyMatch(first -> first.equals(address) || Endpoints.forSnapshots(first).equals(address));
    }

    @Override
    public boolean expects(PortName name, InetSocketAddress address) {
        final Peer peer = peers.get(name.nodeId());
        return name.clusterId() == clusterId && peer != null && switch (name.lane()) {
            case PortName.RAFT -> peer.address().filter(address::equals).isPresent();
            case PortName.SNAPSHOTS ->
                peer.address().map(Endpoints::forSnapshots).filter(address::equals).isPresent();
            default -> false;
        };
    }
}
