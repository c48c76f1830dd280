package io.balsa.raft.internal.status;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Rows;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;

/**
 * Whether the members' states still are one. Every so many entries each member digests its state; the voters tell the
 * leader, and what a majority of them found at one index is the agreed digest, which the leader tells everybody. A
 * member that found another one stops: it would serve what the others never had. Digests of a committed index do not
 * depend on terms and leaders, so what was heard stays good when they change. A digest of another
 * {@linkplain HashVersions version} counts as unknown.
 *
 * <p>Raft itself knows nothing of this: it promises equal logs, and equal states only to a deterministic machine.
 */
public final class StateChecks implements Rows.Table {
    /** No index is checked: {@link RaftConfig#stateHashEvery()} is 0. */
    public static final long NEVER = Long.MAX_VALUE;
    /** How many checked indexes are remembered: how far members may be apart and still be compared. */
    private static final int KEPT = 64;
    private static final int MEMBERS = Rows.MAX + 1;
    private static final int SELF = Rows.MAX;
    private static final long NO_HASH = StateMachine.NO_HASH;

    private final int every;
    private final int nodeId;
    private final Rows rows;
    private final LongSupplier voterRows;
    private final LongPredicate isMajority;
    private final NodeEvents events;

    // Per remembered index, at its number modulo KEPT.
    private final long[] slotIndex = new long[KEPT];
    private final long[] agreedHashAt = new long[KEPT];
    /** For each of them what the peers found, by their rows, and this member behind them. */
    private final long[] hashes = new long[KEPT * MEMBERS];

    private final long[] reportedIndex = new long[Rows.MAX];
    private final long[] reportedHash = new long[Rows.MAX];
    private long checkIndex;
    private long stateHash;
    private long agreedIndex;
    private long agreedHash;
    /** The last index at which this member's digest was the agreed one. */
    private long verifiedIndex;
    private boolean leading;
    private long mismatchIndex;
    private Optional<String> mismatch = Optional.empty();
    private volatile String warningToLog;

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
        for (int slot = 0; slot < KEPT; slot++) {
            hashes[slot * MEMBERS + row] = NO_HASH;
        }
    }

    /** The first index after this one whose state is digested, or {@link #NEVER}. */
    public long nextAfter(long index) {
        return every == 0 ? NEVER : (index / every + 1) * every;
    }

    /** The newest index this member has digested, 0 if none, and what it found. */
    public long checkIndex() {
        return checkIndex;
    }

    public long stateHash() {
        return stateHash;
    }

    /** The newest index whose digest is agreed as far as known here, 0 if none, and the digest. */
    public long agreedIndex() {
        return agreedIndex;
    }

    public long agreedHash() {
        return agreedHash;
    }

    /** Only a leader judges what the voters report: nobody reports to the others any more. */
    public void setLeading(boolean leader) {
        leading = leader;
    }

    /**
     * This member has digested its state after {@code index}.
     *
     * @throws RaftException when it is not the agreed state: this node must stop
     */
    public void computed(long index, long hash) {
        if (hash != NO_HASH) {
            checkIndex = index;
            stateHash = hash;
            record(SELF, index, hash);
        }
    }

    /** The voter in this row of {@code Links} says what it found; as {@link #computed} otherwise. */
    public void reported(int row, long index, long hash) {
        if (index != reportedIndex[row] || hash != reportedHash[row]) { // its newest is repeated in every answer
            reportedIndex[row] = index;
            reportedHash[row] = hash;
            record(row, index, hash);
        }
    }

    /** A leader says what is agreed; as {@link #computed} otherwise. */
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
        } else if (leading && votersFor(slot, hash) != votersOfVersion(slot, hash)) {
            disagree(slot, index, votersOfVersion(slot, hash) == members());
        }
    }

    /** Where this index is remembered, or -1 for one that is none, or too old. */
    private int slotOf(long index, long hash) {
        if (every == 0 || index <= 0 || index % every != 0 || hash == NO_HASH) {
            return -1;
        }
        final int slot = (int) (index / every) & KEPT - 1;
        if (index > slotIndex[slot]) {
            slotIndex[slot] = index;
            agreedHashAt[slot] = NO_HASH;
            Arrays.fill(hashes, slot * MEMBERS, (slot + 1) * MEMBERS, NO_HASH);
        }
        return index == slotIndex[slot] ? slot : -1;
    }

    /** The members with this digest: bit 63 is this one, the others are the peers by their rows. */
    private long votersFor(int slot, long hash) {
        long found = 0;
        for (int member = 0; member < MEMBERS; member++) {
            found |= hashes[slot * MEMBERS + member] == hash ? 1L << member : 0;
        }
        return found & members();
    }

    /** Returns the members whose digests have the version of this one, as {@link #votersFor} does. */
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
        if (agreedIndex >= mismatchIndex) {
            mismatch = Optional.empty();
        }
        requireAgreed(slot, index);
    }

    private void requireAgreed(int slot, long index) {
        final long own = hashes[slot * MEMBERS + SELF];
        if (own == agreedHashAt[slot]) {
            verifiedIndex = Math.max(verifiedIndex, index);
        } else if (HashVersions.areComparable(own, agreedHashAt[slot])) {
            events.diverged(verifiedIndex, index, own, agreedHashAt[slot]);
            throw new RaftException("the state of this node differs from that of the majority since some entry in "
                + range(index) + " (state hash " + Long.toHexString(own) + ", the majority has "
                + Long.toHexString(agreedHashAt[slot]) + "): this node stops, since it would serve what the others "
                + "never had; look for nondeterminism in its state machine, fix it and restart the node, which replays "
                + "the log; if stateHash itself was changed, raise stateHashVersion");
        }
    }

    /** Two voters differ and there is no majority yet. It may still come: from those that have not reported. */
    private void disagree(int slot, long index, boolean allHaveReported) {
        final String found = "the voters' states differ since some entry in " + range(index) + " (" + describe(slot)
            + ")";
        if (mismatch.isEmpty()) {
            events.diverged(verifiedIndex, index, hashes[slot * MEMBERS + SELF], NO_HASH);
        }
        if (allHaveReported) {
            throw new RaftException(found + " and no majority agrees: this leader stops, since it cannot tell who is "
                + "right; compare the versions of the state machine on all nodes, fix it and start them again");
        }
        if (mismatch.isEmpty()) {
            warningToLog = found + "; when the others have reported, those that differ from a majority will stop";
        }
        mismatchIndex = index;
        mismatch = Optional.of(found);
    }

    /** What an operator should hear of while the node goes on, or null. Any thread. */
    public String warningToLog() {
        return warningToLog;
    }

    private String range(long index) {
        return "(" + verifiedIndex + ", " + index + "]";
    }

    private String describe(int slot) {
        final StringBuilder words = new StringBuilder();
        describe(words, nodeId, hashes[slot * MEMBERS + SELF]);
        for (int row = 0; row < rows.count(); row++) {
            if (!rows.isFree(row)) {
                describe(words.append(", "), rows.id(row), hashes[slot * MEMBERS + row]);
            }
        }
        return words.toString();
    }

    private static void describe(StringBuilder words, int member, long hash) {
        words.append("node ").append(member).append(": ")
            .append(hash == NO_HASH ? "not known" : Long.toHexString(hash));
    }

    public RaftStatus.StateCheck status() {
        return new RaftStatus.StateCheck(checkIndex, stateHash, agreedIndex, agreedHash, mismatch);
    }
}
