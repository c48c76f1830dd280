package io.balsa.aeron;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.Arrays;

import io.balsa.aeron.internal.buffer.SocketBuffers;
import io.balsa.aeron.internal.driver.DriverSockets;
import io.balsa.aeron.internal.flow.Bottleneck;
import io.balsa.aeron.internal.seal.Envelopes;

/** Stands between one sender and one port on loopback, as a NAT on a {@link Bottleneck}. Turned by the test. */
final class ShapedRelay implements AutoCloseable {
    final Endpoint address = Loopback.members(1).get(0);
    final Bottleneck out;
    final Bottleneck back;
    /** Longer datagrams vanish. */
    int longestPassed = Integer.MAX_VALUE;
    int longestSeen;
    private final ByteBuffer buffer = ByteBuffer.allocate(Envelopes.MAX_LENGTH);
    private final InetSocketAddress target;
    private final DatagramChannel inside = open(address.port());
    private DatagramChannel outside = open(0);
    private InetSocketAddress sender;
    private ByteBuffer first;

    ShapedRelay(Endpoint target, Bottleneck.Shape shape) throws IOException {
        this.target = new InetSocketAddress(target.host(), target.port());
        out = new Bottleneck(shape, 1);
        back = new Bottleneck(shape, 2);
    }

    /** Gives the sender another source port, and closes the former one. */
    void rebind() throws IOException {
        final DatagramChannel former = outside;
        outside = open(0);
        former.close();
    }

    /** Delivers a late copy of the sender's first datagram. */
    void repeatFirst() {
        DriverSockets.sendQuietly(outside, first.duplicate(), target);
    }

    void turn(long nowNs) {
        try {
            while (inside.receive(buffer.clear()) instanceof InetSocketAddress source) {
                sender = source;
                final ByteBuffer datagram = copy();
                first = first == null ? datagram.duplicate() : first;
                longestSeen = Math.max(longestSeen, datagram.limit());
                if (datagram.limit() <= longestPassed) {
                    out.send(datagram.limit(), nowNs, () -> DriverSockets.sendQuietly(outside, datagram, target));
                }
            }
            while (outside.receive(buffer.clear()) != null) {
                final ByteBuffer datagram = copy();
                back.send(datagram.limit(), nowNs, () -> DriverSockets.sendQuietly(inside, datagram, sender));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        out.deliver(nowNs);
        back.deliver(nowNs);
    }

    private ByteBuffer copy() {
        return ByteBuffer.wrap(Arrays.copyOf(buffer.array(), buffer.position()));
    }

    private DatagramChannel open(int port) throws IOException {
        final DatagramChannel socket = DatagramChannel.open();
        socket.setOption(StandardSocketOptions.SO_RCVBUF, SocketBuffers.WANTED);
        socket.bind(new InetSocketAddress(address.host(), port)).configureBlocking(false);
        return socket;
    }

    @Override
    public void close() throws IOException {
        inside.close();
        outside.close();
    }
}
