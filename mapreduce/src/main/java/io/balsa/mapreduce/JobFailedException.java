package io.balsa.mapreduce;

import org.jspecify.annotations.Nullable;

/** A job ended without its outputs; none was published. The message is one line. */
public final class JobFailedException extends Exception {
    private static final long serialVersionUID = 1;

    /** Takes the reason in one line, and the cause if there is one. */
    public JobFailedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
