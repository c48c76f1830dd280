package io.balsa.kv.resp;

import java.io.IOException;

/** Says that a node and its client do not accept each other. No request was sent. */
public final class DeniedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final boolean everywhere;

    DeniedException(String message, boolean everywhere, Throwable cause) {
        super(message, cause);
        this.everywhere = everywhere;
    }

    /** Tells whether the other nodes would say the same: they share the users, but each has its own certificate. */
    public boolean isEverywhere() {
        return everywhere;
    }
}
