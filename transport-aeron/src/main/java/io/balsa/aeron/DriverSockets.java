package io.balsa.aeron;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.Optional;
import java.util.function.Function;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import org.agrona.concurrent.status.AtomicCounter;

/** Puts a {@link Gate} before every socket that a media driver opens, and lets a {@link SocketBell} hear it. */
final class DriverSockets {
    /** The driver reads one datagram a turn. Dropped ones must neither use that turn up nor prolong it without end. */
    private static final int DROPS_PER_TURN = 64;

    private final SocketBell bell;
    private final Gates gates;
    private final Optional<LinkFaults> faults;

    /**
     * Describes the sockets of one driver.
     *
     * @param faults datagrams that are lost on purpose, for tests
     */
    DriverSockets(SocketBell bell, Gates gates, Optional<LinkFaults> faults) {
        this.bell = bell;
        this.gates = gates;
        this.faults = faults;
    }

    void installIn(MediaDriver.Context driver) {
        driver.receiveChannelEndpointSupplier(Listening::new);
        driver.sendChannelEndpointSupplier(Sending::new);
        final long delayNs = driver.nakUnicastDelayNs();
        driver.unicastFeedbackDelayGenerator(bell.heard(delayNs, delayNs * driver.nakUnicastRetryDelayRatio()));
    }

    /** Returns the source of the next datagram that the gate admits, or null when there is no such datagram now. */
    private static InetSocketAddress nextAdmitted(Function<ByteBuffer, InetSocketAddress> socket, Gate gate,
                                                  ByteBuffer buffer) {
        for (int i = 0; i < DROPS_PER_TURN; i++) {
            final InetSocketAddress source = socket.apply(buffer);
            if (source == null || gate.admit(buffer, source)) {
                return source;
            }
        }
        return null;
    }

    /** Sends a datagram, or returns 0. Aeron's own send keeps an error record for each address that it fails on. */
    static int sendQuietly(DatagramChannel socket, ByteBuffer datagram, InetSocketAddress to) {
        try {
            return socket.send(datagram, to);
        } catch (IOException e) {
            return 0;
        }
    }

    private final class Listening extends ReceiveChannelEndpoint {
        private final Function<ByteBuffer, InetSocketAddress> socket = super::receive;
        private final Gate gate;

        Listening(UdpChannel channel, DataPacketDispatcher dispatcher, AtomicCounter status,
                  MediaDriver.Context driver) {
            super(channel, dispatcher, status, driver);
            gate = gates.listeningAt(channel.remoteData(), super::sendTo,
                (datagram, to) -> sendQuietly(sendDatagramChannel, datagram, to));
        }

        @Override
        public void openChannel() {
            super.openChannel();
            bell.hear(receiveDatagramChannel);
        }

        @Override
        public InetSocketAddress receive(ByteBuffer buffer) {
            return nextAdmitted(socket, gate, buffer);
        }

        @Override
        public int sendTo(ByteBuffer buffer, InetSocketAddress to) {
            return gate.send(buffer, to);
        }
    }

    private final class Sending extends SendChannelEndpoint {
        private final Function<ByteBuffer, InetSocketAddress> socket = super::receive;
        private final Gate gate;

        Sending(UdpChannel channel, AtomicCounter status, MediaDriver.Context driver) {
            super(channel, status, driver);
            gate = gates.sendingTo(channel.remoteData(), this::write);
        }

        @Override
        public void openChannel() {
            super.openChannel();
            bell.hear(receiveDatagramChannel);
        }

        @Override
        public InetSocketAddress receive(ByteBuffer buffer) {
            return nextAdmitted(socket, gate, buffer);
        }

        @Override
        public int send(ByteBuffer buffer) {
            return gate.send(buffer, connectAddress);
        }

        @Override
        public int send(ByteBuffer buffer, InetSocketAddress to) {
            throw new UnsupportedOperationException("Aeron's response channels would bypass the gate");
        }

        private int write(ByteBuffer datagram, InetSocketAddress to) {
            return faults.isPresent() && faults.get().losesNext(to) ? datagram.remaining() : super.send(datagram);
        }
    }
}
