package io.balsa.raft.spi;

/**
 * Says when a member acknowledges an entry, and when the leader counts its own copy. Chosen once for a whole group,
 * when its directories are formatted. Term and vote are forced to disk (fsynced) in both modes.
 */
public enum Durability {
    /**
     * Acknowledges an entry once it is forced to the disk. What is acknowledged survives a power failure of all
     * servers.
     */
    FORCED,
    /**
     * Acknowledges an entry once it is in the log's memory; the force follows behind. What is acknowledged survives as
     * long as only a minority of the servers ends without a clean stop: such a server neither votes nor counts until it
     * has caught up with a majority of the others. If more crash at once, there is no quorum until an operator asks for
     * an unsafe recovery.
     */
    MEMORY_QUORUM
}
