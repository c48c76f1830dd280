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
    private boolean hasSent;

    PortCheck(String peer, InetSocketAddress address, DriverSockets sockets) {
        this.peer = peer;
        this.address = address;
        this.sockets = sockets;
    }

    /** Checks both ports; called a few times a second. */
    void check(Outbound control, Outbound snapshot, long nowNs) {
        final boolean isAnswered = control.isAnswered();
        final boolean isHeard = hasSent;
        hasSent = false;
        wasReached |= isAnswered;
        close();
        if (!isAnswered) {
            sockets.watching.add(this);
        }
        final TransportThreads threads = sockets.flows.threads;
        final int port = address.getPort();
        if (neverReached.shouldWarn(wasReached, !isHeard, nowNs)) {
            threads.warn(peer + " has not answered on UDP port " + port + " yet. Start it; if it runs, let "
                + "datagrams to and from that port pass the firewalls, and have it bind that very address");
        }
        if (oneWay.shouldWarn(isAnswered, isHeard, nowNs)) {
            threads.warn(peer + " does not answer on UDP port " + port + ", though its host sends to this node. "
                + "If it runs with the same cluster key, a firewall drops datagrams to that port, or the answers, "
                + "which go to random ports here: let both pass");
        }
        if (snapshots.shouldWarn(snapshot.isAnswered(), isAnswered && snapshot.isOpen(), nowNs)) {
            threads.warn(peer + " needs a snapshot and does not answer on UDP port " + (port + 1)
                + ", so it cannot catch up. Let that port pass the firewalls as port " + port + " does");
        }
    }

    @Override
    public void onDatagram(InetSocketAddress source) {
        hasSent |= source.getAddress().equals(address.getAddress());
    }

    void close() {
        sockets.watching.remove(this);
    }
}
