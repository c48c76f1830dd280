package io.balsa.client.internal.message;

import io.balsa.client.ClientException;

/** Reports bytes that are no message of the schema. */
public final class MalformedException extends ClientException {
    private static final long serialVersionUID = 1L;

    /** Names the part of the message that is wrong. */
    public MalformedException(String part) {
        super(Kind.FAILED,
            "a message is malformed (" + part + "); check that the address is a client port, and both versions");
    }
}
