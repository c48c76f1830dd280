package io.balsa.raft.internal;

import java.util.Optional;

import io.balsa.raft.internal.call.Proposals;
import io.balsa.raft.internal.call.Slots;
import io.balsa.raft.internal.status.Stages;
import io.balsa.raft.internal.thread.Alarm;

/**
 * Holds the sizes that bound a member's memory, and the alarm that it may share with other members.
 *
 * @param heapBytes the heap size from which a follower derives how much it buffers while its disk stalls
 * @param firstRingBytes the initial size of the ring buffer of proposals
 * @param firstSlots how many calls can be under way before their tables grow
 * @param stageDigits the significant digits of the latency percentiles of a commit's stages; a second digit takes 400
 *     KiB
 * @param alarm the host's thread that wakes callers in long waits; if empty, a member that needs one has its own
 */
public record Resources(long heapBytes, int firstRingBytes, int firstSlots, int stageDigits, Optional<Alarm> alarm) {
    /** Returns the resources of a member that shares nothing. */
    public static Resources ofOwn(long heapBytes) {
        return new Resources(heapBytes, Proposals.FIRST_RING_BYTES, Slots.FIRST_COUNT, Stages.DIGITS, Optional.empty());
    }

    /** Returns the resources of a hosted member: an eighth of {@code heapBytes}, and small initial buffers. */
    static Resources onHost(long heapBytes, Alarm alarm) {
        return new Resources(heapBytes / 8, 16 << 10, 64, 1, Optional.of(alarm));
    }

    /**
     * Returns the resources of a member of the temporary group that warms up the JVM, which has a few short commands in
     * flight.
     */
    public static Resources ofScratch() {
        return new Resources(Long.MAX_VALUE, 16 << 10, 64, 1, Optional.empty());
    }
}
