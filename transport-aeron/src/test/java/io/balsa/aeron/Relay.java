package io.balsa.aeron;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.balsa.aeron.internal.seal.Envelopes;

/** Passes datagrams between one sender and one port on loopback, and records the sender's. Turned by the test. */
final class Relay implements AutoCloseable {
    final List<byte[]> recorded = new ArrayList<>();
    private final DatagramChannel socket = DatagramChannel.open();
    private final ByteBuffer buffer = ByteBuffer.allocate(Envelopes.MAX_LENGTH);
    private final Endpoint address = Loopback.members(1).get(0);
    private final InetSocketAddress target;
    private InetSocketAddress sender;

    Relay(Endpoint target) throws IOException {
        this.target = new InetSocketAddress(target.host(), target.port());
        socket.bind(new InetSocketAddress(address.host(), address.port())).configureBlocking(false);
    }

    String address() {
        return address.toString();
    }

    void turn() {
        try {
            while (socket.receive(buffer.clear()) instanceof InetSocketAddress source) {
                if (!source.equals(target)) {
                    sender = source;
                    recorded.add(Arrays.copyOf(buffer.array(), buffer.position()));
                }
                socket.send(buffer.flip(), source.equals(target) ? sender : target);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends from the address that the port knows as the sender's. */
    void inject(byte[] datagram) throws IOException {
        socket.send(ByteBuffer.wrap(datagram), target);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
