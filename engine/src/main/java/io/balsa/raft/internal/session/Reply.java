package io.balsa.raft.internal.session;

/** The reply to the command that was applied at {@link #index}. Its bytes may be dropped; the rest is replicated. */
final class Reply {
    /** Stands for the bytes of a reply that was dropped or could not be encoded. It is compared by identity. */
    static final byte[] LOST = new byte[0];

    private final long sequence;
    private final long index;
    private byte[] bytes;
    /** The neighbours in a circular list of {@link ReplyBudget}, or null while the reply is in none. */
    Reply older;
    Reply newer;

    Reply(long sequence, long index, byte[] bytes) {
        this.sequence = sequence;
        this.index = index;
        this.bytes = bytes;
    }

    long sequence() {
        return sequence;
    }

    long index() {
        return index;
    }

    /**
     * Returns the encoded reply, {@link #LOST}, or null where the reply was null. A thread that writes a snapshot asks
     * once, and may miss a drop: either value makes a valid snapshot.
     */
    byte[] bytes() {
        return bytes;
    }

    void dropBytes() {
        bytes = LOST;
    }
}
