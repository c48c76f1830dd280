package io.balsa.mmap.shared;

import java.util.Optional;

import io.balsa.raft.spi.Membership;

/** Lets a caller refuse a rebuild that would give up a member's state, before the directory changes. */
@FunctionalInterface
public interface RebuildGuard {
    /** Refuses no rebuild. */
    RebuildGuard NONE = members -> {};

    /**
     * Throws to refuse the rebuild.
     *
     * @param members the newest membership that the damaged directory or its mark still names
     */
    void beforeLoss(Optional<Membership> members);
}
