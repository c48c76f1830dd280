package io.balsa.aeron.internal.buffer;

import java.io.IOException;

import io.aeron.exceptions.StorageSpaceException;
import io.balsa.raft.shared.FileFailures;

/** Tells Aeron that a log fits none of its places. */
final class NoRoomException extends StorageSpaceException {
    private static final long serialVersionUID = 1L;

    /** Says how much is needed and where. It omits what is free, since Aeron stores each distinct message. */
    final String need;
    /** Whether the process lacks descriptors or memory. Then {@link #need} has the cure, and space does not help. */
    final boolean isOfProcess;

    NoRoomException(String need) {
        this(need, false);
    }

    NoRoomException(IOException failureOfProcess) {
        this(FileFailures.explain(failureOfProcess, "try again"), true);
    }

    private NoRoomException(String need, boolean isOfProcess) {
        super(isOfProcess ? need : need + "; free space there");
        this.need = need;
        this.isOfProcess = isOfProcess;
    }
}
