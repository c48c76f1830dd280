package io.balsa.client.internal.port;

import io.balsa.client.internal.Quota;
import io.balsa.client.internal.message.PortOperation;

/** Counts the bytes of the requests under way, for a port or for one of its groups. */
final class RequestBytes {
    private final Quota ofUse = new Quota(32 << 20);
    // Apart, so that other requests cannot lock administration and backups out.
    private final Quota ofAdmin = new Quota(1 << 20);
    private final Quota ofBackups = new Quota(1 << 20);
    /** Apart, so that waiting queries never make a port refuse other requests. */
    private final Quota ofPolls = new Quota(16 << 20);

    Quota of(PortOperation operation) {
        if (operation.number() == PortOperation.POLL.number()) {
            return ofPolls;
        }
        return switch (operation.right()) {
            case QUERY, SUBMIT, FEED -> ofUse;
            case ADMIN -> ofAdmin;
            case BACKUP -> ofBackups;
        };
    }

    long held() {
        return ofUse.held() + ofAdmin.held() + ofBackups.held() + ofPolls.held();
    }
}
