package io.balsa.aeron;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.balsa.aeron.internal.seal.Envelopes;

/** Passes datagrams between one sender and one port on loopback, and records the sender's. Turned by the test. */
final class Relay implements AutoCloseable {
    final List<byte[]> recorded = new ArrayList<>();
    /** Every address from which the sender has sent. */
    final Set<InetSocketAddress> sources = new HashSet<>();
    /** The turns for which each datagram of the sender is held. */
    int delayTurns;
    /** The count of the port's datagrams. */
    int replies;
    Delivery delivery = (channel, datagrams, to) -> {
        for (final byte[] datagram : datagrams) {
            channel.send(ByteBuffer.wrap(datagram), to);
        }
    };
    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private final Set<InetSocketAddress> stranded = new HashSet<>();
    private final DatagramChannel socket = DatagramChannel.open();
    private final ByteBuffer buffer = ByteBuffer.allocate(Envelopes.MAX_LENGTH);
    private final Endpoint address;
    private final InetSocketAddress target;
    private InetSocketAddress sender;
    private long turns;

    /** Sends the sender's datagrams of one turn to the port. */
    interface Delivery {
        void send(DatagramChannel socket, List<byte[]> datagrams, InetSocketAddress to) throws IOException;
    }

    private record Held(ByteBuffer datagram, InetSocketAddress source, long dueTurn) {
    }

    Relay(Endpoint target) throws IOException {
        this(Loopback.members(1).get(0), target);
    }

    Relay(Endpoint address, Endpoint target) throws IOException {
        this.address = address;
        this.target = new InetSocketAddress(target.host(), target.port());
        socket.bind(new InetSocketAddress(address.host(), address.port())).configureBlocking(false);
    }

    String address() {
        return address.toString();
    }

    /** Cuts off the sources so far for good, as a forwarder does whose old mappings lead nowhere. */
    void strand() {
        stranded.addAll(sources);
    }

    void turn() {
        turns++;
        try {
            while (socket.receive(buffer.clear()) instanceof InetSocketAddress source) {
                if (!source.equals(target)) {
                    sources.add(source);
                    recorded.add(Arrays.copyOf(buffer.array(), buffer.position()));
                    held.add(new Held(ByteBuffer.wrap(recorded.getLast()), source, turns + delayTurns));
                } else if (!stranded.contains(sender)) {
                    replies++;
                    socket.send(buffer.flip(), sender);
                }
            }
            final List<byte[]> due = new ArrayList<>();
            while (!held.isEmpty() && held.element().dueTurn() <= turns) {
                final Held next = held.remove();
                sender = next.source();
                if (!stranded.contains(sender)) {
                    final byte[] datagram = new byte[next.datagram().remaining()];
                    next.datagram().get(datagram);
                    due.add(datagram);
                }
            }
            delivery.send(socket, due, target);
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
