package io.balsa.raft.internal.status;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Rows;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;

/**
 * Detects divergence by comparing state hashes. Raft guarantees equal logs, but equal states follow only if the state
 * machine is deterministic.
 *
 * <p>Each member hashes its state at each multiple of {@code every}, and the voters report to the leader. The hash that
 * a majority has at one index is <i>agreed</i>, and the leader sends it to all members. A member with a different hash
 * stops, since it would serve a state that the others never had.
 *
 * <p>Where two voters differ and no majority decides, the <i>states differ</i>: the leader says so to all members, and
 * none serves commands or reads. They keep running, since a restart would forget the evidence. Only two comparable
 * hashes count. Members report just their newest, so a missing agreement is normal.
 *
 * <p>The hash at a committed index is independent of term and leader, so reports stay valid across elections. A hash of
 * another {@linkplain HashVersions version} counts as unknown.
 */
public final class StateChecks implements Rows.Table {
    /** Stands for the next index to check if {@link RaftConfig#stateHashEvery()} is 0. */
    public static final long NEVER = Long.MAX_VALUE;
    /** How many checks are remembered. Members that are further apart cannot be compared. */
    private static final int SLOTS = 64;
    private static final int MEMBERS = Rows.MAX + 1;
    private static final int SELF = Rows.MAX;
    private static final long NO_HASH = StateMachine.NO_HASH;

    private static final String WAY_OUT = ": no majority agrees, so the group refuses commands and reads. Choose"
        + " a way out before you stop a member. If a new release changed what apply does, stop its members without a"
        + " snapshot (kill -9), and go back to the former one; if a majority ran it, follow"
        + " docs/faulty-release.md#a-wrong-majority. Otherwise look for nondeterminism. Copy the"
        + " directories, and remove the member at fault, or start the voters that are down, which decide it. A voter"
        + " that returns by a snapshot sides with the leader, so first transfer the leadership to a member that you"
        + " trust. Before a rescue, take a snapshot at the member to keep, while it runs. If only stateHash is at"
        + " fault, correct it and raise stateHashVersion, as a state on disk and a rescue require, or else restart all"
        + " members with stateHashEvery(0)";
    private static final Optional<String> TOLD = Optional.of("the voters' states differ, as the leader says" + WAY_OUT);

    private final int every;
    private final int nodeId;
    private final Rows rows;
    private final LongSupplier voterRows;
    private final LongPredicate isMajority;
    private final NodeEvents events;

    // The check of an index uses the slot (index / every) % SLOTS.
    private final long[] slotIndex = new long[SLOTS];
    private final long[] agreedHashAt = new long[SLOTS];
    /** For each slot, the peers' hashes by {@linkplain Rows row}, followed by this member's. */
    private final long[] hashes = new long[SLOTS * MEMBERS];

    private final long[] reportedIndex = new long[Rows.MAX];
    private final long[] reportedHash = new long[Rows.MAX];
    private long checkIndex;
    private long stateHash;
    private long agreedIndex;
    private long agreedHash;
    /** The last index at which this member's hash was the agreed one. */
    private long verifiedIndex;
    /** The last entry that may have changed the state before this member had caught up. */
    private long replayedIndex = NEVER;
    private boolean lacksHash;
    private boolean hasHash;
    /** The check that this member asks for, or 0. */
    private long askedIndex;
    /** The highest check that a peer has asked for since {@link #takeRequest}, or 0. */
    private long requestedIndex;
    private boolean leading;
    /** The newest check at which this leader has found that the states differ, or 0. */
    private long mismatchIndex;
    /** Says why this member serves nobody: its own finding as leader, or else its last leader's word. */
    private Optional<String> mismatch = Optional.empty();
    /** Whether {@code mismatch} is a difference of components, which only a round of this leader can end. */
    private boolean awaitsRound;
    private boolean isOutvoted;
    private volatile String warningToLog;
    /** The founders compare their first states by themselves. This class only reports their finding. */
    private volatile Optional<String> firstDifference = Optional.empty();

    /**
     * @param voterRows  as {@link io.balsa.raft.core.RaftCore#voterRows}
     * @param isMajority as {@link io.balsa.raft.core.RaftCore#isMajority}
     */
    public StateChecks(int nodeId, Rows rows, int every, LongSupplier voterRows, LongPredicate isMajority,
                       NodeEvents events) {
        this.events = events;
        this.voterRows = voterRows;
        this.every = every;
        this.isMajority = isMajority;
        this.nodeId = nodeId;
        this.rows = rows;
        rows.register(this);
    }

    @Override
    public void clear(int row) {
        reportedIndex[row] = 0;
        reportedHash[row] = 0;
        for (int slot = 0; slot < SLOTS; slot++) {
            hashes[slot * MEMBERS + row] = NO_HASH;
        }
    }

    /** Returns the first index after {@code index} at which the state is hashed, or {@link #NEVER}. */
    public long nextAfter(long index) {
        return every == 0 ? NEVER : (index / every + 1) * every;
    }

    /** Returns the index of this member's newest {@link #stateHash}, or 0 if it has none. */
    public long checkIndex() {
        return checkIndex;
    }

    public long stateHash() {
        return stateHash;
    }

    /** Returns the index of the newest {@link #agreedHash} that this member knows, or 0 if it knows none. */
    public long agreedIndex() {
        return agreedIndex;
    }

    public long agreedHash() {
        return agreedHash;
    }

    /**
     * Sets whether this member leads. Only a leader finds a disagreement, since only it gets further reports. A new
     * leader that has refused goes on refusing until a check clears the group.
     */
    public void setLeading(boolean leader) {
        if (leader == leading) {
            return;
        }
        leading = leader;
        awaitsRound = false;
        mismatchIndex = 0;
        if (leader) {
            Arrays.fill(reportedIndex, 0); // so that it judges the voters' next reports, although it has seen them
            if (every == 0) {
                endMismatch();
            } else if (mismatch.isPresent()) { // the voter that differed may have restarted, and lost its hash
                mismatchIndex = Math.max(checkIndex, nextAfter(agreedIndex));
            }
        }
    }

    /** Records that this member has caught up since its start, with a state that last changed at {@code index}. */
    public void onCaughtUp(long index) {
        replayedIndex = index;
    }

    /** Returns whether this member's hash was the agreed one at a check that covers all that it caught up with. */
    public boolean isVerifiedSinceStart() {
        return verifiedIndex > 0 && verifiedIndex >= replayedIndex;
    }

    /** Returns whether the state machine gave no hash when it was last asked. */
    public boolean lacksHash() {
        return lacksHash;
    }

    /** Returns whether the state machine has given a hash since the start. */
    public boolean hasHash() {
        return hasHash;
    }

    /** Records whether the state machine has a hash. */
    public void probed(long hash) {
        lacksHash = hash == NO_HASH;
        hasHash |= !lacksHash;
    }

    /** Asks whoever leads to reach the check at {@code index}. With 0, it stops asking. */
    public void ask(long index) {
        askedIndex = index;
    }

    public long askedIndex() {
        return askedIndex;
    }

    /** Records that a peer asks for the check at {@code index}. */
    public void requested(long index) {
        requestedIndex = Math.max(requestedIndex, index);
    }

    /** Returns the highest check that a member, this one included, has asked for since the last call, or 0. */
    public long takeRequest() {
        final long index = Math.max(requestedIndex, askedIndex);
        requestedIndex = 0;
        return index;
    }

    /** Returns whether this member must refuse commands and reads. */
    public boolean statesDiffer() {
        return mismatch.isPresent();
    }

    /** Refuses calls until a check clears the group, since a round has found differing hashes after {@code index}. */
    public void refuseUntilCheck(long index, String finding) {
        if (index > agreedIndex && mismatchIndex == 0) {
            refuse(index, finding);
            mismatchIndex = nextAfter(index - 1);
            awaitsRound = false;
        }
    }

    /** Refuses calls until {@link #endMismatch}, since a round has found differing components. */
    public void refuseUntilRound(long index, String finding) {
        refuse(index, finding);
        mismatchIndex = 0;
        awaitsRound = true;
    }

    private void refuse(long index, String finding) {
        if (mismatch.isEmpty()) {
            events.diverged(verifiedIndex, index, NO_HASH, NO_HASH);
            warningToLog = finding + WAY_OUT;
        }
        mismatch = Optional.of(finding + WAY_OUT);
    }

    public boolean awaitsRound() {
        return awaitsRound;
    }

    /** Records whether the leader of the current term says that the states differ. */
    public void onLeaderSays(boolean differ) {
        if (differ != mismatch.isPresent() && !leading) {
            mismatch = differ ? TOLD : Optional.empty();
            warningToLog = mismatch.orElse(null);
        }
    }

    /** Ends a disagreement whose evidence is gone, as with a removed voter. Called once in a heartbeat interval. */
    public void review() {
        if (mismatchIndex > 0) {
            final int slot = slotOf(mismatchIndex);
            if (slotIndex[slot] == mismatchIndex && !hasDifferingVoters(slot) && isMajority.test(votersIn(slot))) {
                endMismatch();
            }
        }
    }

    /**
     * Ends a disagreement unless two running voters report different hashes. A leader without a hash calls it, since no
     * check could clear a group whose machines are dropping their hash.
     */
    public void reviewWithoutHash(IntPredicate isSilent) {
        for (long rest = voterRows.getAsLong(); rest != 0; rest &= rest - 1) {
            final int row = Long.numberOfTrailingZeros(rest);
            if (isSilent.test(row) || reportedHash[row] == NO_HASH) {
                clear(row);
            }
        }
        final int slot = slotOf(mismatchIndex);
        hashes[slot * MEMBERS + SELF] = NO_HASH;
        if (!hasDifferingVoters(slot)) {
            endMismatch();
        }
    }

    /**
     * Records the hash of this member's state after {@code index}.
     *
     * @throws RaftException when it differs from the agreed hash; this node must stop
     */
    public void computed(long index, long hash) {
        probed(hash);
        if (hash != NO_HASH) {
            checkIndex = index;
            stateHash = hash;
            record(SELF, index, hash);
        }
    }

    /** Records the hash that a voter reports. It throws as {@link #computed} does. */
    public void reported(int row, long index, long hash) {
        if (index != reportedIndex[row] || hash != reportedHash[row]) { // each answer repeats the newest hash
            reportedIndex[row] = index;
            reportedHash[row] = hash;
            record(row, index, hash);
        }
    }

    /** Records the agreed hash that a leader announces, and throws if this member's hash differs. */
    public void agreed(long index, long hash) {
        if (index > agreedIndex) {
            final int slot = slotOf(index, hash);
            if (slot >= 0) {
                agree(slot, index, hash);
            }
        }
    }

    private void record(int member, long index, long hash) {
        final int slot = slotOf(index, hash);
        if (slot < 0) {
            return;
        }
        hashes[slot * MEMBERS + member] = hash;
        if (agreedHashAt[slot] != NO_HASH) {
            requireAgreed(slot, index);
        } else if (isMajority.test(votersFor(slot, hash))) {
            agree(slot, index, hash);
        } else if (leading && index > agreedIndex && index >= mismatchIndex) {
            if (hasDifferingVoters(slot)) {
                disagree(slot, index);
            } else if (mismatchIndex > 0 && isMajority.test(votersIn(slot))
                && (votersIn(slotOf(mismatchIndex)) & ~votersIn(slot)) == 0) {
                endMismatch(); // all who differed have reported again, and no two of them contradict each other now
            }
        }
    }

    private boolean hasDifferingVoters(int slot) {
        for (long rest = votersIn(slot); rest != 0; rest &= rest - 1) {
            final long hash = hashes[slot * MEMBERS + Long.numberOfTrailingZeros(rest)];
            if (votersFor(slot, hash) != votersOfVersion(slot, hash)) {
                return true;
            }
        }
        return false;
    }

    private long votersIn(int slot) {
        return members() & ~votersFor(slot, NO_HASH);
    }

    /** Lets the group serve again. */
    public void endMismatch() {
        awaitsRound = false;
        mismatchIndex = 0;
        mismatch = Optional.empty();
        warningToLog = null;
    }

    private int slotOf(long index) {
        return (int) (index / every) & SLOTS - 1;
    }

    /** Returns the slot of {@code index}, and evicts an older check from it; -1 for an invalid or outdated report. */
    private int slotOf(long index, long hash) {
        if (every == 0 || index <= 0 || index % every != 0 || hash == NO_HASH) {
            return -1;
        }
        final int slot = slotOf(index);
        if (index > slotIndex[slot]) {
            slotIndex[slot] = index;
            agreedHashAt[slot] = NO_HASH;
            Arrays.fill(hashes, slot * MEMBERS, (slot + 1) * MEMBERS, NO_HASH);
        }
        return index == slotIndex[slot] ? slot : -1;
    }

    /** Returns the mask of the voters with this hash: bit 63 is this member, and the other bits are rows. */
    private long votersFor(int slot, long hash) {
        long found = 0;
        for (int member = 0; member < MEMBERS; member++) {
            found |= hashes[slot * MEMBERS + member] == hash ? 1L << member : 0;
        }
        return found & members();
    }

    /** Returns the mask of the voters whose hashes have the same version as {@code hash}. */
    private long votersOfVersion(int slot, long hash) {
        long found = 0;
        for (int member = 0; member < MEMBERS; member++) {
            found |= HashVersions.areComparable(hashes[slot * MEMBERS + member], hash) ? 1L << member : 0;
        }
        return found & members();
    }

    private long members() {
        return 1L << SELF | voterRows.getAsLong();
    }

    private void agree(int slot, long index, long hash) {
        agreedHashAt[slot] = hash;
        if (index > agreedIndex) {
            agreedIndex = index;
            agreedHash = hash;
        }
        if (mismatchIndex > 0 && agreedIndex >= mismatchIndex) {
            endMismatch();
        }
        requireAgreed(slot, index);
    }

    private void requireAgreed(int slot, long index) {
        final long own = hashes[slot * MEMBERS + SELF];
        if (own == agreedHashAt[slot]) {
            verifiedIndex = Math.max(verifiedIndex, index);
        } else if (HashVersions.areComparable(own, agreedHashAt[slot])) {
            throw outvote(verifiedIndex, index, own, agreedHashAt[slot], "state hash " + Long.toHexString(own)
                + ", the majority has " + Long.toHexString(agreedHashAt[slot]));
        }
    }

    /**
     * Reports that a majority contradicts this member after {@code index}, and returns the exception that stops it.
     *
     * @param equalIndex an entry after which it had the majority's state, or 0
     */
    public RaftException outvote(long equalIndex, long index, long own, long agreed, String evidence) {
        isOutvoted = true;
        events.diverged(equalIndex, index, own, agreed);
        return new RaftException("the state of this node differs from that of the majority since some entry in ("
            + equalIndex + ", " + index + "] (" + evidence + "): this node stops, since it would serve what the others "
            + "never had. If the majority ran a faulty release, this node may be the only right one: keep its "
            + "directory and any database, and follow docs/faulty-release.md#a-wrong-majority. If this node runs "
            + "a new release that changed what apply does, start the former one, and let the new one "
            + "declare a version; if it changed stateHash, raise stateHashVersion; otherwise look for "
            + "nondeterminism. Once the program is right, a node that still differs needs its directory moved "
            + "aside, and BalsaNode.rebuild(true)");
    }

    /** Returns whether a majority has contradicted this member. */
    public boolean isOutvoted() {
        return isOutvoted;
    }

    /** Handles differing hashes without a majority. The voters that have yet to report may still form one. */
    private void disagree(int slot, long index) {
        final String found = "the voters' states differ since some entry in " + range(index) + " (" + describe(slot)
            + ")" + WAY_OUT;
        if (mismatchIndex == 0) {
            events.diverged(verifiedIndex, index, hashes[slot * MEMBERS + SELF], NO_HASH);
            warningToLog = found;
        }
        mismatchIndex = index;
        mismatch = Optional.of(found);
    }

    /** Returns the warning about a disagreement that has not stopped the node, or null. Any thread may call it. */
    public String warningToLog() {
        return firstDifference.orElse(warningToLog);
    }

    /** Records whether and how the founders' first states differ, for the status and the log. */
    public void onFirstStates(Optional<String> difference) {
        firstDifference = difference;
    }

    private String range(long index) {
        return "(" + verifiedIndex + ", " + index + "]";
    }

    private String describe(int slot) {
        final StringBuilder text = new StringBuilder();
        describe(text, nodeId, hashes[slot * MEMBERS + SELF]);
        for (int row = 0; row < rows.count(); row++) {
            if (!rows.isFree(row)) {
                describe(text.append(", "), rows.id(row), hashes[slot * MEMBERS + row]);
            }
        }
        return text.toString();
    }

    private static void describe(StringBuilder text, int member, long hash) {
        text.append("node ").append(member).append(": ")
            .append(hash == NO_HASH ? "not known" : Long.toHexString(hash));
    }

    public RaftStatus.StateCheck status() {
        return new RaftStatus.StateCheck(checkIndex, stateHash, agreedIndex, agreedHash,
            firstDifference.isPresent() ? firstDifference : mismatch);
    }
}
