package io.balsa.client.internal;

import io.balsa.raft.spi.RaftException;

/** Reports bytes that are no message of the schema. */
public final class MalformedException extends RaftException {
    private static final long serialVersionUID = 1L;

    /** Names the part of the message that is wrong. */
    public MalformedException(String part) {
        super("a message is malformed (" + part + "); check that the address is a client port, and both versions");
    }
}
