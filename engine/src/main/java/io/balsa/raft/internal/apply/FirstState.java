package io.balsa.raft.internal.apply;

import java.util.Optional;
import java.util.function.LongPredicate;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.identity.FirstStateClaim;
import io.balsa.raft.internal.identity.FirstStates;
import io.balsa.raft.internal.identity.FoundingNote;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.snapshot.Snapshots;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.Storage.Founding;
import io.balsa.raft.wire.FirstStateStage;
import org.jspecify.annotations.Nullable;

/**
 * Stores a founder's <i>first state</i>: what its state machine holds before the first command. The paper's members
 * begin empty, but a program may load data before the start, and no log could give those back.
 *
 * <ol>
 * <li>The founder measures its {@link GivenState} and notes the result. The {@linkplain FirstStates founders compare}
 * their results, and the first membership waits for that.
 * <li>It writes a snapshot after that membership, and until then applies no command and answers no linearizable read.
 * The group's {@link FirstCommand} waits for these snapshots, and each member with an empty log is sent one.
 * <li>A founder that was restarted between those steps may lack the data. Unless its measure proves otherwise, it has
 * <i>lost</i> its first state, and takes the leader's snapshot whatever its log holds.
 * </ol>
 */
public final class FirstState {
    /** Stands for the index of a first state without a snapshot of its own. Any snapshot holds it or a later one. */
    static final long UNKNOWN_INDEX = 1;

    private static final Optional<String> LOST = Optional.of("this founder lacks the state that its group was founded"
        + " with, and applies nothing: let a member lead that has stored it, or start this one with the data of its"
        + " first start. If the group has taken no command, it may be founded anew on empty directories");

    private final RaftConfig config;
    private final RaftCore core;
    private final Applier<?> applier;
    private final FirstHold hold;
    private final Snapshots snapshots;
    private final FoundingNote note;
    private final FirstStates claims;
    private final Links links;
    private final Outbox outbox;
    private final FirstCommand firstCommand;
    private final LongPredicate mayRise;
    private final Start start;
    private boolean hasNoteFailed;
    /** Whether this member only replays a stopped directory, and so stores no first state. */
    private boolean isAlone;
    /** The row of the founder to which this leader last tried to hand over, or -1. */
    private int askedRow = -1;

    /**
     * Holds what the start has found.
     *
     * @param checksum of the view of a given state on disk, or 0
     * @param oldestVersion the oldest that the state machine knows
     */
    public record Start(Optional<GivenState> given, boolean isOnDisk, long checksum, int oldestVersion) {
    }

    /** {@code mayRise} says whether the group gets its first membership at this time, if this member leads. */
    public FirstState(RaftConfig config, RaftCore core, Applier<?> applier, Snapshots snapshots, FoundingNote note,
                      FirstStates claims, Links links, Outbox outbox, LongPredicate mayRise, Start start) {
        this.config = config;
        this.core = core;
        this.applier = applier;
        this.snapshots = snapshots;
        this.note = note;
        this.claims = claims;
        this.links = links;
        this.outbox = outbox;
        this.mayRise = mayRise;
        this.start = start;
        hold = applier.hold;
        firstCommand = new FirstCommand(core, links, claims, config.electionTimeout().toNanos());
        if (start.given().isPresent()) {
            hold.isOn = true;
            hold.isHidden = start.given().get().isRepeated();
            hold.isMeasureDue = true;
            snapshots.awaitFirst();
            claims.setOwn(config.nodeId(), FirstStateClaim.NONE.at(FirstStateStage.UNMEASURED));
        } else if (note.get().firstIndex() > 0) {
            snapshots.onFirst(index());
            claims.setOwn(config.nodeId(), noted(FirstStateStage.STORED));
            if (applier.appliedIndex() == index() && snapshots.newest().isEmpty()) {
                snapshots.storeFirst(0); // the last run ended between the checkpoint and the snapshot
            }
        }
    }

    /** Returns whether this member has yet to store or to receive the first state. */
    public boolean isPending() {
        return hold.isOn;
    }

    /** Returns whether this member takes a snapshot even if its log covers that. */
    public boolean isLost() {
        return stage() == FirstStateStage.LOST;
    }

    /** Returns the index up to which the log holds no command, as far as the first state shows it; otherwise 0. */
    public long indexBeforeCommands() {
        return config.noOpPerTerm() ? index() : 0;
    }

    private long index() {
        return claims.own().isPending() ? 0 : Math.max(0, note.get().firstIndex());
    }

    /** Returns whether this leader's commands must wait for the {@link FirstCommand}. */
    public boolean holdsCommands(long nowNs) {
        if (firstCommand.isAdmitted()) {
            return false;
        }
        noteCommands();
        return !firstCommand.admit(nowNs);
    }

    /**
     * Takes the steps that are due while {@link #isPending}. The loop calls it in each cycle, before it applies.
     *
     * @param isTick whether this is the cycle of a tick. Steps that only time makes due wait for one
     */
    public void poll(long nowNs, boolean isTick) {
        if (!hold.isMeasureDue && stage() == FirstStateStage.UNMEASURED && (isTick || !hasNoteFailed)) {
            onMeasured();
        }
        if (!hold.isOn || stage() == FirstStateStage.UNMEASURED || isLost() || snapshots.isWriting()) {
            return;
        }
        if (isAlone) {
            return;
        }
        if (snapshots.newest().isPresent()) {
            onStored(snapshots.newest().get().index(), claims.own());
        } else if (isOvertaken()) {
            lose();
        } else if (!start.given().orElseThrow().getsMembership() && start.isOnDisk()) {
            if (claims.areCompared() || hold.isReached) {
                goOnWithoutSnapshot();
            }
        } else if (snapshots.isFirstUnstorable() || (hold.isReached && applier.appliedIndex() == 0)) {
            goOnWithoutSnapshot();
        } else if ((isTick || !snapshots.hasFailed()) && isDue(nowNs, isTick)) {
            snapshots.storeFirst(nowNs);
        }
    }

    private FirstStateStage stage() {
        return claims.own().stage();
    }

    private void onMeasured() {
        final GivenState given = start.given().orElseThrow();
        final FirstStateClaim measured = new FirstStateClaim(FirstStateStage.GIVEN, 0,
            config.stateHashEvery() > 0 ? hold.hash : 0, start.checksum(), start.oldestVersion());
        final FirstStateClaim former = noted(FirstStateStage.GIVEN);
        // Before the first membership a founder may still be given other data.
        final boolean isUnproven = given.wasCompared() && !given.isMarked() && !measured.confirms(former);
        hold.isHidden = isUnproven;
        if (isUnproven && (measured.contradicts(former) || given.wasUsed())) {
            lose();
        } else if (!hold.hasView || (given.wasCompared() && !given.getsMembership() && start.isOnDisk())) {
            claims.setOwn(config.nodeId(), measured);
            goOnWithoutSnapshot();
        } else {
            if (!given.wasCompared() || note.get().firstIndex() == 0) {
                note.setFirstState(Founding.UNSTORED, measured.hash(), measured.checksum());
            }
            hasNoteFailed = !note.keep();
            if (!hasNoteFailed) {
                announce(isUnproven ? measured.at(FirstStateStage.UNPROVEN) : measured);
            }
        }
    }

    private FirstStateClaim noted(FirstStateStage stage) {
        final Founding noted = note.get();
        return new FirstStateClaim(stage, Math.max(0, noted.firstIndex()), noted.firstHash(), noted.firstChecksum(),
            start.oldestVersion());
    }

    /** Returns whether the leader, or at a leader any member, has a better right to the first state than this one. */
    private boolean isOvertaken() {
        if (core.role() != Role.LEADER) {
            return yieldsTo(claims.of(links.rowOf(core.leaderId())));
        }
        for (int row = 0; row < links.rows().count(); row++) {
            if (claims.isMember(row) && yieldsTo(claims.of(row))) {
                return true;
            }
        }
        return false;
    }

    private boolean yieldsTo(@Nullable FirstStateClaim other) {
        if (other == null || claims.own().confirms(other)) {
            return false;
        }
        final GivenState given = start.given().orElseThrow();
        return switch (other.stage()) {
            case BUILT_ON -> true;
            case STORED -> (given.isRepeated() && !given.isMarked()) || core.belonging().awaitsNaming();
            case GIVEN -> stage() == FirstStateStage.UNPROVEN;
            case NONE, UNMEASURED, UNPROVEN, LOST, NULL_VAL -> false;
        };
    }

    private void lose() {
        hold.isReached = true;
        hold.isHidden = true;
        announce(FirstStateClaim.NONE.at(FirstStateStage.LOST));
    }

    /**
     * Returns whether to freeze the state now. The first membership is the usual place. It may not come, since a
     * founder has fallen silent or knows only level 1.
     */
    private boolean isDue(long nowNs, boolean isTick) {
        if (claims.difference().isPresent() || !applier.mayFreeze()) {
            return false;
        }
        final boolean isAtPlace = hold.isReached || applier.call().level > Levels.FIRST;
        if (core.role() == Role.LEADER) {
            return isAtPlace || (isTick && core.lastIndex() == applier.appliedIndex() && claims.areCompared()
                && firstCommand.hasWaited(nowNs) && !mayRise.test(nowNs));
        }
        final FirstStateClaim leader = claims.of(links.rowOf(core.leaderId()));
        return leader != null && !(leader.isPending() && stage() == FirstStateStage.UNPROVEN)
            && (isAtPlace || (leader.isStored() && applier.appliedIndex() >= leader.index()));
    }

    /**
     * Gives up the snapshot, since the view has failed or entry 1 may be a command. A database holds the state without
     * one, and writes one when a follower needs it.
     */
    private void goOnWithoutSnapshot() {
        if (start.isOnDisk()) {
            onStored(UNKNOWN_INDEX, claims.own());
        } else {
            end(FirstStateClaim.NONE);
        }
    }

    /**
     * Lets a rescue replay the log on the given state, for which no peer can vouch. Returns false if that state is not
     * known to be the one that the group was founded with.
     */
    public boolean goOnAlone() {
        isAlone = true;
        if (isLost() || stage() == FirstStateStage.UNPROVEN) {
            return false;
        }
        if (stage() == FirstStateStage.GIVEN) {
            goOnWithoutSnapshot();
        }
        return true;
    }

    /** Takes a snapshot from the leader, and has the state machine catch up with it. */
    public void onInstalled(Snapshot snapshot) {
        if (hold.isOn) {
            hold.isVoid = true;
            applier.restore(snapshot);
        } else {
            applier.catchUpTo(snapshot);
        }
        if (index() == 0 && !adoptLeaders() && hold.isOn) {
            onStored(UNKNOWN_INDEX, FirstStateClaim.NONE);
        }
    }

    private boolean adoptLeaders() {
        final FirstStateClaim leader = claims.of(links.rowOf(core.leaderId()));
        if (leader == null || leader.index() == 0) {
            return false;
        }
        onStored(leader.index(), leader);
        note.keep();
        return true;
    }

    private void onStored(long index, FirstStateClaim measured) {
        end(new FirstStateClaim(FirstStateStage.STORED, index, measured.hash(), measured.checksum(),
            start.oldestVersion()));
    }

    private void end(FirstStateClaim claim) {
        note.setFirstState(claim.index(), claim.hash(), claim.checksum());
        hold.release();
        snapshots.onFirst(claim.index());
        announce(claim);
    }

    /** Sends the handshakes at once, since the group's first command waits for them. */
    private void announce(FirstStateClaim claim) {
        claims.setOwn(config.nodeId(), claim);
        for (int row = 0; row < links.rows().count(); row++) {
            if (!links.isFree(row) && links.isKnown(row)) {
                outbox.hello(row, true);
            }
        }
    }

    private boolean isFoundingUnderWay() {
        return !isLost() && core.leaderId() >= 0 && claims.difference().isEmpty()
            && (applier.appliedIndex() == 0 || applier.mayFreeze());
    }

    private void noteCommands() {
        if (stage() == FirstStateStage.STORED && applier.changedIndex() > index()) {
            claims.setOwn(config.nodeId(), claims.own().at(FirstStateStage.BUILT_ON));
        }
    }

    /**
     * Asks again for the claims that may be outdated, and lets a leader without the first state hand over. Returns what
     * keeps the group from serving, if anything does. The loop calls it once in a heartbeat interval.
     */
    public Optional<String> onTick(long nowNs) {
        noteCommands();
        firstCommand.onTick(nowNs);
        int holder = -1;
        for (int row = 0; row < links.rows().count(); row++) {
            final FirstStateClaim claim = claims.of(row);
            if (claim != null && (hold.isOn || claim.isPending() || claims.difference().isPresent())) {
                links.repeatHandshake(row);
            }
            final boolean holdsOne = claim != null && claims.isMember(row) && claim.stage() != FirstStateStage.NONE
                && claim.stage() != FirstStateStage.LOST;
            if (holdsOne && claims.votes(row) && !links.isSilent(row, config.electionTimeout().toNanos(), nowNs)) {
                // They take turns, since one that is unproven or has a full disk may never take over.
                holder = holder < 0 || (holder <= askedRow && row > askedRow) ? row : holder;
            }
        }
        if (hold.isVoid || (hold.isOn && !isFoundingUnderWay())) {
            snapshots.refuseRequests("this member has yet to get its group's first state; start all members");
        }
        if (!isLost()) {
            return firstCommand.describeWait(nowNs);
        }
        if (holder >= 0 && core.role() == Role.LEADER && core.administration().successor() < 0) {
            askedRow = holder;
            core.administration().handOver(links.id(holder), nowNs);
        }
        return snapshots.isReceiving() ? Optional.empty() : LOST;
    }
}
