package io.balsa.raft.internal.host;

import io.balsa.raft.spi.Transport;

/**
 * Holds the {@linkplain Lane lanes} to another host, and its address. Members set fields here, and the loop applies
 * them to the transport.
 */
final class PeerHost {
    final int id;
    /** Is true if the program has named the peer, and false if only groups know it. */
    volatile boolean isConfigured;
    /** Is true if the program has retired the peer, and has not added it since. */
    volatile boolean isRetired;
    /** Is true if the peer has lately reported that it runs and hears this host. */
    volatile boolean isHeard;
    final Lane[] lanes = new Lane[Transport.STREAMS];
    /** Queues the frames that belong to no group: counts of leaders, and notices. */
    final Lane.Queue ownFrames;
    volatile String address;
    volatile long roundTripNs;
    /** Is what {@link Transport#isDown} last returned. */
    volatile boolean isDown;
    /** Records whether a member has asked to resolve the name again. */
    volatile boolean isMissed;
    /** Is true if the peer last reported that it hears nothing from here: its address may lead to another process. */
    volatile boolean hearsNothing;
    /** Counts the {@linkplain HostLoop ticks} since the peer's last report. Only the loop uses it. */
    long silentTicks;
    /** Counts the groups that have acquired the peer. The monitor of {@link PeerHosts} guards it. */
    int users;

    private final Transport transport;
    /** Is the address that the transport was last given, or empty. */
    private String located;
    private volatile boolean isSuspended;

    PeerHost(Transport transport, int id, String address, boolean isConfigured, Runnable wakeLoop) {
        this.transport = transport;
        this.id = id;
        this.address = address;
        this.isConfigured = isConfigured;
        located = isConfigured ? address : "";
        for (int stream = 0; stream < lanes.length; stream++) {
            lanes[stream] = new Lane(transport, id, stream, wakeLoop);
        }
        ownFrames = lanes[Transport.CONTROL].new Queue(() -> {});
    }

    boolean isReached() {
        return lanes[Transport.CONTROL].isConnected() && !hearsNothing;
    }

    /** Sends what the groups have queued, and returns the number of frames. Only the loop calls it. */
    int flush(long nowNs) {
        final String wanted = address;
        if (!isSuspended && !wanted.equals(located)) {
            located = wanted;
            transport.locate(id, wanted);
        }
        int sent = 0;
        for (final Lane lane : lanes) {
            sent += lane.flush(nowNs);
        }
        return sent;
    }

    /** Suspends a peer that is retired and silent, or resumes it. Only the loop calls it. */
    void setSuspended(boolean suspended) {
        if (suspended && !isSuspended) {
            located = "";
            transport.forget(id);
        }
        isSuspended = suspended;
    }

    boolean isSuspended() {
        return isSuspended;
    }

    /** Refreshes {@code isDown}, and returns whether it has become true. Only the loop calls it. */
    boolean pollDown() {
        final boolean seemsDown = transport.isDown(id);
        if (seemsDown == isDown) {
            return false;
        }
        isDown = seemsDown;
        return seemsDown;
    }

    boolean isBackPressured() {
        boolean any = false;
        for (final Lane lane : lanes) {
            any |= lane.isBackPressured();
        }
        return any;
    }

    /** Refreshes the round trip, and resolves a missed peer's name again. The loop calls it at intervals. */
    void poll() {
        if (transport.hasPeer(id)) {
            roundTripNs = transport.roundTripNs(id);
            if (isMissed) {
                isMissed = false;
                transport.lookAgain(id);
            }
        }
    }
}
