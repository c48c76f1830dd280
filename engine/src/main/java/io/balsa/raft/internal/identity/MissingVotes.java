package io.balsa.raft.internal.identity;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.identity.RecoveryAdvice.Need;
import io.balsa.raft.internal.identity.RecoveryAdvice.Voter;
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
public final class MissingVotes implements Rows.Table {
    /** A wiped member of a healthy group has an empty log too, so this advice must never cost data. */
    static final String NEW_GROUP = ". Keep the other members' directories, which may hold data. Only if the whole"
        + " group is new and has never stored any, start each member on a new directory with BalsaNode.bootstrap(true)";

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
    private final boolean recovers;
    private final long electionTimeoutNs;
    /** Each peer's last report, by {@linkplain Rows row}; null before its handshake. */
    private final Report[] reports = new Report[Rows.MAX];

    /** Holds what the handshakes of all versions say of the sender's vote and log. */
    record Report(boolean votes, boolean recovers, long lastTerm, long lastIndex) {
    }

    /** {@code recovers} says that this member takes part in an unsafe recovery. */
    public MissingVotes(RaftCore core, Configurations configurations, Links links, StorageFence fence,
                        Reinstatement own, boolean recovers, long electionTimeoutNs) {
        this.core = core;
        this.configurations = configurations;
        this.links = links;
        this.fence = fence;
        this.own = own;
        this.recovers = recovers;
        this.electionTimeoutNs = electionTimeoutNs;
        identity = own.identity();
        links.rows().register(this);
    }

    @Override
    public void clear(int row) {
        reports[row] = null;
    }

    void onHello(int row, Report report) {
        reports[row] = report;
    }

    /** Describes the most serious problem and its remedy. It allocates only if there is a problem. */
    public Optional<String> describe(long nowNs) {
        final boolean leads = core.role() == Role.LEADER;
        final boolean lacksLeader = !leads && core.belonging().lacksLeader();
        final int betterInformed = lacksLeader ? betterInformedPeer(nowNs) : -1;
        final boolean seeksLeader = lacksLeader && betterInformed < 0;
        final long voteless = lacksLeader ? votelessRows(nowNs) : 0;
        if (voteless != 0 && !core.isMajority(~voteless)) {
            if (identity.durability() == Durability.MEMORY_QUORUM && (seeksLeader || !core.isVoter())) {
                return new RecoveryAdvice(voters(nowNs)).describe(idsOf(voteless), betterInformed);
            }
            if (seeksLeader) {
                return Optional.of("no leader can be elected: the voters " + idsOf(voteless) + " have lost their data"
                    + " or their votes, which only a majority of the others could give back. If this lasts while all"
                    + " members run, stop them, and rescue the data of the most complete one into a new group, or"
                    + " restore a backup" + adviceForNewGroup());
            }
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
        return hasNeverVoted(row) ? judge(row, claim).after(claim.rebuilds()) : Stranding.NONE;
    }

    private boolean hasNeverVoted(int row) {
        final StorageFence.Claim claim = fence.claimOf(row);
        return !links.isFree(row) && claim != null && (claim.joins() || claim.onlyFollows());
    }

    private Stranding judge(int row, StorageFence.Claim claim) {
        return Stranding.of(claim.joins() ? Standing.JOINING : Standing.FOLLOWER, links.id(row), claim.store(),
            claim.wasNamed(), newest());
    }

    private boolean answers(int row, long nowNs) {
        return !links.isFree(row) && reports[row] != null
            && !links.isSilent(row, ANSWER_TIMEOUTS * electionTimeoutNs, nowNs);
    }

    /** Returns the id of a peer that holds a newer membership, so that the one here proves nothing; or else -1. */
    private int betterInformedPeer(long nowNs) {
        for (int row = 0; row < links.rows().count(); row++) {
            final StorageFence.Claim claim = fence.claimOf(row);
            if (answers(row, nowNs) && claim != null && claim.index() > configurations.newestIndex()) {
                return links.id(row);
            }
        }
        return -1;
    }

    /**
     * Returns the mask of the voters that are known to give no vote. A newcomer whose storage id is listed votes when
     * asked, so it is left out if some voter may campaign.
     */
    private long votelessRows(long nowNs) {
        long rows = 0;
        long newcomers = 0;
        for (long rest = core.voterRows(); rest != 0; rest &= rest - 1) {
            final int row = Long.numberOfTrailingZeros(rest);
            final StorageFence.Claim claim = fence.claimOf(row);
            if (answers(row, nowNs) && !reports[row].votes()) {
                rows |= 1L << row;
                if (claim != null && claim.joins() && fence.isListed(links.id(row), claim.store())) {
                    newcomers |= 1L << row;
                }
            }
        }
        if (rows != core.voterRows() || (core.isNamedVoter() && core.isVoter())) {
            rows &= ~newcomers;
        }
        // An empty directory may have been started with only some of the members, and so cannot judge a majority.
        final boolean knowsVoters = rows != 0 || configurations.newestIndex() > 0
            || (identity.standing() == Standing.REBUILDING && identity.durability() == Durability.MEMORY_QUORUM);
        return knowsVoters && core.isNamedVoter() && !core.isVoter() ? rows | SELF : rows;
    }

    /** Lists the voters. An unsafe recovery also waits for those that only a peer's membership lists. */
    private List<Voter> voters(long nowNs) {
        final List<Voter> voters = new ArrayList<>();
        if (core.isNamedVoter()) {
            voters.add(new Voter(identity.nodeId(), core.isVoter() || recovers ? Need.NOTHING : own.need(),
                core.lastTerm(), core.lastIndex()));
        }
        for (int row = 0; row < links.rows().count(); row++) {
            if (!links.isFree(row) && ((core.voterRows() >>> row & 1) != 0 || core.awaitsWordOf(links.id(row)))) {
                voters.add(answers(row, nowNs)
                    ? new Voter(links.id(row), needOf(row), reports[row].lastTerm(), reports[row].lastIndex())
                    : new Voter(links.id(row), Need.START, 0, 0));
            }
        }
        return voters;
    }

    private Need needOf(int row) {
        if (reports[row].votes() || reports[row].recovers()) {
            return Need.NOTHING;
        }
        final StorageFence.Claim claim = fence.claimOf(row);
        return hasNeverVoted(row) ? Need.of(judge(row, claim), claim.rebuilds()) : Need.OPTION;
    }

    private SortedSet<Integer> idsOf(long rows) {
        final SortedSet<Integer> ids = new TreeSet<>();
        for (long rest = rows; rest != 0; rest &= rest - 1) {
            ids.add(rest == SELF ? identity.nodeId() : links.id(Long.numberOfTrailingZeros(rest)));
        }
        return ids;
    }

    private String adviceForNewGroup() {
        return core.lastIndex() > 0 ? "" : NEW_GROUP;
    }

    private Members newest() {
        return (Members) configurations.newest();
    }
}
