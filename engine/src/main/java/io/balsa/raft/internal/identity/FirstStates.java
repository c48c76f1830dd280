package io.balsa.raft.internal.identity;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.FirstStateStage;
import io.balsa.raft.wire.HelloDecoder;
import io.balsa.raft.wire.HelloEncoder;
import org.jspecify.annotations.Nullable;

/**
 * Compares the founders' first states, as their handshakes describe them. Any difference counts, and no majority
 * decides it, since the odd founder may be the only one with the data. A claim outlasts its founder's silence.
 */
public final class FirstStates implements Rows.Table {
    private static final String CURE = "so the group takes no command and no read. Check which node has the right data,"
        + " and restart the others with a copy of those. If equal data give different hashes or views, correct that, or"
        + " found the group with stateHashEvery(0)";

    private final Links links;
    private final Configurations configurations;
    private final @Nullable FirstStateClaim[] claims = new FirstStateClaim[Rows.MAX];
    private final boolean[] votes = new boolean[Rows.MAX];
    private FirstStateClaim own = FirstStateClaim.NONE;
    private int selfId;
    private Optional<String> difference = Optional.empty();

    FirstStates(Links links, Configurations configurations) {
        this.links = links;
        this.configurations = configurations;
        links.rows().register(this);
    }

    @Override
    public void clear(int row) {
        claims[row] = null;
        votes[row] = false;
    }

    /** Records the claim of an accepted handshake. */
    void onHello(int row, HelloDecoder hello, int oldestVersion) {
        claims[row] = FirstStateClaim.of(hello, oldestVersion);
        votes[row] = hello.votes() == BooleanType.YES;
        compare();
    }

    void writeTo(HelloEncoder hello) {
        own.writeTo(hello);
    }

    /** Sets the claim of this member, whose id is {@code nodeId}. */
    public void setOwn(int nodeId, FirstStateClaim claim) {
        selfId = nodeId;
        own = claim;
        compare();
    }

    public FirstStateClaim own() {
        return own;
    }

    /** Returns this peer's last claim; null before its handshake, and for the row -1. */
    public @Nullable FirstStateClaim of(int row) {
        return row < 0 ? null : claims[row];
    }

    /** Returns whether this peer's last handshake said that it has a vote. */
    public boolean votes(int row) {
        return votes[row];
    }

    /** Returns whether this row is that of a member, and of its listed directory if it was heard. */
    public boolean isMember(int row) {
        final Members newest = (Members) configurations.newest();
        return !links.isFree(row) && newest.isMember(links.id(row))
            && (claims[row] == null || newest.isStoreOf(links.id(row), links.storeId(row)));
    }

    /** Returns whether this peer must be sent a snapshot although it may have the entries. */
    public boolean isLost(int row) {
        final FirstStateClaim claim = of(row);
        return own.isStored() && claim != null && claim.stage() == FirstStateStage.LOST;
    }

    /**
     * Returns whether this peer may be sent entry 1, since the group has no first state or the peer has its own. A
     * voter with an empty log is a founder, and the first state cannot be stored without its acknowledgements.
     */
    public boolean takesWholeLog(int row) {
        final FirstStateClaim claim = of(row);
        return own.stage() == FirstStateStage.NONE
            || (claim != null && (votes[row] || claim.stage() != FirstStateStage.NONE));
    }

    /**
     * Returns whether the first state is at risk if this member leaves: half or more of the other voters are known to
     * lack it, and the member may have the best copy.
     */
    public boolean needsMember(int leaving) {
        final int[] voters = configurations.newest().voters();
        final List<FirstStateClaim> staying =
            Arrays.stream(voters).filter(id -> id != leaving).mapToObj(this::ofNode).toList();
        final boolean isSpare = ofNode(leaving).isPending() && staying.stream().anyMatch(FirstStateClaim::isStored);
        return staying.size() < voters.length && !isSpare
            && 2 * staying.stream().filter(FirstStateClaim::isPending).count() >= staying.size();
    }

    private FirstStateClaim ofNode(int id) {
        return Objects.requireNonNullElse(of(links.rowOf(id)), id == selfId ? own : FirstStateClaim.NONE);
    }

    /** Returns whether every founder has been measured and none differs, or this member has nothing to compare. */
    public boolean areCompared() {
        return difference.isEmpty()
            && (!own.isPending() || (own.stage() != FirstStateStage.UNMEASURED && findUnmeasured() < 0));
    }

    /** Returns the row of a member that has yet to describe its first state in this run, or -1. */
    public int findUnmeasured() {
        for (int row = 0; row < links.rows().count(); row++) {
            final FirstStateClaim claim = claims[row];
            if (isMember(row) && (claim == null || claim.stage() == FirstStateStage.UNMEASURED)) {
                return row;
            }
        }
        return -1;
    }

    /** Names the founders with their first states and the remedy, if two of them differ. */
    public Optional<String> difference() {
        return difference;
    }

    private void compare() {
        difference = Optional.empty();
        if (!isComparable(own)) {
            return;
        }
        final SortedMap<Integer, FirstStateClaim> founders = new TreeMap<>();
        founders.put(selfId, own);
        for (int row = 0; row < links.rows().count(); row++) {
            final FirstStateClaim claim = claims[row];
            if (claim != null && isMember(row) && isComparable(claim)) {
                founders.put(links.id(row), claim);
            }
        }
        if (founders.values().stream().filter(FirstStateClaim::isPending)
            .anyMatch(one -> founders.values().stream().anyMatch(one::contradicts))) {
            difference = Optional.of("the founders' first states differ (" + founders.entrySet().stream()
                .map(founder -> "node " + founder.getKey() + " has " + founder.getValue().describe())
                .collect(Collectors.joining(", ")) + "), " + CURE);
        }
    }

    /** From the first command on, the checks of the state hash take over. */
    private static boolean isComparable(FirstStateClaim claim) {
        return claim.stage() == FirstStateStage.GIVEN || claim.stage() == FirstStateStage.STORED;
    }
}
