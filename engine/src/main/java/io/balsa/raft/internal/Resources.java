package io.balsa.raft.internal;

import java.util.Optional;

import io.balsa.raft.internal.call.Proposals;
import io.balsa.raft.internal.thread.Alarm;

/**
 * Says what a member may take of its process.
 *
 * @param heapBytes      bounds what a follower buffers while its disk stalls
 * @param firstRingBytes the ring of proposals before it grows
 * @param alarm          the host's; without it the member has its own
 */
public record Resources(long heapBytes, int firstRingBytes, Optional<Alarm> alarm) {
    /** Returns the resources of a member that shares nothing. */
    public static Resources ofOwn(long heapBytes) {
        return new Resources(heapBytes, Proposals.FIRST_RING_BYTES, Optional.empty());
    }
}
