package io.balsa.raft.internal.identity;

import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.shared.WrongClusterId;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Storage.Standing;

/**
 * Finds the listed voters whose votes only an operator can bring back: those that are {@linkplain Stranding stranded},
 * and those that await readmission, if the remaining voters are too few to elect a leader.
 *
 * <p>Peers are judged by their last handshakes. These are current at a leader, and at a member that is asking its peers
 * for the leader. Followers send each other nothing, so a member that follows a leader judges only itself.
 */
public final class MissingVotes {
    /** A member without a leader hears each running peer within this many election timeouts. */
    private static final int ANSWER_TIMEOUTS = 4;
    /** This member's bit in the masks of {@link RaftCore#isMajority}. */
    private static final long SELF = 1L << 63;

    private final RaftCore core;
    private final Configurations configurations;
    private final Links links;
    private final StorageFence fence;
    private final Reinstatement own;
    private final Storage.Identity identity;
    private final long electionTimeoutNs;

    public MissingVotes(RaftCore core, Configurations configurations, Links links, StorageFence fence,
                        Reinstatement own, long electionTimeoutNs) {
        this.core = core;
        this.configurations = configurations;
        this.links = links;
        this.fence = fence;
        this.own = own;
        this.electionTimeoutNs = electionTimeoutNs;
        identity = own.identity();
    }

    /** Describes the most serious problem and its remedy. It allocates only if there is a problem. */
    public Optional<String> describe(long nowNs) {
        final boolean leads = core.role() == Role.LEADER;
        final boolean seeksLeader = !leads && core.belonging().lacksLeader() && !lags(nowNs);
        final long voteless = seeksLeader ? votelessRows(nowNs) : 0;
        if (voteless != 0 && !core.isMajority(~voteless)) {
            return describeLostMajority(voteless);
        }
        if (own.stranding() != Stranding.NONE) {
            return Optional.of(own.stranding().describe(identity.nodeId()) + adviceForNewGroup()
                + (core.lastIndex() > 0 ? "" : ". " + WrongClusterId.CURE));
        }
        String text = null;
        for (int row = 0; row < links.rows().count(); row++) {
            if ((leads || (seeksLeader && answers(row, nowNs))) && strandingOf(row) != Stranding.NONE) {
                text = (text == null ? "" : text + "; ") + strandingOf(row).describe(links.id(row));
            }
        }
        return Optional.ofNullable(text);
    }

    /** Returns why this peer never votes, and the remedy, if its last handshake showed that it is stranded. */
    public Optional<String> describePeer(int id) {
        final int row = links.rowOf(id);
        final Stranding stranding = row < 0 ? Stranding.NONE : strandingOf(row);
        return stranding == Stranding.NONE ? Optional.empty() : Optional.of(stranding.describe(id));
    }

    /**
     * Returns whether {@link #describePeer} should wait for this peer, which may just have started on another
     * directory. The wait ends when it is heard after {@code askedNs}, or else after two election timeouts.
     */
    public boolean awaitsPeer(int id, long askedNs, long nowNs) {
        final int row = links.rowOf(id);
        final long waitedNs = nowNs - askedNs;
        return row >= 0 && waitedNs < 2 * electionTimeoutNs && links.isSilent(row, waitedNs, nowNs);
    }

    private Stranding strandingOf(int row) {
        final StorageFence.Claim claim = fence.claimOf(row);
        if (links.isFree(row) || claim == null || !(claim.joins() || claim.onlyFollows())) {
            return Stranding.NONE;
        }
        return Stranding.of(claim.joins() ? Standing.JOINING : Standing.FOLLOWER, links.id(row), claim.store(),
            claim.wasNamed(), newest()).after(claim.rebuilds());
    }

    private boolean answers(int row, long nowNs) {
        return !links.isFree(row) && fence.claimOf(row) != null
            && !links.isSilent(row, ANSWER_TIMEOUTS * electionTimeoutNs, nowNs);
    }

    /** Returns whether a peer holds a newer membership, so that the one here proves nothing. */
    private boolean lags(long nowNs) {
        for (int row = 0; row < links.rows().count(); row++) {
            if (answers(row, nowNs) && fence.claimOf(row).index() > configurations.newestIndex()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the mask of the voters that are known to refuse every candidate. A newcomer whose storage id is listed is
     * left out, since it votes when asked.
     */
    private long votelessRows(long nowNs) {
        long rows = 0;
        for (long rest = core.voterRows(); rest != 0; rest &= rest - 1) {
            final int row = Long.numberOfTrailingZeros(rest);
            final StorageFence.Claim claim = fence.claimOf(row);
            if (answers(row, nowNs) && !claim.votes() && !claim.recovers()
                && !(claim.joins() && fence.isListed(links.id(row), claim.store()))) {
                rows |= 1L << row;
            }
        }
        // An empty directory may have been started with only some of the members, and so cannot judge a majority.
        final boolean knowsVoters = rows != 0 || configurations.newestIndex() > 0;
        return knowsVoters && core.isNamedVoter() && !core.isVoter() ? rows | SELF : rows;
    }

    private Optional<String> describeLostMajority(long voteless) {
        final boolean isForced = identity.durability() == Durability.FORCED;
        if (!isForced && !core.isVoter()) {
            return Optional.empty(); // QuorumTrouble follows this member's unsafe recovery
        }
        final SortedSet<Integer> ids = new TreeSet<>();
        for (long rest = voteless; rest != 0; rest &= rest - 1) {
            ids.add(rest == SELF ? identity.nodeId() : links.id(Long.numberOfTrailingZeros(rest)));
        }
        return Optional.of("no leader can be elected: the voters " + ids + " have lost their data or their votes, which"
            + " only a majority of the others could give back. If this lasts while all members run, stop them, and "
            + (isForced ? "rescue the data of the most complete one into a new group, or restore a backup"
                : "start each once with RaftConfig.unsafeRecovery, which loses the writes that no disk kept")
            + adviceForNewGroup());
    }

    /** A wiped member of a healthy group has an empty log too, so this advice must never cost data. */
    private String adviceForNewGroup() {
        return core.lastIndex() > 0 ? "" : ". Keep the other members' directories, which may hold data. Only if the"
            + " whole group is new and has never stored any, start each member on a new directory with"
            + " BalsaNode.bootstrap(true)";
    }

    private Members newest() {
        return (Members) configurations.newest();
    }
}
