package io.balsa.mapreduce.data.segment;

import java.io.IOException;

import io.balsa.mapreduce.data.scope.Reason;
import io.balsa.raft.shared.FileFailures;

/** A run is not as it was written. The message is one line. */
public final class DamagedRunException extends IOException {
    private static final long serialVersionUID = 1;

    DamagedRunException(String message) {
        super(message);
    }

    private DamagedRunException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Describes a failed call on a file. The result is of this class only if the failure proves damage or loss. */
    static IOException ifDamage(String what, IOException failure) {
        final String message = what + ": " + Reason.of(failure);
        return FileFailures.isDamage(failure) || FileFailures.isStale(failure)
            ? new DamagedRunException(message, failure)
            : new IOException(message + "; " + FileFailures.advice(failure, "check its rights and its mount"), failure);
    }
}
