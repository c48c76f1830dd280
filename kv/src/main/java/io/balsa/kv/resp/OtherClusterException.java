package io.balsa.kv.resp;

import java.io.IOException;

/** Reports that a node of another cluster answers at a learned address. The caller's request was not sent. */
public final class OtherClusterException extends IOException {
    private static final long serialVersionUID = 1L;

    OtherClusterException(HostPort address, long found, long expected) {
        super("a node of another cluster answers at " + address + ", with cluster id " + Long.toHexString(found)
            + " instead of " + Long.toHexString(expected) + ": check the nodes' --advertise");
    }
}
