package io.balsa.aeron.internal.driver;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

import io.aeron.driver.MediaDriver;
import io.aeron.protocol.SetupFlyweight;
import io.balsa.aeron.internal.buffer.Channel;
import io.balsa.aeron.internal.buffer.ClientRoom;
import io.balsa.aeron.internal.flow.Flows;
import io.balsa.aeron.internal.seal.Gates;

/**
 * Gives a media driver {@link SendingSocket}s and {@link ListeningSocket}s, and holds what they share. The driver moves
 * one datagram a turn for each of them, so they tell when a batch of turns should go on.
 */
public final class DriverSockets {
    final SocketBell bell;
    public final Gates gates;
    public final Flows flows;
    public final UdpOffload offload = new UdpOffload();
    private final Optional<Predicate<InetSocketAddress>> faults;
    /** One for each peer that does not answer; mostly none. */
    public final List<Watcher> watching = new ArrayList<>();
    private Optional<ConnectionCap> cap = Optional.empty();
    private boolean servesLink;
    private boolean asks;
    private Optional<LinkSocket> link = Optional.empty();
    /** The tag 1 is that of a link's subscriptions. */
    private long lastTag = 1;
    private int handedOver;
    private long batch;
    private boolean trustsBell;
    private boolean hasMore;

    /** Learns of each datagram at a listening port, before its seal is checked. */
    public interface Watcher {
        void onDatagram(InetSocketAddress source);
    }

    /**
     * Describes the sockets of one driver.
     *
     * @param faults says whether the next datagram to an address is lost on purpose, for tests
     */
    DriverSockets(SocketBell bell, Gates gates, Flows flows, Optional<Predicate<InetSocketAddress>> faults) {
        this.bell = bell;
        this.gates = gates;
        this.flows = flows;
        this.faults = faults;
    }

    void installIn(MediaDriver.Context driver) {
        driver.receiveChannelEndpointSupplier((channel, dispatcher, status, context) -> {
            if (!servesLink) {
                return new ListeningSocket(this, channel, dispatcher, status, context);
            }
            link = Optional.of(new LinkSocket(this, asks, channel, dispatcher, status, context));
            return link.get();
        });
        driver.sendChannelEndpointSupplier((channel, status, context) -> link.isPresent()
            ? link.get().sendingSocket(channel, status) : new SendingSocket(this, channel, status, context));
        // Asking more often is useless: a sender ignores a repeated NAK for this long.
        driver.unicastFeedbackDelayGenerator(bell.nakDelays(driver.retransmitUnicastLingerNs()));
        flows.installIn(driver);
    }

    /**
     * Makes the driver's only listening socket a {@link LinkSocket}; called before the first subscription.
     *
     * @param alsoAsks false for a link that only answers
     */
    public void serveLink(boolean alsoAsks) {
        servesLink = true;
        asks = alsoAsks;
    }

    /** Returns the sender of an image, if it takes answers the way that its questions come. */
    public Optional<Origin> origin(int sessionId, int streamId) {
        return link.flatMap(socket -> socket.paths.origin(flows.receiving(sessionId, streamId)));
    }

    /** Returns a channel whose datagrams take the path of an {@link Origin}, if that has one. */
    public Channel along(long pathId, int streamId, Channel channel) {
        return pathId == Origin.NO_PATH ? channel
            : channel.with(ReturnSocket.parameters(new ReturnPaths.Name(streamId, pathId), ++lastTag));
    }

    /** Returns whether a link of an older version is at this address, and its connection for answers is missing. */
    public boolean missesConnectionOf(InetSocketAddress port) {
        return link.isPresent() && link.get().missesConnectionOf(port);
    }

    /** Admits only so many senders from now on, and only while they have room. */
    void capConnections(int maxSenders, ClientRoom room) {
        cap = Optional.of(new ConnectionCap(flows, maxSenders, room));
    }

    boolean admits(SetupFlyweight setup) {
        return cap.isEmpty() || cap.get().admits(setup.sessionId(), setup.streamId(), setup.termLength());
    }

    /** Returns the longest term that senders are offered. */
    int longestTerm() {
        return cap.isEmpty() ? flows.longestTerm() : cap.get().longestTerm();
    }

    void beginBatch() {
        batch++;
        handedOver = 0;
        bell.releaseClosed();
        trustsBell = bell.hasJustSelected(System.nanoTime());
    }

    /** Returns the source of a socket's next datagram in this batch, or null. */
    InetSocketAddress receive(SocketReader reader, ByteBuffer buffer) {
        final InetSocketAddress source = reader.next(buffer, batch, trustsBell);
        hasMore |= source != null && reader.isBehind();
        return source;
    }

    /** Asks for another turn in this batch. */
    void expectMore() {
        hasMore = true;
    }

    /** Returns whether a socket has asked for another turn since the last call. */
    boolean takeMore() {
        final boolean had = hasMore;
        hasMore = false;
        return had;
    }

    /** Counts a datagram that one socket has passed to another, which Aeron does not count as work. */
    void onHandedOver() {
        handedOver++;
    }

    /** Returns that count for this batch. */
    int handedOver() {
        return handedOver;
    }

    boolean losesNext(InetSocketAddress to) {
        return faults.isPresent() && faults.get().test(to);
    }

    void onDatagram(InetSocketAddress source) {
        for (int i = 0; i < watching.size(); i++) {
            watching.get(i).onDatagram(source);
        }
    }

    /** Sends a datagram, or returns 0. Aeron's own send keeps an error record for each address that it fails on. */
    public static int sendQuietly(DatagramChannel socket, ByteBuffer datagram, InetSocketAddress to) {
        try {
            return socket.send(datagram, to);
        } catch (IOException e) {
            return 0;
        }
    }
}
