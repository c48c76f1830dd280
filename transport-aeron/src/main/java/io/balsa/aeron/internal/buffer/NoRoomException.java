package io.balsa.aeron.internal.buffer;

import io.aeron.exceptions.StorageSpaceException;

/** Tells Aeron that a log fits none of its places. */
final class NoRoomException extends StorageSpaceException {
    private static final long serialVersionUID = 1L;

    /** Says how much is needed and where. It omits what is free, since Aeron stores each distinct message. */
    final String need;

    NoRoomException(String need) {
        super(need + "; free space there");
        this.need = need;
    }
}
