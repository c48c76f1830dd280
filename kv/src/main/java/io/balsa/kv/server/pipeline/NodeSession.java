package io.balsa.kv.server.pipeline;

/** Numbers the writes of connections that bring no session of their own. One connection uses it at a time. */
final class NodeSession {
    final long client;
    /** See {@link io.balsa.kv.store.Caller#owner}. */
    final long owner;
    private long lastAssigned;
    private long acknowledged;

    NodeSession(long client, long owner) {
        this.client = client;
        this.owner = owner;
    }

    long acknowledged() {
        return acknowledged;
    }

    long assign() {
        return ++lastAssigned;
    }

    /** Notes that the replies up to this number have come. */
    void answered(long sequence) {
        acknowledged = sequence;
    }

    /**
     * Takes a number back that never was in the log, so that the next command can have it.
     *
     * @return false when a later one was given out as well: the session is of no use any more
     */
    boolean rollBack(long sequence) {
        if (sequence != lastAssigned) {
            return false;
        }
        lastAssigned--;
        return true;
    }

    /** Takes back this number and all later ones, none of which is in the log or on its way there. */
    void rollBackFrom(long sequence) {
        lastAssigned = sequence - 1;
    }
}
