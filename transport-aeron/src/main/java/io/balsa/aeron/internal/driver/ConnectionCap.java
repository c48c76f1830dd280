package io.balsa.aeron.internal.driver;

import io.balsa.aeron.internal.buffer.BufferPlan;
import io.balsa.aeron.internal.buffer.ClientRoom;
import io.balsa.aeron.internal.flow.Flows;

/** Decides which senders of a client port get an image, and so memory. Driver's thread only. */
public final class ConnectionCap {
    /** The sender chooses the length, and its image maps three terms. */
    public static final int MAX_TERM_LENGTH = 1 << 20;
    /** A new client takes two of these at the port: one for its questions, and one for the answers. */
    public static final long SHORTEST_LOG = BufferPlan.log(BufferPlan.CONTROL_TERM);

    private final Flows flows;
    private final int most;
    private final ClientRoom room;
    private final long driverBytes;
    /** How many clients there were at the last warning; -1 once half of them have left. */
    private int warnedAt = -1;

    /** Caps a driver that has no connection yet. It also keeps the terms of answers within the room. */
    ConnectionCap(Flows flows, int most, ClientRoom room) {
        this.flows = flows;
        this.most = most;
        this.room = room;
        driverBytes = flows.mappedBytes();
        flows.growAtMostBy(Math.min(room.leftInBound(0), room.leftInPlace()));
    }

    /** Returns the maximum term buffer length that a sender is granted now. */
    int maxTermLength() {
        return Math.min(MAX_TERM_LENGTH, flows.maxTermLength());
    }

    /**
     * Returns whether Aeron may see a sender's request to connect, which a refused sender repeats. A refusal may log a
     * warning.
     */
    boolean tryAdmit(int sessionId, int streamId, int termLength) {
        if (flows.receiving(sessionId, streamId) != null) {
            return true;
        }
        if (flows.images() < most) {
            return termLength <= maxTermLength() && hasRoom(termLength);
        }
        warn("", "share one client among the threads of a process");
        return false;
    }

    private boolean hasRoom(int termLength) {
        // The log for a client's answers is made after its first question.
        final long owed = Math.max(0, flows.images() - flows.publications()) * SHORTEST_LOG;
        final long needed = owed + BufferPlan.log(termLength) + SHORTEST_LOG;
        final boolean isInBound = needed <= room.leftInBound(flows.mappedBytes() - driverBytes);
        if (isInBound && room.holds(needed)) {
            warnedAt = flows.images() > warnedAt / 2 ? warnedAt : -1;
            return true;
        }
        if (termLength > BufferPlan.CONTROL_TERM) {
            return false; // a client that is served goes on with its present terms
        }
        if (isInBound) {
            warn(" and keeps " + BufferPlan.mebibytes(room.keptFree()) + " of " + room.place() + " free for Raft",
                "enlarge it (docker: --shm-size), or name another place in ClientPort.Builder.bufferDirectory");
        } else {
            warn(", whose buffers may take " + BufferPlan.mebibytes(room.mostBytes()),
                "share one client among the threads of a process, or raise ClientPort.Builder.maxBufferBytes");
        }
        return false;
    }

    private void warn(String limit, String action) {
        if (warnedAt < 0) {
            warnedAt = flows.images();
            flows.threads.warn("a client port has " + warnedAt + " clients" + limit
                + ", and further ones get no answer until some leave; " + action);
        }
    }
}
