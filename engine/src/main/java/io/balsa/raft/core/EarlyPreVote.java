package io.balsa.raft.core;

/**
 * Lets the followers of a crashed leader elect another before their election timeouts. It acts on a <i>crash hint</i>:
 * the transport's guess that a peer's process has ended.
 *
 * <p>A follower <i>doubts</i> its leader while it has such a hint of its own, the leader is silent, and the
 * {@link VotePromise} is over. It then gives up leader stickiness, and asks for pre-votes. It keeps its role, its
 * leader and its election timer, so a pre-vote that fails changes nothing for its callers or for the usual election.
 * The rules for terms, votes and logs stay as they are, so safety never rests on a hint.
 *
 * <p>All followers get a true hint at about the same time, and would split the vote. So each grants only to a server
 * that ranks above it, and a candidate needs the grant of every voter that seems up.
 *
 * <p>A hint is void if it is older than the leadership, or if the leader is still sending a heartbeat interval later.
 * Otherwise a lasting false hint would depose leader after leader. A member that is not ready, or has recently stalled,
 * does not campaign.
 */
final class EarlyPreVote implements Rows.Table {
    /** How long the leader must have been silent, since a hint can overtake its last messages. */
    private static final long SILENCE_NS = 5_000_000;
    /** The pause before the first repetition of a request. Each further one is twice as long. */
    private static final long FIRST_PAUSE_NS = 5_000_000;
    private static final long NEVER = Long.MAX_VALUE;

    private final RaftState state;
    private final LogTerms log;
    private final Rows rows;
    private final Electorate electorate;
    private final Group group;
    private final Election election;
    private final VotingRights rights;
    private final VotePromise promise;
    private final Effects effects;
    private final boolean preVoteIsOn;
    private final long heartbeatNs;

    private long clusterId;
    private boolean isReady;
    /** The {@linkplain Rows mask} of the peers that seem down. */
    private long downRows;
    /** The last term whose leader has seemed up. A hint that is older than the leadership says nothing about it. */
    private long upTerm;
    /** Since when the leader has seemed down, or {@code NEVER}. */
    private long hintedNs = NEVER;
    /** When this server first asked, and when it asks next. Both hold only while {@code hasAsked}. */
    private long askedNs = Long.MIN_VALUE;
    private long repeatNs;
    /** The mask of the servers that have granted a pre-vote since {@code askedNs}. */
    private long agreedRows;

    EarlyPreVote(RaftState state, LogTerms log, Rows rows, Electorate electorate, Group group, Election election,
                 VotingRights rights, VotePromise promise, Effects effects, Settings settings) {
        this.state = state;
        this.log = log;
        this.rows = rows;
        this.electorate = electorate;
        this.group = group;
        this.election = election;
        this.rights = rights;
        this.promise = promise;
        this.effects = effects;
        preVoteIsOn = settings.preVote();
        heartbeatNs = settings.heartbeatNs();
        rows.register(this);
    }

    @Override
    public void clear(int row) {
        downRows &= ~(1L << row);
        agreedRows &= ~(1L << row);
    }

    /** Takes this cycle's hints; see {@link RaftCore#onPeersDown}. */
    void onPeersDown(long peerRows, long ofCluster, boolean isReadyToLead, long nowNs) {
        downRows = peerRows;
        clusterId = ofCluster;
        isReady = isReadyToLead;
        if (!follows()) {
            hintedNs = NEVER;
        } else if (downRows == 0 || (downRows & election.bitOf(state.leaderId)) == 0) {
            hintedNs = NEVER;
            upTerm = state.currentTerm;
        } else {
            hintedNs = Math.min(hintedNs, nowNs);
        }
    }

    private boolean follows() {
        return state.is(Role.FOLLOWER) && state.leaderId != RaftState.NOBODY;
    }

    /** Returns whether a hint about the leader stands. Once the election timeout has passed, the usual rules apply. */
    private boolean isHinted(long nowNs) {
        return hintedNs != NEVER && follows()
            && preVoteIsOn
            && upTerm == state.currentTerm
            && election.heardFromLeaderNs() - hintedNs < heartbeatNs // a leader that goes on sending refutes it
            && election.leaderIsAlive(nowNs);
    }

    /** Returns whether this follower doubts its leader, and so heeds a request for a vote. */
    boolean doubts(long nowNs) {
        return isHinted(nowNs)
            && !promise.holds()
            && nowNs - election.heardFromLeaderNs() >= SILENCE_NS;
    }

    /** Returns when {@link #poll} next has work, or {@code Long.MAX_VALUE}. */
    long dueNs(long nowNs) {
        if (!isHinted(nowNs)) {
            return NEVER;
        }
        return Math.max(promise.endNs(), hasAsked() ? repeatNs : election.heardFromLeaderNs() + SILENCE_NS);
    }

    /** Asks the voters whose grants are missing, if that is due. Their own hints may come later than this server's. */
    void poll(long nowNs) {
        if (!doubts(nowNs) || (hasAsked() && nowNs < repeatNs)) {
            return;
        }
        if (!hasAsked()) {
            askedNs = nowNs;
            agreedRows = Electorate.SELF;
        }
        repeatNs = nowNs + (nowNs - askedNs) + FIRST_PAUSE_NS;
        if (isFit()) {
            ask(missingRows());
        }
    }

    /** Returns whether this server has asked since it last heard the leader, which makes earlier grants obsolete. */
    private boolean hasAsked() {
        return askedNs > election.heardFromLeaderNs();
    }

    private long missingRows() {
        return electorate.others() & ~downRows & ~agreedRows;
    }

    private void ask(long voterRows) {
        for (long rest = voterRows; rest != 0; rest &= rest - 1) {
            effects.sendRequestVote(rows.id(Long.numberOfTrailingZeros(rest)), state.currentTerm + 1, log.lastIndex(),
                log.lastTerm(), true, false);
        }
    }

    /** Returns whether this server may lead, and is ready to. Any other leaves the early election to its peers. */
    private boolean isFit() {
        return state.voter && group.mayLead() && rights.mayCampaign() && isReady;
    }

    /** Returns whether this server grants a pre-vote although it has heard its leader within the timeout. */
    boolean wouldVote(int from, long term, long lastLogIndex, long lastLogTerm, long nowNs) {
        return doubts(nowNs) && term > state.currentTerm
            && log.isCoveredBy(lastLogIndex, lastLogTerm)
            && !(isFit() && outranks(from, lastLogIndex, lastLogTerm));
    }

    /** Asks a lesser rival again at once: its request shows that it now misses the leader too. */
    void onRival(int from, long lastLogIndex, long lastLogTerm, long nowNs) {
        if (doubts(nowNs) && hasAsked() && isFit() && outranks(from, lastLogIndex, lastLogTerm)) {
            ask(missingRows() & election.bitOf(from));
        }
    }

    /** Orders servers by log, priority and lot. Equal logs hold the same priorities, so both sides agree. */
    private boolean outranks(int rival, long lastLogIndex, long lastLogTerm) {
        if (lastLogIndex != log.lastIndex() || lastLogTerm != log.lastTerm()) {
            return !log.isCoveredBy(lastLogIndex, lastLogTerm);
        }
        final int order = Integer.compare(group.newest().priorityOf(state.selfId), group.newest().priorityOf(rival));
        return order == 0 ? lotOf(state.selfId) > lotOf(rival) : order > 0;
    }

    /**
     * Returns a number that differs for each server, in an order that varies with the group and the term. So the groups
     * of a crashed host get leaders on all the others, and two servers that keep crashing cannot shut out a third.
     * Members of all versions must compute the same.
     */
    private long lotOf(int server) {
        final long golden = 0x9E37_79B9_7F4A_7C15L;
        final long mixed = ((clusterId + state.currentTerm) * golden + server) * golden;
        return (mixed ^ (mixed >>> 32)) * golden;
    }

    /** Counts a pre-vote that {@code from} has granted, and returns whether this server should become a candidate. */
    boolean countPreVote(int from, long term, long nowNs) {
        if (!doubts(nowNs) || !hasAsked() || term != state.currentTerm + 1) {
            return false;
        }
        agreedRows |= election.bitOf(from);
        return missingRows() == 0 && electorate.isMajority(agreedRows) && isFit();
    }
}
