package io.balsa.raft.testkit.internal;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.shared.call.ChangeRules;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.checks.Deciders;
import io.balsa.raft.testkit.internal.checks.JointEntries;

/**
 * Changes the group's members constantly and recklessly. It adds, replaces, removes and moves members; overlaps,
 * repeats and cancels changes; acts just after elections; reuses ids; and starts {@link Outsiders}.
 */
final class Operator<R> {
    private final SimCluster<R> cluster;
    private final SimWorld<R> world;
    private final RandomGenerator random;
    private final long meanGapNs;
    private final Outsiders<R> outsiders;
    private final JointEntries jointEntries = new JointEntries();
    private Change last = Change.cancel();
    private boolean stopped;
    private long done;
    /** The index of the newest configuration that an answer has reported. */
    private long toldIndex;
    private long handedOver;
    private int underWay;

    Operator(SimCluster<R> cluster, RandomGenerator random, long meanGapNs) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.random = random;
        this.meanGapNs = meanGapNs;
        stopped = meanGapNs == 0;
        outsiders = new Outsiders<>(world, world.newRandom());
    }

    /** Acts at random intervals until {@link #stop()}. */
    void start() {
        if (stopped) {
            return;
        }
        world.schedule().after(1 + random.nextLong(2 * meanGapNs), () -> {
            if (!stopped) {
                if (isAsking() || isHosted() || outsiders.areRunning()
                    || !outsiders.start(1 + random.nextLong(6 * timeoutNs()))) {
                    act(cluster.draw(random, 0.7));
                }
                start();
            }
        });
    }

    void stop() {
        stopped = true;
        outsiders.stop();
    }

    /** Checks that removed founders stop serving if they found the group again. The faults must have ended. */
    void foundAgain() {
        outsiders.requireSecondFoundingToStop(timeoutNs());
    }

    /** A hosted member has no address of its own, which could move or be taken by an outsider. */
    private boolean isHosted() {
        return cluster.hosting().isPresent();
    }

    private long timeoutNs() {
        return cluster.plan().timeoutNs();
    }

    /** Acts just after an election, while the new leader does not yet know which peers are up. */
    void onElected(SimNode<R> leader) {
        if (random.nextInt(3) == 0) {
            world.schedule().after(1 + random.nextLong(timeoutNs() / 2), () -> act(leader));
        } else {
            world.schedule().after(1, () -> removeRunningVoter(leader));
        }
    }

    /** Removes a voter that runs while another one is down. */
    private void removeRunningVoter(SimNode<R> leader) {
        if (stopped || outsiders.areRunning() || leader.process().filter(SimProcess::isAwake).isEmpty()) {
            return;
        }
        final Membership members = leader.process().orElseThrow().status().members().membership();
        final List<Integer> voters = members.members().stream().filter(Member::votes).map(Member::id).toList();
        final List<Integer> running = voters.stream().filter(id -> world.nodes().get(id).isUp()).toList();
        if (!running.isEmpty() && running.size() < voters.size()) {
            final Change change = Change.remove(draw(running));
            if (leavesAMajority(change, members)) {
                ask(leader, change);
            }
        }
    }

    /** Checks a configuration that this server appends. */
    void onConfiguration(SimNode<R> node, LogEntry entry) {
        world.guarded(() -> {
            if (jointEntries.onAppend(node.id(), entry, world.schedule().now(), id -> world.nodes().get(id).isUp())) {
                outsiders.onAppend(Deciders.members(entry));
                disturbANaming(node, entry);
            }
        });
    }

    /**
     * Injects a fault if the entry gives a member's id to a rebuilt directory. Either a partition keeps the entry from
     * all other followers, so that the next leader lacks it, or the directory soon crashes and is replaced as well.
     */
    private void disturbANaming(SimNode<R> leader, LogEntry entry) {
        final LogEntry before = entry.previous() == null ? null : entry.previous().configuration();
        if (before == null || stopped) {
            return;
        }
        for (final Member member : Deciders.members(entry).members()) {
            final boolean isRenamed = Deciders.members(before).find(member.id())
                .filter(then -> then.store() != Membership.ANY_STORE && then.store() != member.store()).isPresent();
            if (isRenamed && random.nextBoolean()) {
                cluster.cutOff(Set.copyOf(List.of(leader.id(), member.id())));
            } else if (isRenamed) {
                world.schedule().after(2 * timeoutNs(), () -> {
                    if (!stopped && !outsiders.areRunning()) {
                        cluster.rebuildElsewhere(world.nodes().get(member.id()));
                    }
                });
            }
        }
    }

    /** Returns how many changes were answered as done. */
    long done() {
        return done;
    }

    /** Returns whether a requested change is unanswered, and so may be in no log yet. */
    boolean isAsking() {
        return underWay > 0;
    }

    /** Returns how many requested hand-overs have succeeded. */
    long handedOver() {
        return handedOver;
    }

    private void act(SimNode<R> node) {
        if (stopped || outsiders.areRunning()) {
            return;
        }
        final RaftStatus status = node.process().filter(SimProcess::isAwake).map(SimProcess::status).orElse(null);
        if (status != null && random.nextInt(5) == 0) {
            handOver(node);
        } else if (status != null) {
            last = random.nextInt(6) == 0 ? last : draw(status);
            if (leavesAMajority(last, status.members().membership())) {
                ask(node, last);
            }
            if (random.nextInt(10) == 0) {
                world.schedule().after(1 + random.nextLong(timeoutNs()), () -> cancelChange(node));
            }
        }
    }

    private void cancelChange(SimNode<R> node) {
        if (!stopped && !outsiders.areRunning() && node.process().filter(SimProcess::isAwake).isPresent()) {
            ask(node, Change.cancel());
        }
    }

    private Change draw(RaftStatus status) {
        final Membership members = status.members().membership();
        final List<Integer> voters = members.members().stream().filter(Member::votes).map(Member::id).toList();
        final List<Integer> others = world.nodes().stream().map(SimNode::id)
            .filter(id -> members.find(id).isEmpty()).toList();
        final int kind = random.nextInt(20);
        if (kind == 0 || voters.isEmpty()) {
            return Change.cancel();
        }
        if (kind < 3) {
            return Change.upgrade();
        }
        if (others.isEmpty() || (kind < 9 && voters.size() > 1)) {
            return Change.remove(draw(members.members().stream().map(Member::id).toList()));
        }
        final int joining = draw(others);
        prepare(joining);
        final String address = world.network().addressOf(joining);
        if (kind < 11) {
            return Change.addLearner(joining, address);
        }
        return kind < 15 ? Change.add(joining, address) : Change.replace(draw(voters), joining, address);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles the outcome
    private void handOver(SimNode<R> node) {
        final int to = random.nextBoolean() ? Outcome.Rejected.NO_LEADER : random.nextInt(world.nodes().size());
        node.process().ifPresent(process -> {
            world.note(node.id(), "is to hand leadership over to ", to);
            process.rouse();
            process.onAccepted();
            process.agent().handOver(to).thenAccept(why -> {
                process.onAnswered();
                handedOver += why.isEmpty() ? 1 : 0;
                world.count(Milestone.HAND_OVER_ON_REQUEST, why.isEmpty() ? 1 : 0);
                world.note(node.id(), "says of that: ", why.orElse("done"));
            });
        });
    }

    /** Returns whether a majority of the voters after the change still has its disks. */
    private boolean leavesAMajority(Change change, Membership now) {
        try {
            final Set<Integer> voters = ChangeRules.next(change, now).members().stream()
                .filter(member -> member.willVote() || (member.votes() && !(change instanceof Change.Remove)))
                .map(Member::id).collect(Collectors.toSet());
            return cluster.keepsMajority(voters);
        } catch (IllegalArgumentException e) {
            return true; // harmless, since the node will refuse the change
        }
    }

    private int draw(List<Integer> ids) {
        return ids.get(random.nextInt(ids.size()));
    }

    /** Sometimes wipes a joining server, so that former members rejoin both with old disks and with empty ones. */
    private void prepare(int joining) {
        final SimNode<R> node = world.nodes().get(joining);
        final boolean isNeeded = cluster.activeVoterSets().anyMatch(set -> set.contains(joining));
        if (!isNeeded && (random.nextInt(3) == 0 || node.disk().isSecondFounding())) {
            node.stop("is stopped, to begin anew");
            if (!node.isUp()) {
                world.beginAnew(node);
                node.start();
            }
        }
    }

    /** Asks this server for a change, and checks its answer. */
    @SuppressWarnings("FutureReturnValueIgnored")
    void ask(SimNode<R> node, Change change) {
        node.process().ifPresent(process -> {
            underWay++;
            final long askedNs = world.schedule().now();
            final long toldBefore = toldIndex;
            final int decider = node.leads() ? node.id() : process.agent().leadership().leaderId();
            jointEntries.onAsked(decider, askedNs);
            world.note(node.id(), "is asked for ", change);
            process.rouse();
            process.onAccepted();
            final CompletableFuture<ChangeOutcome> outcome = process.agent().change(change);
            outcome.thenAccept(told -> {
                process.onAnswered();
                underWay--;
                if (decider == node.id() || !(told instanceof ChangeOutcome.Unknown)) { // else it may still begin
                    jointEntries.onAnswered(decider, askedNs);
                }
                world.note(node.id(), "says of " + change + ": ", told);
                if (told instanceof ChangeOutcome.Done end) {
                    done++;
                    world.count(Milestone.CHANGE_OF_MEMBERS, end.index() > toldIndex ? 1 : 0);
                    toldIndex = Math.max(toldIndex, end.index());
                    if (process.agent().leadership().leads()) { // a follower may be told before its log has the entry
                        world.onCommitted(node, end.index());
                    }
                    world.guarded(() -> {
                        if (end.index() < toldBefore) {
                            throw new Violation("n" + node.id() + " answers " + change + " from the members of entry "
                                + end.index() + ", though entry " + toldBefore + " had changed them before");
                        }
                        if (!ChangeRules.isDone(change, end.members())) {
                            throw new Violation("n" + node.id() + " says that " + change + " is done with " + end);
                        }
                    });
                }
            });
        });
    }

    /** Called between a server's end and its next start. Sometimes moves the server to another address. */
    void beforeStart(SimNode<R> node) {
        jointEntries.onDown(node.id(), world.schedule().now());
        outsiders.remember(node);
        if (!stopped && !isHosted() && random.nextInt(6) == 0) {
            world.note(node.id(), "moves to ", world.network().move(node.id()));
        }
    }

    /** Returns the status of the leader with the highest term, or empty without a leader. */
    private Optional<RaftStatus> leaderStatus() {
        return world.nodes().stream().filter(SimNode::leads).flatMap(node -> node.process().stream())
            .map(process -> process.agent().status()).max(Comparator.comparingLong(RaftStatus::term));
    }

    /** Makes the repairs that need an operator after the faults, such as cancelling a change that is stuck. */
    void tidyUp() {
        leaderStatus().ifPresent(this::locateStrays);
        leaderStatus().filter(status -> status.members().membership().members().stream().anyMatch(Member::willVote))
            .ifPresent(status -> ask(world.nodes().get(status.nodeId()), Change.cancel()));
    }

    /**
     * Gives the leader the new address of each moved member that cannot announce it. Such a member knows no current
     * peer, because it lost its directory or was away while all were replaced. Or the membership does not list its
     * directory yet, in which case the leader accepts it only at the listed address.
     */
    private void locateStrays(RaftStatus leader) {
        final Membership members = leader.members().membership();
        for (final Member member : members.members()) {
            final String address = world.network().addressOf(member.id());
            final boolean knowsNone = world.nodes().get(member.id()).process()
                .filter(process -> process.agent().status().peers().stream()
                    .allMatch(peer -> members.find(peer.nodeId()).isEmpty()))
                .isPresent();
            final boolean isUnnamed = member.store() != world.nodes().get(member.id()).disk().storeId();
            if ((knowsNone || isUnnamed) && !address.equals(member.address())) {
                ask(world.nodes().get(leader.nodeId()), Change.move(member.id(), address));
            }
        }
    }
}
