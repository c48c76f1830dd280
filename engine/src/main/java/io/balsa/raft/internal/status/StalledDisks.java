package io.balsa.raft.internal.status;

import java.util.HashMap;
import java.util.Map;

import io.balsa.raft.internal.thread.NodeLog;

/**
 * Logs one warning for each {@linkplain DiskStall stall} of a disk, however many members of a host share that disk.
 * This class is thread-safe.
 */
public final class StalledDisks {
    private final NodeLog log;
    /** Holds the number of members that wait for each stalled disk. */
    private final Map<String, Integer> waiting = new HashMap<>();

    public StalledDisks(NodeLog log) {
        this.log = log;
    }

    synchronized void begin(String disk, String forced, long timeoutNs) {
        if (!waiting.containsKey(disk)) {
            log.warn(disk + " has stalled: a force of " + forced + " has lasted over " + timeoutNs / 1_000_000
                + " ms (diskStallTimeout). A member that waits for it is not ready. Check the disk, and stop no other"
                + " member meanwhile");
        }
        waiting.merge(disk, 1, Integer::sum);
    }

    /** Ends one member's stall. {@code hasRecovered} is false if that member has ended instead. */
    synchronized void end(String disk, boolean hasRecovered) {
        if (waiting.computeIfPresent(disk, (same, count) -> count == 1 ? null : count - 1) == null && hasRecovered) {
            log.info(disk + " answers again");
        }
    }
}
