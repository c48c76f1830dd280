package io.balsa.kv.server.pipeline;

/** Numbers the writes of connections that bring no session of their own. One connection uses it at a time. */
final class NodeSession {
    /** The id of this session in the store. */
    final long client;
    /** The user that owns the session; see {@link io.balsa.kv.store.Caller#owner}. */
    final long owner;
    private long lastAssigned;
    private long acknowledged;

    NodeSession(long client, long owner) {
        this.client = client;
        this.owner = owner;
    }

    /** Returns the sequence number up to which all replies have arrived, or 0 before the first. */
    long acknowledged() {
        return acknowledged;
    }

    /** Assigns and returns the next sequence number. */
    long assign() {
        return ++lastAssigned;
    }

    /** Records that all replies up to {@code sequence} have arrived. */
    void answered(long sequence) {
        acknowledged = sequence;
    }

    /**
     * Frees {@code sequence}, which never reached the log, for the next command.
     *
     * @return false if a later number was assigned too, in which case the caller must drop the session
     */
    boolean rollBack(long sequence) {
        if (sequence != lastAssigned) {
            return false;
        }
        lastAssigned--;
        return true;
    }

    /** Frees {@code sequence} and all later numbers. None of them may be in the log or on its way there. */
    void rollBackFrom(long sequence) {
        lastAssigned = sequence - 1;
    }
}
