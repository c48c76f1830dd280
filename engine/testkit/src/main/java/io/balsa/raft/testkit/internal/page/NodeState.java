package io.balsa.raft.testkit.internal.page;

import org.jspecify.annotations.NullMarked;

/**
 * Describes a node at one moment of a {@link Recording}.
 *
 * @param role      {@code follower}, {@code pre-candidate}, {@code candidate}, {@code leader} or {@code down}
 * @param votedFor  its vote in this term, or {@link Recording#NONE}
 * @param lastEntry the last entry of its log, as {@link Recording#entry} returned it, or {@link Recording#NONE}
 * @param base      the last index that the log has dropped for a snapshot
 * @param durable   the last index forced to its disk
 */
@NullMarked
public record NodeState(String role, boolean paused, boolean voter, long term, int votedFor, int lastEntry, long base,
                        long durable, long commit) {
}
