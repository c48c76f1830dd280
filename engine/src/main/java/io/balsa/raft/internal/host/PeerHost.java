package io.balsa.raft.internal.host;

import io.balsa.raft.spi.Transport;

/** Holds the lanes to another host and its address. Members leave their wishes here, and the loop carries them out. */
final class PeerHost {
    final int id;
    /** Whether the program has named it; otherwise a group has. */
    volatile boolean isConfigured;
    /** Whether the program has retired it, and has not added it since. */
    volatile boolean isRetired;
    /** Whether it has lately said that it runs and hears this host. */
    volatile boolean isHeard;
    final Lane[] lanes = new Lane[Transport.STREAMS];
    /** For the frames of the host itself. */
    final Lane.Queue ownFrames;
    volatile String address;
    volatile long roundTripNs;
    /** Whether a member has asked to resolve the name again. */
    volatile boolean isMissed;
    /** Whether it has last said that nothing comes from here: its address may lead to another process. */
    volatile boolean hearsNothing;
    /** The ticks since its last count. Belongs to the loop. */
    long silentTicks;
    /** How many groups know it; guarded by the table of hosts. */
    int users;

    private final Transport transport;
    /** The address that the transport has. */
    private String located;
    private boolean isSuspended;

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

    /** Sends what the groups have queued, and returns the number of frames. For the loop. */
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

    /** Has the transport forget this host, or call it again from the next flush on. The loop calls it. */
    void setSuspended(boolean suspended) {
        if (suspended && !isSuspended) {
            located = "";
            transport.forget(id);
        }
        isSuspended = suspended;
    }

    boolean isBackPressured() {
        boolean any = false;
        for (final Lane lane : lanes) {
            any |= lane.isBackPressured();
        }
        return any;
    }

    /** Reads the round trip, and has a silent host's name resolved again. The loop calls it at intervals. */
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
