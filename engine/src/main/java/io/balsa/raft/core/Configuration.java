package io.balsa.raft.core;

/**
 * Lists the servers of a group and their roles, as one log entry states them. Ids are sorted. The core knows no
 * addresses: the implementation keeps them, and carries them over in {@link #joint} and {@link #settled}.
 */
public interface Configuration {
    /** Returns the servers whose majority decides. */
    int[] voters();

    /** Returns the old voters during a joint phase, whose majority must agree too; otherwise an empty array. */
    int[] outgoing();

    /** Returns the future voters while a change waits for its joint phase; otherwise an empty array. */
    int[] next();

    /** Returns the remaining servers, which receive the log and count toward no majority. */
    int[] learners();

    /**
     * Returns whether a storage id is listed for {@code server}. That id identifies a directory and so exposes a wiped
     * one; a server needs one to become a voter.
     */
    boolean knowsStoreOf(int server);

    /**
     * Returns whether votes and acknowledgements with this storage id count for the server; any does if none is listed.
     */
    boolean isStoreOf(int server, long storeId);

    /** Returns for how long a server that has heard its leader helps to elect no other; 0 without leases. */
    default long leaseNs() {
        return 0;
    }

    /** Returns the priority of {@code server}, by default 0. A leader hands over to a voter with a higher one. */
    default int priorityOf(int server) {
        return 0;
    }

    /** Returns the joint configuration that follows this one, in which both the old and the new voters decide. */
    Configuration joint();

    /** Returns the configuration that follows this joint one, in which only the new voters decide. */
    Configuration settled();
}
