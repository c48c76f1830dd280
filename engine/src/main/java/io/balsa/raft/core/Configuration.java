package io.balsa.raft.core;

/**
 * The servers of a group and what each of them does, as one entry of the log says it. Ids are sorted. The core knows no
 * addresses: what implements this keeps them, and hands them on from step to step.
 */
public interface Configuration {
    /** Returns the servers whose majority decides. */
    int[] voters();

    /** Returns, in the joint phase, the voters before it, of which a majority must agree as well; else none. */
    int[] outgoing();

    /** Returns the voters that the group is on its way to, while it waits for newcomers; else none. */
    int[] next();

    /** Returns the servers that are in none of these: they hold the log and do not count. */
    int[] learners();

    /** Whether this server's storage id is listed, which tells it from a wiped one. Only then may it become a voter. */
    boolean knowsStoreOf(int server);

    /** Whether votes and acknowledgements with this storage id count for the server; any does if none is listed. */
    boolean isStoreOf(int server, long storeId);

    /** Returns for how long a server that has heard its leader helps to elect no other; 0 without leases. */
    default long leaseNs() {
        return 0;
    }

    /** Returns this server's priority: a leader hands over to a voter with a higher one. */
    default int priorityOf(int server) {
        return 0;
    }

    /** Returns the step after this one, once the newcomers have caught up: they vote, and so do the old voters. */
    Configuration joint();

    /** Returns the step after the joint one: the old voters are gone. */
    Configuration settled();
}
