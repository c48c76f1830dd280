package io.balsa.raft.core;

/**
 * Finds a leader's {@link Stall}, by comparing its disk and state machine with those of a majority without it.
 *
 * <p>A machine is <i>stuck</i> if it stands still, or has yet to reach its leader's term. One voter that keeps up is
 * then reason enough to leave, since the former leader still acknowledges entries. A machine that is merely slow needs
 * the majority's example: under load, some voter is always the quickest.
 *
 * <p>A load may follow the leadership, as long reads do, and stall each leader in turn. So a server <i>waits</i> after
 * each hand-over for a stall: twice the stall timeout at first, and twice as long each time, up to five minutes.
 * Meanwhile the server declines leaderships that are merely offered. If it leads, it leaves only for a hung or full
 * disk, or for a machine that has yet to reach its term.
 */
public final class Stalls {
    private static final long MAX_WAIT_NS = 300_000_000_000L;
    /** The doubling starts anew this long after the end of the last wait. */
    private static final long RESET_NS = 300_000_000_000L;
    /** A gap of more heartbeat intervals between two ticks is a pause of the process. */
    private static final int PAUSE_HEARTBEATS = 3;
    /** Lags are sampled at ticks, so a busy disk may report one or two heartbeat intervals however quick it is. */
    private static final int NOISE_HEARTBEATS = 3;

    private final RaftState state;
    private final Peers peers;
    private final Electorate electorate;
    private final OwnDisk ownDisk;
    private final Settings settings;
    private final SlowDisk disk;
    private final SlowMachine machine;
    private final SlowMachine machineBesideQuickest;
    private long firstIndexOfTerm;
    /** Whether this leader had applied an entry of its own term at the last tick. */
    private boolean hasReachedTerm;
    private long tickNs;
    private long lastForcedIndex;
    /** Whether a majority without this leader could take entries at the last tick. */
    private boolean hasSoundMajority;
    private long waitNs;
    private long waitEndNs;
    /** Whether this server has left for a slow or hung disk, and that disk has stayed slow. */
    private boolean isDiskStillSlow;

    Stalls(RaftState state, LogTerms log, Peers peers, Electorate electorate, OwnDisk ownDisk, Settings settings) {
        this.state = state;
        this.peers = peers;
        this.electorate = electorate;
        this.ownDisk = ownDisk;
        this.settings = settings;
        disk = new SlowDisk(log, settings.diskStallNs(), settings.electionTimeoutNs());
        machine = new SlowMachine(settings.diskStallNs());
        machineBesideQuickest = new SlowMachine(settings.diskStallNs());
    }

    /**
     * Samples this server's progress. Call it once in a heartbeat interval, in every role.
     *
     * @param hasRefused whether the log has kept a command waiting since the last call
     * @param isExcused whether applying pauses for a snapshot that is being taken or restored, or for the reads that a
     *     slow call has held up
     */
    public void onTick(long forcedIndex, long appliedIndex, boolean hasRefused, boolean isExcused, long nowNs) {
        final long gapNs = nowNs - tickNs;
        final long elapsedNs = gapNs > PAUSE_HEARTBEATS * settings.heartbeatNs() ? settings.heartbeatNs() : gapNs;
        tickNs = nowNs;
        // In other roles the gap may be the force of a vote, which must not make the disk look quick.
        disk.measureOwn(forcedIndex, state.is(Role.LEADER) ? elapsedNs : gapNs);
        isDiskStillSlow &= disk.isSlow();
        final boolean hasForced = forcedIndex != lastForcedIndex;
        lastForcedIndex = forcedIndex;
        if (!state.is(Role.LEADER) || !settings.handOverWhenStalled()) {
            return;
        }
        ownDisk.onPause(gapNs - elapsedNs, nowNs);
        if (hasForced) {
            ownDisk.onForced(nowNs);
        }
        final long sound = updateSoundRows(nowNs);
        hasReachedTerm = appliedIndex >= firstIndexOfTerm;
        // A leader that has yet to serve anybody is never excused, since it costs little to replace.
        machineBesideQuickest.advance(appliedIndex, appliedByQuickest(sound), state.commitIndex,
            isExcused && hasReachedTerm, elapsedNs);
        hasSoundMajority = electorate.isMajority(sound);
        if (!hasSoundMajority) {
            return;
        }
        disk.measureOthers(reachedByOthers(peers.matchIndex), reportedLagNs(sound), elapsedNs);
        disk.judge(hasRefused, isExcused, elapsedNs);
        final long othersIndex = Math.min(reachedByOthers(peers.appliedIndex), state.commitIndex);
        machine.advance(appliedIndex, othersIndex, state.commitIndex, isExcused, elapsedNs);
    }

    private long updateSoundRows(long nowNs) {
        long sound = 0;
        for (int row = 0; row < peers.count(); row++) {
            final boolean wasSound = peers.sound[row];
            peers.sound[row] = peers.counts[row] && !peers.full[row]
                && nowNs - peers.heardNs[row] < settings.electionTimeoutNs();
            sound |= peers.sound[row] ? 1L << row : 0;
            if (peers.sound[row] && !wasSound) {
                machineBesideQuickest.onVoterBack();
            }
        }
        return sound;
    }

    private long reachedByOthers(long[] indexes) {
        return electorate.reached(indexes, peers.sound, 0);
    }

    /**
     * Returns the last committed index that a voter among the rows in {@code sound} has applied. The match index voids
     * the reports from earlier terms.
     */
    private long appliedByQuickest(long sound) {
        long index = 0;
        for (long rest = sound & electorate.others(); rest != 0; rest &= rest - 1) {
            final int row = Long.numberOfTrailingZeros(rest);
            index = Math.max(index, Math.min(peers.appliedIndex[row], peers.matchIndex[row]));
        }
        return Math.min(index, state.commitIndex);
    }

    /** Returns the least lag that the disks of a majority among the rows in {@code sound} say they stay within. */
    private long reportedLagNs(long sound) {
        long lagNs = 0;
        long rest = sound;
        while (electorate.isMajority(rest)) {
            int slowest = Long.numberOfTrailingZeros(rest);
            for (int row = slowest + 1; row < peers.count(); row++) {
                slowest = (rest >>> row & 1) != 0 && peers.diskLagNs[row] > peers.diskLagNs[slowest] ? row : slowest;
            }
            lagNs = peers.diskLagNs[slowest];
            rest &= ~(1L << slowest);
        }
        return lagNs;
    }

    /** Records what the peer in {@code row} reports of {@link #declinesOffers} and {@link #diskLagNs}. */
    public void onPeerReport(int row, boolean declinesOffers, long diskLagNs) {
        peers.declinesOffers[row] = declinesOffers;
        peers.diskLagNs[row] = diskLagNs;
    }

    /** Returns whether this server wants no leadership from priorities or a host. It can still be elected. */
    public boolean declinesOffers(long nowNs) {
        return nowNs < waitEndNs || isDiskStillSlow;
    }

    /** Returns whether this server has given up a leadership for a disk that is still slow or hung. */
    public boolean isDiskStillSlow() {
        return isDiskStillSlow;
    }

    /** Returns how long an entry waits for its force here, or 0 for a quick disk. */
    public long diskLagNs() {
        return disk.notableLagNs();
    }

    /** Returns whether the peer in {@code row} reports a slow disk, much slower than one that lags by {@code lagNs}. */
    boolean isMuchSlower(int row, long lagNs) {
        return peers.diskLagNs[row] >= NOISE_HEARTBEATS * settings.heartbeatNs()
            && disk.isMuchSlower(peers.diskLagNs[row], lagNs);
    }

    void lead(long firstIndex) {
        firstIndexOfTerm = firstIndex;
        hasReachedTerm = false;
        disk.lead();
        machine.lead();
        machineBesideQuickest.lead();
    }

    /** Returns why this leader should leave now. */
    Stall find(long nowNs) {
        if (ownDisk.asksForAnotherLeader(nowNs) && (ownDisk.isFull() || !disk.isSlowForAll())) {
            return ownDisk.isFull() ? Stall.FULL_DISK : Stall.HUNG_DISK;
        }
        if (!hasReachedTerm && machineBesideQuickest.holdsCallersUp()) {
            return Stall.STATE_MACHINE;
        }
        if (nowNs < waitEndNs) {
            return Stall.NONE;
        }
        if (hasSoundMajority && disk.holdsCallersUp()) {
            return Stall.SLOW_DISK;
        }
        final boolean isStuck = machineBesideQuickest.holdsCallersUp() && machineBesideQuickest.standsStill();
        return isStuck || (hasSoundMajority && machine.holdsCallersUp()) ? Stall.STATE_MACHINE : Stall.NONE;
    }

    /** Begins the wait after a hand-over for {@code stall}, and returns its length. */
    long beginWait(Stall stall, long nowNs) {
        final boolean isFirst = waitNs == 0 || nowNs - waitEndNs >= RESET_NS;
        waitNs = Math.min(2 * (isFirst ? settings.diskStallNs() : waitNs), MAX_WAIT_NS);
        waitEndNs = nowNs + waitNs;
        isDiskStillSlow = stall == Stall.SLOW_DISK || stall == Stall.HUNG_DISK;
        return waitNs;
    }
}
