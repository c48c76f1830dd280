package io.balsa.aeron;

import java.net.InetSocketAddress;
import java.util.function.IntFunction;

/**
 * Names the two ports of each node of one group.
 *
 * @param firstPort the lower port that this node has bound
 * @param peers     returns the present peer with a node id, or null
 */
record PeerPorts(long clusterId, int nodeId, int firstPort, IntFunction<Peer> peers) implements PortName.Directory {
    @Override
    public PortName own(InetSocketAddress bound) {
        return new PortName(clusterId, nodeId, bound.getPort() == firstPort ? PortName.RAFT : PortName.SNAPSHOTS);
    }

    @Override
    public boolean expects(PortName name, InetSocketAddress address) {
        final Peer peer = peers.apply(name.nodeId());
        return name.clusterId() == clusterId && peer != null && switch (name.lane()) {
            case PortName.RAFT -> peer.address().filter(address::equals).isPresent();
            case PortName.SNAPSHOTS ->
                peer.address().map(AeronTransport::forSnapshots).filter(address::equals).isPresent();
            default -> false;
        };
    }
}
