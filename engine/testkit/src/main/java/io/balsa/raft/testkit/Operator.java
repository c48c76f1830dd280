package io.balsa.raft.testkit;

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
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.testkit.checks.Violation;

/**
 * Changes the members of the group all the time, as no sound person would: adds and replaces, removes and moves, asks
 * for the next change before the last one is complete, and starts servers anew that were removed.
 */
final class Operator<R> {
    private final SimCluster<R> cluster;
    private final SimWorld<R> world;
    private final RandomGenerator random;
    private final long meanGapNs;
    private boolean stopped;
    private long asked;
    private long done;
    private long handedOver;
    private int underWay;

    Operator(SimCluster<R> cluster, RandomGenerator random, long meanGapNs) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.random = random;
        this.meanGapNs = meanGapNs;
    }

    /** Asks for something now and then until {@link #stop()}. */
    void start() {
        world.schedule().after(1 + random.nextLong(2 * meanGapNs), () -> {
            if (!stopped) {
                act();
                start();
            }
        });
    }

    void stop() {
        stopped = true;
    }

    /** How many changes were asked for. */
    long asked() {
        return asked;
    }

    /** How many of them came to their end, as far as whoever asked was told. */
    long done() {
        return done;
    }

    /** Whether something was asked for that no log need show yet. */
    boolean isAsking() {
        return underWay > 0;
    }

    /** How often a leader was asked to hand over, and another one led then. */
    long handedOver() {
        return handedOver;
    }

    private void act() {
        final SimNode<R> node = cluster.draw(random, 0.95);
        final RaftStatus status = node.process().filter(SimProcess::isAwake).map(SimProcess::status).orElse(null);
        if (status != null && random.nextInt(5) == 0) {
            handOver(node);
        } else if (status != null) {
            final Change change = draw(status);
            if (leavesAMajority(change, status.members().membership())) {
                ask(node, change);
            }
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

    @SuppressWarnings("FutureReturnValueIgnored") // the answer is all there is to it
    private void handOver(SimNode<R> node) {
        final int to = random.nextBoolean() ? Outcome.Rejected.NO_LEADER : random.nextInt(world.nodes().size());
        node.process().ifPresent(process -> {
            world.note(node.id(), "is to hand leadership over to ", to);
            process.rouse();
            process.onAccepted();
            process.agent().handOver(to).thenAccept(why -> {
                process.onAnswered();
                handedOver += why.isEmpty() ? 1 : 0;
                world.note(node.id(), "says of that: ", why.orElse("done"));
            });
        });
    }

    /** Nobody in his senses removes sound servers while disks of others are lost. */
    private boolean leavesAMajority(Change change, Membership now) {
        try {
            final Set<Integer> voters = change.from(now).members().stream()
                .filter(member -> member.willVote() || (member.votes() && !(change instanceof Change.Remove)))
                .map(Member::id).collect(Collectors.toSet());
            return cluster.mayLack(voters);
        } catch (IllegalArgumentException e) {
            return true; // it is refused
        }
    }

    private int draw(List<Integer> ids) {
        return ids.get(random.nextInt(ids.size()));
    }

    /** A server that was a member once joins again as it is, or with an empty disk. */
    private void prepare(int joining) {
        final SimNode<R> node = world.nodes().get(joining);
        final boolean isNeeded = cluster.setsThatCount().anyMatch(set -> set.contains(joining));
        if (!isNeeded && random.nextInt(3) == 0) {
            node.stop("is stopped, to begin anew");
            if (!node.isUp()) {
                world.beginAnew(node);
                node.start();
            }
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private void ask(SimNode<R> node, Change change) {
        node.process().ifPresent(process -> {
            asked++;
            underWay++;
            world.note(node.id(), "is asked for ", change);
            process.rouse();
            process.onAccepted();
            final CompletableFuture<ChangeOutcome> outcome = process.agent().change(change);
            outcome.thenAccept(told -> {
                process.onAnswered();
                underWay--;
                world.note(node.id(), "says of " + change + ": ", told);
                if (told instanceof ChangeOutcome.Done end) {
                    done++;
                    world.onCommitted(node, end.index());
                    world.guarded(() -> {
                        if (!change.isDone(end.members())) {
                            throw new Violation("n" + node.id() + " says that " + change + " is done with " + end);
                        }
                    });
                }
            });
        });
    }

    /** A server that was down may come back at another address. */
    void beforeStart(SimNode<R> node) {
        if (!stopped && random.nextInt(6) == 0) {
            world.note(node.id(), "moves to ", world.network().move(node.id()));
        }
    }

    /** As the leader has it; empty while there is none. */
    private Optional<RaftStatus> leaderStatus() {
        return world.nodes().stream().filter(SimNode::leads).flatMap(node -> node.process().stream())
            .map(process -> process.agent().status()).max(Comparator.comparingLong(RaftStatus::term));
    }

    /** Does what only an operator can, once the world is sound: ends a change whose newcomer cannot join. */
    void tidyUp() {
        leaderStatus().ifPresent(this::locateStrays);
        leaderStatus().filter(status -> status.members().membership().members().stream().anyMatch(Member::willVote))
            .ifPresent(status -> ask(world.nodes().get(status.nodeId()), Change.cancel()));
    }

    /**
     * Tells the leader where a member is that has moved and knows none of the others, since it has lost its directory
     * or was away while all were replaced. No message could bring them together.
     */
    private void locateStrays(RaftStatus leader) {
        final Membership members = leader.members().membership();
        for (final Member member : members.members()) {
            final String address = world.network().addressOf(member.id());
            final boolean knowsNone = world.nodes().get(member.id()).process()
                .filter(process -> process.agent().status().peers().stream()
                    .allMatch(peer -> members.find(peer.nodeId()).isEmpty()))
                .isPresent();
            if (knowsNone && !address.equals(member.address())) {
                ask(world.nodes().get(leader.nodeId()), Change.move(member.id(), address));
            }
        }
    }
}
