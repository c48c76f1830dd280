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
 * Holds the control, append and snapshot streams to one other node, and keeps them directed at the address to which its
 * name resolves. Only the loop thread uses it.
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
    /** Warns of ports that do not answer. It is present only for a peer on another host. */
    private Optional<PortCheck> ports = Optional.empty();
    /** Whether the control publication was connected at the last {@link #checkConnection}. */
    private boolean answered;

    /**
     * Describes a peer; {@link #open} makes its publications.
     *
     * @param endpoint the peer's host name and first port
     * @param known    the peer's address, if the caller has already resolved it
     * @param isStranger whether only the control stream is used, see {@link Strangers}
     */
    public Peer(int id, Endpoint endpoint, Optional<InetSocketAddress> known, AddressLookup.NameService names,
                Route route, EmbeddedAeron aeron, FrameCounters counters, boolean isStranger, long nowNs) {
        this.id = id;
        this.endpoint = endpoint;
        this.names = names;
        this.route = route;
        sockets = aeron.sockets();
        control = new Outbound(aeron, Streams.CONTROL, false, counters);
        append = new Outbound(aeron, Streams.APPEND, isStranger, counters);
        snapshot = new Outbound(aeron, Streams.SNAPSHOT, true, counters);
        lookup = new AddressLookup(endpoint, names, known, nowNs);
        known.ifPresent(there -> redirectTo(there, nowNs));
    }

    /** Chooses the buffer and datagram sizes for a peer's address. */
    @FunctionalInterface
    public interface Route {
        /** Notes that {@code peer} is now at {@code address}, and returns the sizes for sending to it. */
        BufferPlan to(int peer, InetSocketAddress address);
    }

    /**
     * Changes the peer's endpoint to {@code there}, and polls the lookup of its name. An unchanged endpoint keeps its
     * lookup. Frames go to the former address until the new one is resolved.
     */
    public void moveTo(Endpoint there, long nowNs) {
        if (!there.equals(endpoint)) {
            endpoint = there;
            lookup = new AddressLookup(there, names, Optional.empty(), nowNs);
        }
        pollLookup(nowNs);
    }

    /** Returns the peer's id and endpoint, for log messages. */
    public String name() {
        return "node " + id + " (" + endpoint + ")";
    }

    int id() {
        return id;
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    /** Returns the resolved address to which frames go, or empty if there is none yet. */
    Optional<InetSocketAddress> address() {
        return address;
    }

    /**
     * Returns the sender for {@code stream}, a constant of {@code Transport}. An unknown value gives the snapshot
     * stream.
     */
    public Outbound outbound(int stream) {
        return stream == Transport.CONTROL ? control : stream == Transport.APPEND ? append : snapshot;
    }

    /** Takes one step towards each missing publication, and returns the work count; see {@link Outbound#open}. */
    public int open(long nowNs) {
        return control.open(nowNs) + append.open(nowNs) + snapshot.open(nowNs);
    }

    /** Takes one step in fitting each stream's term buffers to its load, and returns the work count. */
    public int resizeTermBuffers(long nowNs) {
        return control.resizeTermBuffers(0, true, nowNs) + append.resizeTermBuffers(0, true, nowNs)
            + snapshot.resizeTermBuffers(0, true, nowNs);
    }

    /** Returns whether the term buffers of some stream are being resized. */
    public boolean isResizing() {
        return control.isResizing() || append.isResizing() || snapshot.isResizing();
    }

    /** Returns whether some stream lacks a publication that it needs. It does not say whether the peer is up. */
    public boolean isMissing() {
        return control.isMissing() || append.isMissing() || snapshot.isMissing();
    }

    /** Returns whether the peer's name has not yet resolved to any address. */
    public boolean isUnresolved() {
        return address.isEmpty();
    }

    /** Requests a new lookup of the peer's name, because the engine has not heard from the peer for some time. */
    public void lookAgain(long nowNs) {
        lookup.again(nowNs);
    }

    /**
     * Switches to a newly resolved address, warns of silent ports, and replaces publications that stay unconnected. The
     * transport calls it a few times a second. The name is looked up while the control stream is silent. The append
     * and snapshot publications are replaced only if the control stream was connected at this check and the last.
     */
    public void checkConnection(long nowNs) {
        final boolean wasAnswered = answered;
        answered = control.isAnswered();
        if (wasAnswered && !answered) {
            lookup.againSoon(nowNs);
        } else if (!answered) {
            lookup.again(nowNs);
        }
        pollLookup(nowNs);
        if (ports.isPresent()) {
            ports.get().check(control, snapshot, nowNs);
        }
        control.renewIfUnanswered(true, nowNs); // its term buffers are small, so renewing is cheap
        append.renewIfUnanswered(wasAnswered && answered, nowNs);
        snapshot.renewIfUnanswered(wasAnswered && answered, nowNs);
    }

    /** Closes the publications of all three streams, and ends the check of the ports. */
    public void close() {
        ports.ifPresent(PortCheck::close);
        control.close();
        append.close();
        snapshot.close();
    }

    /** Polls the name lookup, and redirects the streams if it has found another address. */
    private void pollLookup(long nowNs) {
        final Optional<InetSocketAddress> found = lookup.poll(nowNs);
        if (found.isPresent() && !found.equals(address)) {
            redirectTo(found.get(), nowNs);
        }
    }

    /**
     * Directs the control and append streams to {@code there}, and the snapshot stream to the next port, which closes
     * their publications. It tells {@code route} of the address, and starts the check of the ports anew.
     */
    private void redirectTo(InetSocketAddress there, long nowNs) {
        address = Optional.of(there);
        final BufferPlan plan = route.to(id, there);
        control.channel(plan.controlChannel(there), nowNs);
        append.channel(plan.appendChannel(there), nowNs);
        snapshot.channel(plan.snapshotChannel(Endpoints.forSnapshots(there)), nowNs);
        ports.ifPresent(PortCheck::close);
        ports = plan.loopback() ? Optional.empty() : Optional.of(new PortCheck(name(), there, sockets));
    }
}
