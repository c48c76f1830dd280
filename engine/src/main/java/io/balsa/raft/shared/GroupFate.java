package io.balsa.raft.shared;

import java.util.Optional;

/**
 * Tells a client port whether a member belongs to a group that was deleted, or whose name another group uses. It
 * outlives the member without keeping it in memory. Any thread may call it.
 */
public interface GroupFate {
    /** The instance for a member that runs on no host, which reports neither a deletion nor a rival. */
    GroupFate UNKNOWN = new GroupFate() {
    };

    /** Returns whether this host or another has deleted the member's {@linkplain GroupId generation}. */
    default boolean isDeleted() {
        return false;
    }

    /** Returns whether the member's host has deleted the given group, which may be any group of that host. */
    default boolean hasTombstone(String name, long clusterId) {
        return false;
    }

    /**
     * Returns a description of the conflict while another host follows a leader of a group with this name and a
     * different cluster id. Otherwise the result is empty.
     */
    default Optional<String> rival() {
        return Optional.empty();
    }
}
