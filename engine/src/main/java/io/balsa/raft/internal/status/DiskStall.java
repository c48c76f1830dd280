package io.balsa.raft.internal.status;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftMetrics;

/**
 * Decides whether a member's disk has stalled. A <i>stall</i> begins when one force has lasted for
 * {@code diskStallTimeout}. It ends when the disk is idle or a force has taken less, so a row of such long forces is
 * one stall.
 *
 * <p>The watcher polls, since the loop may be waiting for the force. Forces are known by their numbers, so the threads
 * that force read no clock for it. This class is thread-safe.
 */
public final class DiskStall {
    /** Polls are less than this and a heartbeat interval apart, unless the whole process was paused. */
    private static final long POLL_GAP_NS = 500_000_000;

    private final long timeoutNs;
    private final long maxStepNs;
    private final StalledDisks disks;
    private final String disk;
    private final Timer ofLog = new Timer();
    private final Timer ofLoop = new Timer();
    private long polledNs;
    private boolean isClosed;
    private volatile long ageNs;
    private volatile boolean isStalled;

    /** Times forces that follow one another. */
    private final class Timer {
        private long force;
        private long lastedNs;
        private boolean followsLongForce;

        void poll(long underWay, long stepNs) {
            if (underWay != force) {
                followsLongForce = underWay != 0 && lastedNs >= timeoutNs;
                force = underWay;
                lastedNs = 0;
            } else if (underWay != 0) {
                lastedNs += stepNs;
            }
        }

        boolean showsStall() {
            return followsLongForce || lastedNs >= timeoutNs;
        }
    }

    /** Makes a rule that reports each stall to {@code disks}, under the name {@code disk}. */
    public DiskStall(RaftConfig config, StalledDisks disks, String disk) {
        timeoutNs = config.diskStallTimeout().toNanos();
        maxStepNs = POLL_GAP_NS + config.heartbeatInterval().toNanos();
        this.disks = disks;
        this.disk = disk;
    }

    /**
     * Notes the numbers of the forces under way, where 0 stands for none.
     *
     * @param loopForce a force for which the loop waits, such as a vote's
     */
    public synchronized void poll(long logForce, long loopForce, long nowNs) {
        if (!isClosed) {
            final long stepNs = Math.clamp(nowNs - polledNs, 0, maxStepNs);
            polledNs = nowNs;
            ofLog.poll(logForce, stepNs);
            ofLoop.poll(loopForce, stepNs);
            ageNs = Math.max(ofLog.lastedNs, ofLoop.lastedNs);
            final boolean stalls = ofLog.showsStall() || ofLoop.showsStall();
            if (stalls && !isStalled) {
                disks.begin(disk, ofLog.showsStall() ? "the log" : "the vote or the membership", timeoutNs);
            } else if (isStalled && !stalls) {
                disks.end(disk, true);
            }
            isStalled = stalls;
        }
    }

    /** Returns what the last poll found. */
    public RaftMetrics.PendingForce read() {
        return new RaftMetrics.PendingForce(ageNs, isStalled);
    }

    /** Withdraws the stall of a member that has ended, and ignores later polls. */
    public synchronized void close() {
        if (isStalled) {
            disks.end(disk, false);
        }
        isClosed = true;
        isStalled = false;
        ageNs = 0;
    }
}
