package io.balsa.kv.resp;

import java.io.IOException;

/**
 * Reports that a login or a TLS handshake was refused, or that the node requires TLS. The caller's request was not
 * sent.
 */
public final class DeniedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final boolean everywhere;

    DeniedException(String message, boolean everywhere, Throwable cause) {
        super(message, cause);
        this.everywhere = everywhere;
    }

    /**
     * Tells whether the other nodes would refuse too. That is true for a wrong password or cluster key, and false for
     * TLS, since each node has its own certificate.
     */
    public boolean isEverywhere() {
        return everywhere;
    }
}
