package io.balsa.raft.shared;

/**
 * Tells the sessions that a reply can be neither encoded nor copied, and that later commands may change it. The codec
 * of a typed state machine throws it, and the caller then gets {@code REPLY_GONE} in place of the object.
 */
public final class MutableReplyException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /** Takes the message of the failure to encode. */
    public MutableReplyException(RuntimeException unstorable) {
        super(unstorable.getMessage(), unstorable);
    }
}
