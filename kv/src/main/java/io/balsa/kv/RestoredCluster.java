package io.balsa.kv;

/**
 * Describes the initial state of a restored cluster, whose members start as if they had installed the backup; see
 * {@link io.balsa.node.Restore}.
 *
 * @param clusterId of the new cluster, equal on all members
 * @param index     the last entry that the state covers; the new log begins after it
 * @param term      that entry's term
 * @param founding  drawn when its first members were made; needed to restore the others
 */
public record RestoredCluster(long clusterId, long index, long term, long founding) {
}
