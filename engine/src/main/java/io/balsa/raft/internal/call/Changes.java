package io.balsa.raft.internal.call;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Administration;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.identity.FirstStates;
import io.balsa.raft.internal.identity.MemberVersions;
import io.balsa.raft.internal.identity.MissingVotes;
import io.balsa.raft.internal.identity.OtherGroups;
import io.balsa.raft.internal.identity.PeerAddresses;
import io.balsa.raft.internal.identity.Registrar;
import io.balsa.raft.internal.identity.Upgrades;
import io.balsa.raft.internal.peer.ChangeFields;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.internal.thread.Mailbox;
import io.balsa.raft.internal.thread.WholeQueue;
import io.balsa.raft.shared.ChangeRefusals;
import io.balsa.raft.shared.call.ChangeFence;
import io.balsa.raft.shared.call.ChangeRules;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.wire.ChangeKind;

/**
 * Queues membership changes and reports their outcomes. The leader goes on with a change whether or not its caller
 * still waits. A follower forwards the changes to its leader.
 *
 * <p>A change with a {@linkplain ChangeFence fence} is written only while the fence's membership index, term and
 * {@linkplain #turn() turn} are current, so a late request cannot undo a newer change.
 */
public final class Changes {
    private static final ChangeOutcome CLOSED = new ChangeOutcome.Refused(ChangeRefusals.CLOSED);
    private static final ChangeOutcome STOPPING = new ChangeOutcome.Refused(ChangeRefusals.STOPPING + "; ask another");
    /** Stands for the turn of a local caller's change, which may begin in any {@link #turn()}. */
    private static final long ANY_TURN = 0;
    /** A raise waits this many election timeouts for its time entry. That outlasts a hand-over and missing clocks. */
    private static final int TIMEOUTS_FOR_TIME = 4;
    /** A removal waits this many election timeouts for the snapshots of a founding. */
    private static final int TIMEOUTS_FOR_FIRST_STATE = 4;

    private final RaftCore core;
    private final Configurations configurations;
    private final Registrar registrar;
    private final Upgrades upgrades;
    private final MemberVersions versions;
    private final MissingVotes missingVotes;
    private final OtherGroups otherGroups;
    private final FirstStates firstStates;
    private final LongPredicate precedeUpgrade;
    private final BooleanSupplier precedeRaise;
    private final Transport transport;
    private final PeerAddresses addresses;
    private final int longestEntry;
    private final Duration electionTimeout;
    private final Reads reads;
    private final ForwardedChanges forwarded;
    private final FloorRaise floor;
    private final Mailbox<Asked> asked = new Mailbox<>(one -> one.outcome.complete(CLOSED));
    /** Holds the changes that the loop has taken from {@code asked}, oldest first. */
    private final Queue<Asked> waiting = new WholeQueue<>();
    /** How many callers of this node have no outcome yet. */
    private final AtomicInteger unanswered = new AtomicInteger();
    private volatile boolean refusing;
    /** Written by the loop alone. */
    private volatile long turn = ANY_TURN + 1;

    private static final class Asked {
        private final ChangeFields change;
        private final long turn;
        private final CompletableFuture<ChangeOutcome> outcome = new CompletableFuture<>();
        /** True once a configuration entry was written for this change, or it has joined one with the same goal. */
        private boolean begun;
        /**
         * The round (see {@code Rounds}) that must confirm this leader before it reports that nothing is left to do; 0
         * until requested.
         */
        private long ticket;
        /** The membership index, term and turn that a remote caller saw; null for all other callers. */
        private ChangeFence fence;
        /** The time until which the change waits for silent founders. */
        private long foundersDeadlineNs = Long.MAX_VALUE;
        /** Since when an upgrade or a raise has waited for the time to be written. */
        private long readyNs = Long.MAX_VALUE;
        /** When this leader first looked at the change. */
        private long askedNs = Long.MAX_VALUE;
        /** Asks the node that the change names for its group; null until the change is otherwise ready. */
        private OtherGroups.Probe probe;
        /** Why the leader takes the change back after it has begun; null while it does not. */
        private String withdrawal;

        private Asked(ChangeFields change, long turn) {
            this.change = change;
            this.turn = turn;
        }
    }

    /**
     * Creates an empty queue of changes.
     *
     * @param longestEntry the greatest length of an entry that the log takes
     * @param precedeUpgrade takes the nanoseconds that an upgrade has waited, and writes the time entry that must
     *     precede the upgrade's entry; it returns false if the upgrade is to wait longer
     * @param precedeRaise writes the time that a migration is to see; it returns false if the raise must wait
     */
    public Changes(RaftCore core, Configurations configurations, Registrar registrar, Upgrades upgrades,
                   MemberVersions versions, MissingVotes missingVotes, OtherGroups otherGroups, Transport transport,
                   PeerAddresses addresses, FirstStates firstStates,
                   int longestEntry, Duration electionTimeout, Reads reads, ForwardedChanges forwarded,
                   FloorRaise floor, LongPredicate precedeUpgrade, BooleanSupplier precedeRaise) {
        this.versions = versions;
        this.electionTimeout = electionTimeout;
        this.reads = reads;
        this.forwarded = forwarded;
        this.floor = floor;
        this.core = core;
        this.configurations = configurations;
        this.registrar = registrar;
        this.upgrades = upgrades;
        this.missingVotes = missingVotes;
        this.otherGroups = otherGroups;
        this.firstStates = firstStates;
        this.precedeUpgrade = precedeUpgrade;
        this.precedeRaise = precedeRaise;
        this.transport = transport;
        this.addresses = addresses;
        this.longestEntry = longestEntry;
    }

    /**
     * Queues {@code change} from any thread. The future completes on the loop, or at once if the node is stopping or
     * closed.
     */
    public CompletableFuture<ChangeOutcome> ask(Change change) {
        return ask(change, null);
    }

    /**
     * Queues {@code change}. With a non-null {@code fence} it is not forwarded, and begins only while the fence is
     * current.
     */
    public CompletableFuture<ChangeOutcome> ask(Change change, ChangeFence fence) {
        return ask(ChangeFields.of(change), fence);
    }

    /** Queues a change of members, of the lease or of priorities, like {@link #ask(Change)}. */
    public CompletableFuture<ChangeOutcome> ask(ChangeFields change) {
        return ask(change, null);
    }

    /** Queues a change of members, of the lease or of priorities, like {@link #ask(Change, ChangeFence)}. */
    public CompletableFuture<ChangeOutcome> ask(ChangeFields change, ChangeFence fence) {
        Objects.requireNonNull(change.address(), "address"); // here, or it would stop the loop
        final Asked one = new Asked(change, ANY_TURN);
        one.fence = fence;
        unanswered.incrementAndGet(); // first, so that a stop either refuses this change or waits for it
        final CompletableFuture<?> unused = one.outcome.whenComplete((answer, thrown) -> unanswered.decrementAndGet());
        if (refusing) {
            one.outcome.complete(STOPPING);
        } else {
            asked.post(one);
        }
        return one.outcome;
    }

    /** Refuses the changes that are asked at this node from now on. Any thread may call it. */
    public void refuseMore() {
        refusing = true;
    }

    /**
     * Returns whether an orderly stop may go ahead. That is so once all changes are answered. It is also so while the
     * newest configuration has a future voter that does not vote yet, since that member may take long to catch up.
     */
    public boolean areSettled() {
        if (unanswered.get() == 0 && waiting.isEmpty()) {
            return true;
        }
        final int[] voters = configurations.newest().voters();
        return Arrays.stream(configurations.newest().next())
            .anyMatch(id -> Arrays.stream(voters).noneMatch(voter -> voter == id));
    }

    /** Returns the <i>turn</i>, a number that rises whenever this node, as leader, begins or answers a change. */
    long turn() {
        return turn;
    }

    /**
     * Returns the fence for a recent status of this node, if it led then. Any thread may call it. An index that is not
     * committed could come to name another entry, so the fence then names the commit index.
     */
    public Optional<ChangeFence> fence(RaftStatus status) {
        return status.role() != Role.LEADER ? Optional.empty() : Optional.of(
            new ChangeFence(Math.min(status.members().index(), status.commitIndex()), status.term(), turn));
    }

    /**
     * Queues a change that a peer has forwarded, and returns its future. Only the loop calls it. The change ends as
     * {@code NotLeader}, without effect, if the turn rises before it has begun.
     */
    CompletableFuture<ChangeOutcome> askInTurn(ChangeFields change) {
        final Asked one = new Asked(change, turn);
        waiting.add(one);
        return one.outcome;
    }

    /** Returns whether a queued change has yet to begin, so that the loop must poll again soon. */
    public boolean areWaitedFor() {
        return !asked.isEmpty() || (!waiting.isEmpty() && !haveAllBegun());
    }

    private boolean haveAllBegun() {
        for (final Asked one : waiting) {
            if (!one.begun) {
                return false;
            }
        }
        return true;
    }

    /** Advances the queued changes at a leader, or forwards them at a follower. It is called in every cycle. */
    public void poll(long nowNs) {
        if (!asked.isEmpty() || !waiting.isEmpty()) {
            asked.drainTo(waiting);
            if (core.role() == Role.LEADER) {
                waiting.removeIf(one -> one.outcome.isDone() || takeTurn(one, nowNs));
            } else {
                waiting.forEach(this::passOn);
                waiting.clear();
            }
            if (waiting.isEmpty()) {
                addresses.dropProposed();
            }
        }
        forwarded.poll(nowNs);
    }

    private void passOn(Asked one) {
        if (one.begun || one.turn != ANY_TURN) {
            one.outcome.complete(new ChangeOutcome.Unknown(Outcome.Cause.LEADERSHIP_LOST));
        } else if (one.fence != null) {
            one.outcome.complete(new ChangeOutcome.NotLeader(core.leaderId()));
        } else {
            forwarded.ask(one.change, one.outcome);
        }
    }

    /** Returns whether the change is answered. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only the loop writes the turn
    private boolean takeTurn(Asked one, long nowNs) {
        final boolean hadBegun = one.begun;
        if (!hadBegun && one.turn != ANY_TURN && one.turn != turn) {
            return one.outcome.complete(new ChangeOutcome.NotLeader(core.leaderId()));
        }
        one.askedNs = Math.min(one.askedNs, nowNs);
        final boolean answered = poll(one, nowNs);
        if (answered || one.begun != hadBegun) {
            turn = turn + 1;
        }
        return answered;
    }

    /**
     * Returns whether a majority has confirmed this leader. A deposed one would answer from a membership that its
     * successor has changed since.
     */
    private boolean stillLeads(Asked one) {
        if (one.ticket == 0) {
            one.ticket = core.requestRead();
        }
        return reads.isConfirmed(one.ticket);
    }

    /** Returns whether the change is answered. */
    private boolean poll(Asked one, long nowNs) {
        try {
            return advance(one, nowNs);
        } catch (IllegalArgumentException e) {
            return one.outcome.complete(new ChangeOutcome.Refused(e.getMessage()));
        }
    }

    private boolean advance(Asked one, long nowNs) {
        final Members newest = (Members) configurations.newest();
        final long index = configurations.newestIndex();
        checkGroup(one, newest, nowNs);
        if (isDone(one, newest)) {
            // A change that has begun was checked then. Its member may have announced another address since.
            return index <= core.commitIndex() && (one.begun || stillLeads(one))
                && (one.begun || WantedAddress.checkListed(one.change, newest.membership(), transport))
                && (one.begun || checkVote(one, newest, nowNs))
                && one.outcome.complete(new ChangeOutcome.Done(index, newest.membership()));
        }
        if (one.change.kind() == ChangeKind.CANCEL && newest.outgoing().length > 0) {
            return one.outcome.complete(new ChangeOutcome.Refused("it is too late to cancel: nodes "
                + Arrays.toString(newest.voters())
                + " vote already; wait for this change, then make the opposite one"));
        }
        if (one.begun && isOver(newest, index)) {
            return one.outcome.complete(new ChangeOutcome.Refused(one.withdrawal != null ? one.withdrawal
                : ChangeRefusals.CANCELLED + "; ask again if it is still wanted"));
        }
        if (one.begun || !core.administration().mayChange()) {
            return false; // step by step
        }
        begin(one, newest, nowNs);
        return one.outcome.isDone();
    }

    /**
     * Throws {@code IllegalArgumentException} if the change names a node of another group. If it waits for that node to
     * catch up already, the leader cancels it first. A former learner then stays one, and gets its former address back
     * if the log still shows that.
     */
    private void checkGroup(Asked one, Members newest, long nowNs) {
        final ChangeFields change = one.change;
        final Optional<String> refusal = !WantedAddress.namesAddress(change) ? Optional.empty()
            : otherGroups.refuseChange(change.member(), change.address(), nowNs);
        if (refusal.isEmpty()) {
            return;
        }
        final boolean waitsForIt = wantsVote(change) && newest.membership().find(change.member())
            .filter(member -> member.willVote() && !member.votes()).isPresent() && sameEnd(change, newest);
        refuseIf(!one.begun && !waitsForIt, refusal.get());
        if (one.begun && waitsForIt) {
            one.withdrawal = refusal.get();
            final Membership cancelled = ChangeRules.next(Change.cancel(), withLearnersAsBefore(newest.membership()));
            final Optional<Member> before = beforeChange().membership().find(change.member());
            core.administration().change(new Members(cancelled.withMembers(cancelled.members().stream()
                .map(member -> member.id() == change.member()
                    ? member.withAddress(before.orElse(member).address()) : member)
                .toList())), nowNs);
        }
    }

    private static boolean wantsVote(ChangeFields change) {
        return change.kind() == ChangeKind.ADD || change.kind() == ChangeKind.REPLACE;
    }

    /**
     * Returns false while the node that the change names may yet show that it belongs to another group. A new voter
     * needs no such wait, since its change ends only after it has caught up. A learner that gets another address with
     * its vote does: the node there would seem to have taken its place.
     */
    private boolean probe(Asked one, Membership now, long nowNs) {
        final boolean movesMember =
            now.find(one.change.member()).filter(member -> !member.address().equals(one.change.address())).isPresent();
        if ((wantsVote(one.change) && !movesMember) || !WantedAddress.namesAddress(one.change)) {
            return true;
        }
        if (one.probe == null) {
            one.probe = otherGroups.new Probe(one.change.member(), one.change.address(), nowNs);
        }
        return one.probe.poll(nowNs);
    }

    /**
     * An upgrade ends at the newest {@linkplain Levels level} of this node, whose storage may know fewer levels than
     * its program.
     */
    private boolean isDone(Asked one, Members newest) {
        final ChangeFields change = one.change;
        if (change.isRaise()) {
            return one.begun ? newest.version() >= change.member() : newest.version() == change.member();
        }
        return change.kind() == ChangeKind.UPGRADE ? newest.level() >= Math.max(upgrades.target(), Levels.MEMBERS)
            : change.isDone(newest.membership());
    }

    /**
     * Throws {@code IllegalArgumentException} if the change asks for the vote of a listed voter that never votes.
     * Returns false while that voter has yet to be heard.
     */
    private boolean checkVote(Asked one, Members newest, long nowNs) {
        final int member = one.change.member();
        if (!wantsVote(one.change) || !Configurations.contains(newest.voters(), member)) {
            return true;
        }
        if (missingVotes.awaitsPeer(member, one.askedNs, nowNs)) {
            return false;
        }
        final Optional<String> trouble = missingVotes.describePeer(member);
        refuseIf(trouble.isPresent(), trouble.orElse(""));
        return true;
    }

    private boolean isOver(Members newest, long index) {
        return newest.next().length == 0 && newest.outgoing().length == 0 && index <= core.commitIndex();
    }

    /**
     * Leaves {@code one.begun} false if the change has to wait. Throws {@code IllegalArgumentException} to refuse it.
     */
    private void begin(Asked one, Members newest, long nowNs) {
        if ((one.change.kind() == ChangeKind.UPGRADE || one.change.isPolicy()) && floor.isImminent()) {
            return; // the raise removes what they would be refused for
        }
        if (one.change.kind() == ChangeKind.UPGRADE && !one.change.isRaise()) {
            final List<String> reasons = upgrades.obstacles(newest.membership(), nowNs);
            refuseIf(!reasons.isEmpty(), upgrades.foundingTrouble().orElse(ChangeRefusals.LEVEL_STAYS + newest.level()
                + ": " + String.join(", ", reasons) + "; start the newest program on all nodes, then ask again"));
            one.readyNs = Math.min(one.readyNs, nowNs);
            if (precedeUpgrade.test(nowNs - one.readyNs)) {
                write(one, registrar.at(upgrades.target()), nowNs);
            }
            return;
        }
        if (newest.level() == Levels.FIRST && checkUpgradeDelay(one, newest.voters(), nowNs)) {
            return;
        }
        final Optional<String> wait = upgrades.foundingTrouble();
        refuseIf(newest.level() == Levels.FIRST && wait.isPresent(), wait.orElse(""));
        refuseIf(newest.level() == Levels.FIRST && upgrades.awaitsFounders(newest.voters(), nowNs),
            ChangeRefusals.AWAITS_FOUNDERS + ": start the newest program on all nodes, and ask again");
        if (one.change.isRaise()) {
            beginRaise(one, newest, nowNs);
            return;
        }
        if (one.change.isPolicy()) {
            refuseIf(newest.level() < Levels.LEADER_POLICY, "a lease and priorities need level " + Levels.LEADER_POLICY
                + ": " + ChangeRefusals.HOW_TO_RISE);
            final Members wanted = new Members(one.change.from(newest.membership()));
            refuseIf(one.change.kind() == ChangeKind.LEASE && wanted.leaseNs() > electionTimeout.toNanos(),
                "a lease of " + wanted.membership().lease().toMillis() + " ms would delay elections; choose at most the"
                    + " election timeout, " + electionTimeout.toMillis() + " ms");
            write(one, wanted, nowNs);
            return;
        }
        refuseIf(newest.level() < Levels.MEMBERS, "the group is at level " + newest.level()
            + ", which knows no change of members; " + ChangeRefusals.HOW_TO_RISE);
        final boolean waits = newest.next().length > 0;
        refuseIf(waits && one.change.kind() != ChangeKind.CANCEL && !sameEnd(one.change, newest),
            ChangeRefusals.UNDER_WAY + ", from voters " + Arrays.toString(newest.voters()) + " to "
                + Arrays.toString(newest.next()) + ", and waits for a newcomer to catch up; wait for it, or cancel it");
        if (waits && one.change.kind() != ChangeKind.CANCEL) {
            // Another caller has asked for the same.
            one.begun = WantedAddress.checkListed(one.change, newest.membership(), transport)
                && checkVote(one, newest, nowNs);
            return;
        }
        final Membership now = waits ? withLearnersAsBefore(newest.membership()) : newest.membership();
        final Members wanted = new Members(one.change.from(now));
        if (checkFirstState(one, nowNs) && WantedAddress.checkFree(one.change, now, transport)
            && WantedAddress.checkLeader(one.change, core.leaderId(), transport) && probe(one, now, nowNs)) {
            write(one, wanted, nowNs);
        }
    }

    /**
     * Returns false while a removal could drop the only copy of the first state, which no log can give back. A
     * replacement needs no such wait, since its newcomer catches up by a snapshot.
     */
    private boolean checkFirstState(Asked one, long nowNs) {
        if (one.change.kind() != ChangeKind.REMOVE || !firstStates.needsMember(one.change.member())) {
            return true;
        }
        refuseIf(nowNs - one.askedNs >= TIMEOUTS_FOR_FIRST_STATE * electionTimeout.toNanos(),
            ChangeRefusals.NO_MAJORITY + " of the voters that would stay has stored the group's first state: start"
                + " them, or see their warnings, and ask again");
        return false;
    }

    /** A raise without its time entry is refused, since the migration's timers would count from the last command. */
    private void beginRaise(Asked one, Members newest, long nowNs) {
        final Optional<String> refusal = versions.refuseRaise(one.change.member(), nowNs);
        refuseIf(refusal.isPresent(), refusal.orElse(""));
        one.readyNs = Math.min(one.readyNs, nowNs);
        if (precedeRaise.getAsBoolean()) {
            write(one, new Members(newest.membership().withVersion(one.change.member())), nowNs);
        } else if (nowNs - one.readyNs >= TIMEOUTS_FOR_TIME * electionTimeout.toNanos()) {
            throw new IllegalArgumentException(ChangeRefusals.VERSION_STAYS + newest.version() + ": "
                + (core.statesDiffer() ? "the voters' states differ" : "commands are held up")
                + ", so the leader cannot write the time for the migration; ask again once the group serves commands");
        }
    }

    /**
     * Returns whether a change at level 1 should wait for a new group to raise its level by itself. The first call
     * starts the time that silent {@code founders} are given.
     */
    private boolean checkUpgradeDelay(Asked one, int[] founders, long nowNs) {
        one.foundersDeadlineNs = Math.min(one.foundersDeadlineNs, nowNs + upgrades.riseNs());
        return registrar.mayRise(nowNs)
            || (nowNs < one.foundersDeadlineNs && upgrades.awaitsFounders(founders, nowNs));
    }

    /**
     * Returns {@code learning} with {@code willVote} cleared for the learners that were members before the change under
     * way, so that cancelling that change keeps them. If the log no longer shows who those were, it does so for all
     * learners whose storage id is listed, since a removal could not be taken back.
     */
    private Membership withLearnersAsBefore(Membership learning) {
        final Members oldest = beforeChange();
        final Predicate<Member> stays = oldest.next().length == 0 ? member -> oldest.isMember(member.id())
            : member -> oldest.knowsStoreOf(member.id());
        return learning.withMembers(learning.members().stream()
            .map(member -> !member.votes() && stays.test(member) ? member.with(false, false, false) : member)
            .toList());
    }

    /** Returns the membership before the change under way, or the oldest one that the log still shows. */
    private Members beforeChange() {
        long index = configurations.newestIndex();
        while (configurations.at(index).next().length > 0 && configurations.indexAt(index - 1) < index) {
            index = configurations.indexAt(index - 1);
        }
        return (Members) configurations.at(index);
    }

    /** Returns whether the change that is under way in {@code newest} will also fulfil {@code change}. */
    private static boolean sameEnd(ChangeFields change, Members newest) {
        return change.isDone(newest.joint().settled().membership());
    }

    /**
     * Sets {@code one.begun} if the core writes the entry. Throws {@code IllegalArgumentException} to refuse the
     * change.
     */
    private void write(Asked one, Members wanted, long nowNs) {
        final ChangeFence now = new ChangeFence(configurations.newestIndex(), core.currentTerm(), turn);
        refuseIf(one.fence != null && !one.fence.equals(now), ChangeFence.PASSED.reason());
        refuseIf(wanted.membership().encode().length > longestEntry, "the addresses of all members are longer together "
            + "than the longest command; give maxCommandBytes a greater value, or use shorter names");
        for (final Member member : wanted.membership().members()) {
            final boolean isNew = member.id() != core.leaderId() && ((Members) configurations.newest()).membership()
                .find(member.id()).filter(before -> before.address().equals(member.address())).isEmpty();
            refuseIf(isNew && !addresses.propose(member.id(), member.address()), // throws at what is no address
                "the transport here takes no new members or addresses");
        }
        final long index = core.administration().change(wanted, nowNs);
        refuseIf(index == Administration.AT_RISK,
            ChangeRefusals.NO_MAJORITY
                + " of those that would vote then answers now and can append, and the group would"
                + " stop: start them first, let them catch up, or replace one that is dead by a new one");
        one.begun = index > 0;
    }

    private static void refuseIf(boolean is, String reason) {
        if (is) {
            throw new IllegalArgumentException(reason);
        }
    }

    /**
     * Refuses new changes, and answers all callers: as {@code Unknown} if the change may have begun, and otherwise as
     * refused.
     */
    public void stop() {
        asked.close();
        forwarded.stop(CLOSED);
        waiting.forEach(one -> one.outcome.complete(
            one.begun ? new ChangeOutcome.Unknown(Outcome.Cause.STOPPED) : CLOSED));
        waiting.clear();
    }
}
