package io.balsa.kv;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;

import io.aeron.protocol.DataHeaderFlyweight;
import io.balsa.kv.resp.HostPort;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.raft.wire.EnvelopeDecoder;
import io.balsa.raft.wire.MessageHeaderDecoder;

/**
 * Relays the datagrams between node processes on loopback, and drops those that cross a partition. It listens at the
 * members' addresses, and the nodes listen at {@link #bindAddress}. Needs no privileges.
 */
final class PartitionedNetwork implements AutoCloseable {
    private static final int PORTS_PER_NODE = 2;
    private static final int UNKNOWN = -1;
    private static final int ENVELOPE = DataHeaderFlyweight.HEADER_LENGTH + MessageHeaderDecoder.ENCODED_LENGTH;

    /** A port at which the peers of a node send, and the one at which that node listens. */
    private record Port(int node, DatagramChannel front, SocketAddress behind, Map<SocketAddress, Flow> flows) {
    }

    /** One sender's way to a port. Aeron's acknowledgements come back along it. */
    private static final class Flow {
        private final Port port;
        private final SocketAddress source;
        private final DatagramChannel back;
        private int sender = UNKNOWN;

        Flow(Port port, SocketAddress source, DatagramChannel back) {
            this.port = port;
            this.source = source;
            this.back = back;
        }
    }

    private final Selector selector = Selector.open();
    private final ByteBuffer datagram = ByteBuffer.allocateDirect(1 << 16);
    private final DataHeaderFlyweight frame = new DataHeaderFlyweight(datagram);
    private final FutureTask<Void> relaying = new FutureTask<>(this::relay);
    private final int firstBindPort;
    private volatile Set<Integer> cutOff = Set.of();
    private volatile boolean closed;

    PartitionedNetwork(Map<Integer, String> members) throws IOException {
        firstBindPort = FreePorts.neighbours(PORTS_PER_NODE * members.size());
        for (final int node : members.keySet()) {
            for (int i = 0; i < PORTS_PER_NODE; i++) {
                final DatagramChannel front = open(HostPort.parse(members.get(node)).port() + i);
                front.register(selector, SelectionKey.OP_READ,
                    new Port(node, front, loopback(firstBindPort + PORTS_PER_NODE * node + i), new HashMap<>()));
            }
        }
        Thread.ofPlatform().daemon().name("relay").start(relaying);
    }

    String bindAddress(int node) {
        return "127.0.0.1:" + (firstBindPort + PORTS_PER_NODE * node);
    }

    /** Lets these nodes hear only each other. */
    void cutOff(Set<Integer> nodes) {
        cutOff = nodes;
    }

    void heal() {
        cutOff = Set.of();
    }

    private Void relay() throws IOException {
        try (selector) {
            while (!closed) {
                selector.select();
                for (final SelectionKey key : selector.selectedKeys()) {
                    final SocketAddress source = ((DatagramChannel) key.channel()).receive(datagram.clear());
                    datagram.flip();
                    if (source != null && key.attachment() instanceof Port port) {
                        forward(port, source);
                    } else if (source != null && key.attachment() instanceof Flow flow && passes(flow)) {
                        flow.port.front.send(datagram, flow.source);
                    }
                }
                selector.selectedKeys().clear();
            }
            for (final SelectionKey key : selector.keys()) {
                key.channel().close();
            }
        }
        return null;
    }

    private void forward(Port port, SocketAddress source) throws IOException {
        Flow flow = port.flows.get(source);
        if (flow == null) {
            flow = new Flow(port, source, open(0));
            flow.back.register(selector, SelectionKey.OP_READ, flow);
            port.flows.put(source, flow);
        }
        // Nodes send from ports that the system chooses, so only a message tells whose flow this is.
        if (datagram.remaining() > ENVELOPE && frame.headerType() == DataHeaderFlyweight.HDR_TYPE_DATA
            && (frame.flags() & DataHeaderFlyweight.BEGIN_FLAG) != 0) {
            flow.sender = new EnvelopeDecoder().wrap(frame, ENVELOPE).from();
        }
        if (passes(flow)) {
            flow.back.send(datagram, port.behind);
        }
    }

    private boolean passes(Flow flow) {
        final Set<Integer> apart = cutOff;
        return flow.sender == UNKNOWN || apart.contains(flow.sender) == apart.contains(flow.port.node);
    }

    private static DatagramChannel open(int port) throws IOException {
        final DatagramChannel channel = DatagramChannel.open().bind(loopback(port));
        channel.configureBlocking(false);
        return channel;
    }

    private static SocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    @Override
    public void close() {
        closed = true;
        selector.wakeup();
        assertDoesNotThrow(() -> relaying.get());
    }
}
