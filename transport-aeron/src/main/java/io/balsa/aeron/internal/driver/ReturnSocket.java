package io.balsa.aeron.internal.driver;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Optional;

import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.media.UdpChannel;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Stands in Aeron's driver for the socket of the answers to one asker. It binds no port: its datagrams leave through
 * the {@link LinkSocket} for the asker's present address, and the replies arrive there.
 */
final class ReturnSocket extends SendingSocket {
    private final LinkSocket link;
    private final ReturnPaths.Name path;

    ReturnSocket(DriverSockets sockets, LinkSocket link, ReturnPaths.Name path, UdpChannel channel,
                 AtomicCounter status, MediaDriver.Context driver) {
        super(sockets, channel, status, driver);
        this.link = link;
        this.path = path;
    }

    /**
     * Returns the parameters of a channel that gets such a socket. Aeron shares a socket among the channels to one
     * address, which a NAT may pass on to another asker; with a control port of 0 it tells them apart by their tags.
     */
    static String parameters(ReturnPaths.Name path, long tag) {
        return "|control=0.0.0.0:0|tags=" + tag + "|alias=" + path.stream() + "/" + path.id();
    }

    /** Returns the path of a channel that has {@link #parameters}. */
    static Optional<ReturnPaths.Name> pathOf(UdpChannel channel) {
        return Optional.ofNullable(channel.channelUri().get(CommonContext.ALIAS_PARAM_NAME))
            .map(alias -> alias.split("/", 2))
            .map(parts -> new ReturnPaths.Name(Integer.parseInt(parts[0]), Long.parseLong(parts[1])));
    }

    /** Returns null while the asker is not connected. */
    InetSocketAddress address() {
        return link.paths.address(path);
    }

    @Override
    public void openDatagramChannel(AtomicCounter status) {
        openPlaceholder();
    }

    @Override
    public InetSocketAddress receive(ByteBuffer buffer) {
        return null;
    }

    @Override
    public void registerForSend(NetworkPublication publication) {
        super.registerForSend(publication);
        link.returning.put(publication.sessionId(), this);
    }

    @Override
    public void unregisterForSend(NetworkPublication publication) {
        super.unregisterForSend(publication);
        link.returning.remove(publication.sessionId());
    }

    @Override
    int transmit(ByteBuffer datagram) {
        final int length = datagram.remaining();
        final InetSocketAddress to = address();
        return to == null || link.sendTo(ReturnFrames.withPathId(datagram, path.id()), to) > 0 ? length : 0;
    }
}
