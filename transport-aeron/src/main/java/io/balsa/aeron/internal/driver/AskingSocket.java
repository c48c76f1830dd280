package io.balsa.aeron.internal.driver;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.UdpChannel;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Sends a link's questions to one port, and passes the answers that return from there to the {@link LinkSocket}, which
 * has the subscription. Both directions so share one pair of addresses, and one session of the gate.
 */
final class AskingSocket extends SendingSocket {
    /** Fewer than a report covers, since reports leave between turns. */
    private static final int ANSWERS_PER_TURN = 16;

    private final LinkSocket link;
    private final long pathId;

    AskingSocket(DriverSockets sockets, LinkSocket link, long pathId, UdpChannel channel, AtomicCounter status,
                 MediaDriver.Context driver) {
        super(sockets, channel, status, driver);
        this.link = link;
        this.pathId = pathId;
    }

    long pathId() {
        return pathId;
    }

    @Override
    public void openChannel() {
        super.openChannel();
        link.asking.put(udpChannel.remoteData(), this);
    }

    @Override
    public void close() {
        link.asking.remove(udpChannel.remoteData(), this);
        super.close();
    }

    @Override
    public InetSocketAddress receive(ByteBuffer buffer) {
        for (int i = 0; i < ANSWERS_PER_TURN; i++) {
            final InetSocketAddress source = read(buffer);
            if (source == null) {
                return null;
            }
            if (!link.takeReturned(this, buffer, source)) {
                onReply();
                return source;
            }
        }
        return null;
    }

    @Override
    int transmit(ByteBuffer datagram) {
        final int length = datagram.remaining();
        // An image of answers outlives this socket for a moment, and still reports.
        return receiveDatagramChannel.isOpen() && super.transmit(ReturnFrames.withPathId(datagram, pathId)) > 0
            ? length : 0;
    }
}
