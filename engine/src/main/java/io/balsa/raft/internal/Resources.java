package io.balsa.raft.internal;

import java.util.Optional;

import io.balsa.raft.internal.call.Proposals;
import io.balsa.raft.internal.call.Slots;
import io.balsa.raft.internal.status.Stages;
import io.balsa.raft.internal.thread.Alarm;

/**
 * Says what a member may take of its process.
 *
 * @param heapBytes      bounds what a follower buffers while its disk stalls
 * @param firstRingBytes the ring of proposals before it grows
 * @param firstSlots     how many calls can be under way before their tables grow
 * @param stageDigits    the significant digits of the stages' percentiles; the second takes 400 KiB
 * @param alarm          the host's; without it the member has its own
 */
public record Resources(long heapBytes, int firstRingBytes, int firstSlots, int stageDigits, Optional<Alarm> alarm) {
    /** Returns the resources of a member that shares nothing. */
    public static Resources ofOwn(long heapBytes) {
        return new Resources(heapBytes, Proposals.FIRST_RING_BYTES, Slots.FIRST_COUNT, Stages.DIGITS, Optional.empty());
    }

    /** Returns the resources of one member among many. */
    static Resources onHost(long heapBytes, Alarm alarm) {
        return new Resources(heapBytes / 8, 16 << 10, 64, 1, Optional.of(alarm));
    }

    /** Returns the resources of a member of the warm-up's group, which has a few short commands in flight. */
    public static Resources ofScratch() {
        return new Resources(Long.MAX_VALUE, 16 << 10, 64, 1, Optional.empty());
    }
}
