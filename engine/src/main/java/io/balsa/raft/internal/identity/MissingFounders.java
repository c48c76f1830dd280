package io.balsa.raft.internal.identity;

import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.FounderWait;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.QuorumTrouble;
import io.balsa.raft.shared.ChangeRefusals;
import io.balsa.raft.spi.Levels;

/**
 * Explains why a founding does not proceed. A founder names the founders that it {@linkplain FounderWait waits} for or
 * whose silence keeps its group at {@linkplain Levels level} 1, and those that hold the group already. A member
 * that holds the group names a founder that came back empty.
 */
public final class MissingFounders {
    /** A member without a leader hears each running peer within this many election timeouts. */
    private static final int ANSWER_TIMEOUTS = 4;

    private final RaftCore core;
    private final Configurations configurations;
    private final Links links;
    private final Credentials credentials;
    private final StorageFence fence;
    private final QuorumTrouble trouble;
    private final boolean isHosted;
    private final boolean awaitsRise;
    private final long electionTimeoutNs;

    /** {@code awaitsRise} says that this member is a founder whose options let its group leave level 1. */
    public MissingFounders(RaftCore core, Configurations configurations, Links links, Credentials credentials,
                           StorageFence fence, QuorumTrouble trouble, boolean isHosted, boolean awaitsRise,
                           long electionTimeoutNs) {
        this.core = core;
        this.configurations = configurations;
        this.links = links;
        this.credentials = credentials;
        this.fence = fence;
        this.trouble = trouble;
        this.isHosted = isHosted;
        this.awaitsRise = awaitsRise && credentials.ownLevel() > Levels.FIRST;
        this.electionTimeoutNs = electionTimeoutNs;
    }

    /** Reports the findings. The duty cycle calls it at intervals, and it allocates only if there are any. */
    public void poll(long nowNs) {
        long missing = awaitsRise && configurations.newestIndex() == 0 ? pollSilentFounders(nowNs) : 0;
        long holders = 0;
        for (long rest = core.belonging().lacksLeader() ? core.voterRows() : 0; rest != 0; rest &= rest - 1) {
            final int row = Long.numberOfTrailingZeros(rest);
            missing |= core.founderWait().awaits(row) ? 1L << row : 0;
            holders |= core.founderWait().yieldsTo(row) ? 1L << row : 0;
            if (fence.isRivalFounder(row) && !links.isSilent(row, ANSWER_TIMEOUTS * electionTimeoutNs, nowNs)) {
                trouble.onRivalFounder(links.id(row), nowNs);
            }
        }
        trouble.onFounding(describe(missing, holders));
    }

    /** Returns the mask of the founders that have been silent for two election timeouts, and asks them in time. */
    private long pollSilentFounders(long nowNs) {
        long silent = 0;
        for (long rest = core.voterRows(); rest != 0; rest &= rest - 1) {
            final int row = Long.numberOfTrailingZeros(rest);
            if (credentials.committedLevel(row) > Levels.FIRST) {
                return 0; // the group serves, and this member lags
            }
            if (credentials.speaks(row) == Levels.FIRST) {
                return 0; // the group stays at level 1, whoever is up
            }
            if (links.isSilent(row, electionTimeoutNs, nowNs)) {
                links.repeatHandshake(row); // followers hear each other only through handshakes
            }
            silent |= !links.isKnown(row) || links.isSilent(row, 2 * electionTimeoutNs, nowNs) ? 1L << row : 0;
        }
        return silent;
    }

    private Optional<String> describe(long missingRows, long holderRows) {
        if (holderRows != 0) {
            return Optional.of("this empty directory was to found a group, but that group's log is at "
                + namesOf(holderRows) + " already: this node waits for a leader, and founds nothing. "
                + (missingRows == 0 ? "" : "It also lacks " + namesOf(missingRows) + ": first start all founders. ")
                + "If it has lost its data, stop it, move its directory away, and start it with"
                + " BalsaNode.rebuild(true); if a majority has, stop all, and rescue the data of the most"
                + " complete node");
        }
        if (missingRows == 0) {
            return Optional.empty();
        }
        return Optional.of(ChangeRefusals.AWAITS_FOUNDERS + ", and lacks " + namesOf(missingRows) + (isHosted
            ? ". Start the group there with the same members. Or, if it has never served, delete it, found its next"
                + " generation on the hosts that are up (BalsaHost.heardHosts), and add the others when they return"
            : ". Start each founder with the same members, and keep a directory that has data. Only if the whole group"
                + " is new, " + ChangeRefusals.BOOTSTRAP_EACH));
    }

    private String namesOf(long rows) {
        return IntStream.range(0, Rows.MAX).filter(row -> (rows >>> row & 1) != 0).map(links::id).sorted()
            .mapToObj(id -> (isHosted ? "host " : "node ") + id).collect(Collectors.joining(" and "));
    }
}
