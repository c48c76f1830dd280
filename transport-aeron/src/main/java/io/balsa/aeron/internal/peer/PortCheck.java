package io.balsa.aeron.internal.peer;

import java.net.InetSocketAddress;

import io.balsa.aeron.internal.TransportThreads;
import io.balsa.aeron.internal.driver.DriverSockets;
import io.balsa.aeron.internal.stream.Outbound;

/**
 * Logs which port of a peer on another host does not answer, with the likely cause. A peer that has answered and then
 * falls wholly silent is left to the engine, which logs its loss.
 */
final class PortCheck implements DriverSockets.Watcher {
    private final String peer;
    private final InetSocketAddress address;
    private final DriverSockets sockets;
    private final SilentPort neverReached = new SilentPort();
    private final SilentPort oneWay = new SilentPort();
    private final SilentPort snapshots = new SilentPort();
    private boolean wasReached;
    /** Whether {@code onDatagram} has seen a datagram from the peer's host since the last {@code check}. */
    private boolean wasHostHeard;

    PortCheck(String peer, InetSocketAddress address, DriverSockets sockets) {
        this.peer = peer;
        this.address = address;
        this.sockets = sockets;
    }

    /**
     * Warns of a peer that has never answered, of a peer that does not answer although its host sends to this node, and
     * of a silent snapshot port beside an answering control port. Each warning comes once per outage, after
     * {@code SilentPort.TIMEOUT_NS}. This object watches incoming datagrams only while {@code control} is unanswered.
     * The caller must call this a few times a second.
     */
    void check(Outbound control, Outbound snapshot, long nowNs) {
        final boolean isAnswered = control.isAnswered();
        final boolean isHeard = wasHostHeard;
        wasHostHeard = false;
        wasReached |= isAnswered;
        close();
        if (!isAnswered) {
            sockets.watching.add(this);
        }
        final TransportThreads threads = sockets.flows.threads;
        final int port = address.getPort();
        final boolean hasRoute = sockets.refusalOf(address).isEmpty(); // a missing route has its own warning
        if (neverReached.shouldWarn(wasReached, hasRoute && !isHeard, nowNs)) {
            threads.warn(peer + " has not answered on UDP port " + port + " yet. Start it; if it runs, let "
                + "datagrams to and from that port pass the firewalls, and have it bind that very address");
        }
        if (oneWay.shouldWarn(isAnswered, hasRoute && isHeard, nowNs)) {
            threads.warn(peer + " does not answer on UDP port " + port + ", though its host sends to this node. "
                + "If it runs with the same cluster key, a firewall drops datagrams to that port, or the answers, "
                + "which go to random ports here: let both pass");
        }
        if (snapshots.shouldWarn(snapshot.isAnswered(), isAnswered && snapshot.isOpen(), nowNs)) {
            threads.warn(peer + " needs a snapshot and does not answer on UDP port " + (port + 1)
                + ", so it cannot catch up. Let that port pass the firewalls as port " + port + " does");
        }
    }

    /** Notes a datagram from the peer's host. Any port counts, since the peer sends from random ports. */
    @Override
    public void onDatagram(InetSocketAddress source) {
        wasHostHeard |= source.getAddress().equals(address.getAddress());
    }

    /** Stops watching incoming datagrams. A later {@code check} may resume that. */
    void close() {
        sockets.watching.remove(this);
    }
}
