package io.balsa.raft.internal.identity;

import java.util.ArrayList;
import java.util.List;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.QuorumTrouble;
import io.balsa.raft.spi.Levels;

/** Finds the founders for which a new hosted group waits before it leaves {@linkplain Levels level} 1. */
public final class MissingFounders {
    private final Configurations configurations;
    private final Links links;
    private final Credentials credentials;
    private final QuorumTrouble trouble;
    private final long silenceNs;

    /** A founder counts as missing once it has been silent for {@code silenceNs}. */
    public MissingFounders(Configurations configurations, Links links, Credentials credentials, QuorumTrouble trouble,
                           long silenceNs) {
        this.configurations = configurations;
        this.links = links;
        this.credentials = credentials;
        this.trouble = trouble;
        this.silenceNs = silenceNs;
    }

    /** Reports the missing founders. The duty cycle calls it at intervals. */
    public void poll(long nowNs) {
        trouble.onMissingFounders(configurations.newestIndex() == 0 ? find(nowNs) : List.of());
    }

    private List<Integer> find(long nowNs) {
        final List<Integer> missing = new ArrayList<>();
        for (final int founder : configurations.newest().voters()) {
            final int row = links.rowOf(founder);
            if (row < 0) {
                continue;
            }
            if (credentials.committedLevel(row) > Levels.FIRST) {
                return List.of(); // the group serves, and this member lags
            }
            if (links.isSilent(row, silenceNs / 2, nowNs)) {
                links.repeatHandshake(row); // followers hear each other only through handshakes
            }
            if (!links.isKnown(row) || links.isSilent(row, silenceNs, nowNs)) {
                missing.add(founder);
            }
        }
        return missing;
    }
}
