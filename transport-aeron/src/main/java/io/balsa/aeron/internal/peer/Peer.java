package io.balsa.aeron.internal.peer;

import java.net.InetSocketAddress;
import java.util.Optional;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.internal.Endpoints;
import io.balsa.aeron.internal.Streams;
import io.balsa.aeron.internal.address.AddressLookup;
import io.balsa.aeron.internal.buffer.BufferPlan;
import io.balsa.aeron.internal.driver.DriverSockets;
import io.balsa.aeron.internal.driver.EmbeddedAeron;
import io.balsa.aeron.internal.stream.FrameCounters;
import io.balsa.aeron.internal.stream.Outbound;
import io.balsa.raft.spi.Transport;

/**
 * One other node: three streams towards it, at the address to which its name leads now. Loop thread only.
 */
public final class Peer {
    private final int id;
    private final AddressLookup.NameService names;
    private final Route route;
    private final DriverSockets sockets;
    private final Outbound control;
    private final Outbound append;
    private final Outbound snapshot;
    private Endpoint endpoint;
    private AddressLookup lookup;
    private Optional<InetSocketAddress> address = Optional.empty();
    /** Present for a peer on another host. */
    private Optional<PortCheck> ports = Optional.empty();
    private boolean answered;

    /**
     * Describes a peer; {@link #open} makes its publications.
     *
     * @param endpoint where to look for it
     * @param known    the address, where somebody has asked for it just now
     */
    public Peer(int id, Endpoint endpoint, Optional<InetSocketAddress> known, AddressLookup.NameService names,
                Route route,
                EmbeddedAeron aeron, FrameCounters counters, long nowNs) {
        this.id = id;
        this.endpoint = endpoint;
        this.names = names;
        this.route = route;
        sockets = aeron.sockets();
        control = new Outbound(aeron, Streams.CONTROL, false, counters);
        append = new Outbound(aeron, Streams.APPEND, false, counters);
        snapshot = new Outbound(aeron, Streams.SNAPSHOT, true, counters);
        lookup = new AddressLookup(endpoint, names, known, nowNs);
        known.ifPresent(there -> locatedAt(there, nowNs));
    }

    /** Knows the way to an address. */
    @FunctionalInterface
    public interface Route {
        /** This peer is there from now on; returns the sizes for what is sent to it. */
        BufferPlan to(int peer, InetSocketAddress address);
    }

    /** Looks for it there from now on. Frames go to the former address until the new one is known. */
    public void moveTo(Endpoint there, long nowNs) {
        if (!there.equals(endpoint)) {
            endpoint = there;
            lookup = new AddressLookup(there, names, Optional.empty(), nowNs);
        }
        follow(nowNs);
    }

    /** For an operator. */
    public String name() {
        return "node " + id + " (" + endpoint + ")";
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    Optional<InetSocketAddress> address() {
        return address;
    }

    public Outbound outbound(int stream) {
        return stream == Transport.CONTROL ? control : stream == Transport.APPEND ? append : snapshot;
    }

    /** Makes the publications that are missing; see {@link Outbound#open}. */
    public int open(long nowNs) {
        return control.open(nowNs) + append.open(nowNs) + snapshot.open(nowNs);
    }

    /** Fits the terms of all streams to their load, and returns how much was done. */
    public int resizeTermBuffers(long nowNs) {
        return control.resizeTermBuffers(0, true, nowNs) + append.resizeTermBuffers(0, true, nowNs) + snapshot.resizeTermBuffers(0, true, nowNs);
    }

    public boolean isResizing() {
        return control.isResizing() || append.isResizing() || snapshot.isResizing();
    }

    public boolean isMissing() {
        return control.isMissing() || append.isMissing() || snapshot.isMissing();
    }

    /** Whether nobody knows its address yet. */
    public boolean isUnresolved() {
        return address.isEmpty();
    }

    /** The engine has not heard it for some time. */
    public void lookAgain(long nowNs) {
        lookup.again(nowNs);
    }

    /** Follows the peer to a new address, and renews what it does not answer. Called a few times a second. */
    public void checkConnection(long nowNs) {
        final boolean wasAnswered = answered;
        answered = control.isAnswered();
        if (wasAnswered && !answered) {
            lookup.againSoon(nowNs);
        }
        follow(nowNs);
        if (ports.isPresent()) {
            ports.get().check(control, snapshot, nowNs);
        }
        control.renewIfUnanswered(true, nowNs); // its log is short
        append.renewIfUnanswered(wasAnswered && answered, nowNs);
        snapshot.renewIfUnanswered(wasAnswered && answered, nowNs);
    }

    public void close() {
        ports.ifPresent(PortCheck::close);
        control.close();
        append.close();
        snapshot.close();
    }

    private void follow(long nowNs) {
        final Optional<InetSocketAddress> found = lookup.poll(nowNs);
        if (found.isPresent() && !found.equals(address)) {
            locatedAt(found.get(), nowNs);
        }
    }

    private void locatedAt(InetSocketAddress there, long nowNs) {
        address = Optional.of(there);
        final BufferPlan plan = route.to(id, there);
        control.channel(plan.controlChannel(there), nowNs);
        append.channel(plan.appendChannel(there), nowNs);
        snapshot.channel(plan.snapshotChannel(Endpoints.forSnapshots(there)), nowNs);
        ports.ifPresent(PortCheck::close);
        ports = plan.loopback() ? Optional.empty() : Optional.of(new PortCheck(name(), there, sockets));
    }
}
