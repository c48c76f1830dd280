package io.balsa.raft.internal.status;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.balsa.raft.core.Rows;
import io.balsa.raft.shared.WrongDurability;
import io.balsa.raft.spi.Durability;

/**
 * Explains why this member cannot help to form a quorum, if an operator must act: too many members ended without a
 * clean stop under {@link Durability#MEMORY_QUORUM}, members differ in their durability or in their founding members,
 * the group was founded twice, a new group waits for a founder, listed voters cannot regain their right to vote,
 * a member does not know the group's version, or it runs too old a release.
 */
public final class QuorumTrouble implements Rows.Table {
    private static final int NO_STRANGER = -1;

    private static final Optional<String> REMOVED = Optional.of("this node was removed from its group, or another "
        + "directory has its id now: it serves no calls, and keeps its data. Stop it. To use this host again, let it "
        + "join on an empty directory");
    private static final Optional<String> SECOND_FOUNDING = Optional.of("this directory founded a group that existed "
        + "already, whose members have removed this node or know another directory for it: it serves no calls, and "
        + "keeps its data, which the group lacks. Stop it and move the directory away, with any state on disk. If the "
        + "node is still a member, start it with BalsaNode.rebuild(true) in place of BalsaNode.bootstrap(true); else "
        + "let it join. Keep the directory: if this node only reuses the address of a member of another group, it "
        + "holds this group's data");

    private final Rows rows;
    private final Durability durability;
    private final boolean[] differs = new boolean[Rows.MAX];
    /** Whether the log of each peer that {@code differs} is empty, and whether the log here was at that time. */
    private final boolean[] isEmpty = new boolean[Rows.MAX];
    private boolean isEmptyHere;
    private final long settleNs;
    /** The last non-member that sent a message with this group's cluster id, or {@link #NO_STRANGER}. */
    private int stranger = NO_STRANGER;
    private long strangerNs;
    /** Whether {@code stranger} has a member's id, and has founded the group in another directory. */
    private boolean isRivalFounder;
    /** The explanation for a {@code stranger} of another founding or an old release, and null for any other. */
    private String disagreement;
    private volatile Optional<String> foundingTrouble = Optional.empty();
    /** The last finding of {@link #onMissingVotes}, and since when it has been the same. */
    private Optional<String> missingVotes = Optional.empty();
    private long missingVotesSinceNs;
    /** Whether {@code missingVotes} may advise an unsafe recovery, which must rest on fresh handshakes. */
    private boolean mayNeedRecovery;
    private Optional<String> versionTrouble = Optional.empty();
    private Optional<String> firstStateTrouble = Optional.empty();
    private boolean suspected;
    private long suspectedSinceNs;
    private Optional<String> explanation = Optional.empty();
    private volatile String warningToLog;

    /**
     * @param settleNs how long a trouble must last before it is reported, since the peers' last handshakes may be
     *     outdated
     */
    public QuorumTrouble(Rows rows, Durability durability, long settleNs) {
        this.rows = rows;
        this.durability = durability;
        this.settleNs = settleNs;
        rows.register(this);
    }

    @Override
    public void clear(int row) {
        isEmpty[row] = false;
        differs[row] = false;
    }

    /** Records a member's handshake. */
    public void onMember(int row) {
        differs[row] = false;
    }

    /** Notes a member of another durability, whose other messages are dropped. */
    public void onOtherDurability(int row, boolean isItsLogEmpty, boolean isOwnLogEmpty) {
        differs[row] = true;
        isEmpty[row] = isItsLogEmpty;
        isEmptyHere = isOwnLogEmpty;
    }

    /** Notes a non-member that has sent a message with this group's cluster id. */
    public void onStranger(int nodeId, long nowNs) {
        stranger = nodeId;
        strangerNs = nowNs;
        isRivalFounder = false;
        disagreement = null;
    }

    /** Notes a host that states other founders. */
    public void onOtherFounders(int host, Set<Integer> its, Set<Integer> own, long nowNs) {
        onOtherGroup(host, "this group was founded on the hosts " + new TreeSet<>(own) + ", but host " + host
            + " has it as founded on " + new TreeSet<>(its) + ": the two exchange no votes or entries. If one of"
            + " them serves, close the other's members, move their directories away, and let those hosts join."
            + " Otherwise delete the group, and found its next generation with the same members on each host", nowNs);
    }

    /** Notes a node whose messages have a schema that is too old. */
    public void onOldRelease(int nodeId, long nowNs) {
        onOtherGroup(nodeId, "node " + nodeId + " runs a release of Balsa before 2.0.0: its messages are dropped. Stop"
            + " it, and start it on this release", nowNs);
    }

    /** Notes a node of another founding. Of several such nodes the first is named, for as long as it sends. */
    public void onOtherGroup(int nodeId, String description, long nowNs) {
        if (stranger == NO_STRANGER || stranger == nodeId || disagreement == null) {
            onStranger(nodeId, nowNs);
            disagreement = description;
        }
    }

    /** Records why this founder waits, or empty once the wait is over. */
    public void onFounding(Optional<String> found) {
        foundingTrouble = found;
    }

    /** Names the founders for which a new group waits, and the remedy. Any thread may call it. */
    public Optional<String> foundingTrouble() {
        return foundingTrouble;
    }

    /** Records the explanation of why some listed voters cannot vote. Any other trouble takes precedence. */
    public void onMissingVotes(Optional<String> found, long nowNs) {
        if (!found.equals(missingVotes)) {
            missingVotes = found;
            missingVotesSinceNs = nowNs;
        }
    }

    /** Records why the members' versions keep one of them, or a new group, from serving. */
    public void onVersions(Optional<String> found) {
        versionTrouble = found;
    }

    /** Records why a new group's first state keeps it, or this member, from serving. */
    public void onFirstState(Optional<String> found) {
        firstStateTrouble = found;
    }

    /** Notes a founder for whose id this log lists another storage id. */
    public void onRivalFounder(int nodeId, long nowNs) {
        onStranger(nodeId, nowNs);
        isRivalFounder = true;
    }

    /** Reports that this node is out of its group. The loop then calls this instead of {@link #poll}. */
    public void onOut(boolean isSecondFounding) {
        suspected = false;
        mayNeedRecovery = false;
        explanation = isSecondFounding ? SECOND_FOUNDING : REMOVED;
        warningToLog = explanation.orElseThrow();
    }

    /** Checks for trouble; {@code waits} says that this node neither votes nor knows a leader. */
    public void poll(boolean waits, long nowNs) {
        if (stranger != NO_STRANGER && nowNs - strangerNs > 2 * settleNs) {
            stranger = NO_STRANGER; // it was stopped, or restarted with the right settings
        }
        mayNeedRecovery = waits && durability != Durability.FORCED && missingVotes.isPresent();
        if (foundingTrouble.isEmpty() && stranger == NO_STRANGER && !someDiffer() && versionTrouble.isEmpty()
            && firstStateTrouble.isEmpty()) {
            suspected = false; // the usual case allocates nothing
            report(Optional.empty(), nowNs);
            return;
        }
        final Optional<String> found = describe();
        if (found.isPresent() && !suspected) {
            suspectedSinceNs = nowNs;
        }
        suspected = found.isPresent();
        report(found.filter(any -> nowNs - suspectedSinceNs >= settleNs), nowNs);
    }

    private void report(Optional<String> settled, long nowNs) {
        explanation = settled.isEmpty() && nowNs - missingVotesSinceNs >= settleNs ? missingVotes : settled;
        warningToLog = explanation.orElse(null);
    }

    /** Returns whether to repeat the handshakes, in order to confirm a trouble. */
    public boolean isSuspected() {
        return suspected || mayNeedRecovery;
    }

    private boolean someDiffer() {
        for (final boolean itDiffers : differs) {
            if (itDiffers) {
                return true;
            }
        }
        return false;
    }

    private Optional<String> describe() {
        if (stranger != NO_STRANGER && disagreement != null) {
            return Optional.of(disagreement);
        }
        if (stranger != NO_STRANGER && isRivalFounder) {
            return Optional.of("node " + stranger + " has founded this group in another directory than this node's log "
                + "names for it: this node does not follow it, and keeps its data. Stop the nodes that were wiped and "
                + "bootstrapped again, move their directories away, and rebuild them; if they are a majority, stop "
                + "all and rescue this directory's data");
        }
        if (stranger != NO_STRANGER) {
            return Optional.of("node " + stranger + " takes this node for a member of its group, but is not among the "
                + "members that this node was started with: its messages are dropped. Nodes that count different "
                + "members lose acknowledged commands; stop both, and start all with the same member ids");
        }
        if (someDiffer()) {
            return Optional.of("the durability is different at node " + idsOf(row -> differs[row]) + " than here, where"
                + " it is " + durability + ": its messages are dropped. " + cureOfDurability());
        }
        return foundingTrouble.or(() -> versionTrouble).or(() -> firstStateTrouble);
    }

    /** A directory keeps its durability, so one side needs a new one. That must be a side that holds no entries. */
    private String cureOfDurability() {
        if (!isEmptyHere) {
            final String empty = idsOf(row -> differs[row] && isEmpty[row]);
            return empty.isEmpty() ? "Both sides hold data, so they are two groups: keep the directories, and stop the"
                + " nodes that were started on those of the wrong group" : startAnew("node " + empty, durability);
        }
        if (idsOf(row -> differs[row] && !isEmpty[row]).isEmpty()) {
            return "Both sides are empty: start any member that holds data. Only if the whole group is new, start each"
                + " member on a new directory with BalsaNode.bootstrap(true) and the same durability";
        }
        return startAnew("this node", durability == Durability.FORCED ? Durability.MEMORY_QUORUM : Durability.FORCED);
    }

    private static String startAnew(String node, Durability wanted) {
        return "The log of " + node + " is empty: stop it, move its directory away, and "
            + WrongDurability.start(wanted);
    }

    private String idsOf(IntPredicate which) {
        final List<String> ids = IntStream.range(0, rows.count()).filter(which)
            .mapToObj(row -> Integer.toString(rows.id(row))).collect(Collectors.toList());
        return String.join(", ", ids);
    }

    /** Returns the explanation for an operator, or empty if there is no trouble. */
    public Optional<String> explanation() {
        return explanation;
    }

    /** Returns the explanation, or null if there is none. Any thread may call it. */
    public String warningToLog() {
        return warningToLog;
    }
}
