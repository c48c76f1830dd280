package io.balsa.raft.testkit.internal;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.RaftAgent;
import io.balsa.raft.shared.member.MemberAccess;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.page.Recording.Note;

/**
 * Sets leases and priorities, lets clocks drift up to their bound, and pauses processes within a cycle. Checks in true
 * time that no later term has a leader while a lease is valid, and that the best voter leads a healthy group.
 */
final class SimLeases<R> {
    /** The rate of the slowest clock, relative to true time. */
    private static final double SLOWEST = 0.9001;
    /**
     * The election timeouts within which the best voter must lead. A run has time for three failed hand-overs, so one
     * back-off lasts at most 80 timeouts, and each voter may lead in turn.
     */
    private static final int MAX_TIMEOUTS = 400;
    /** Before those, the best voter may decline for this long: its wait after a third hand-over for a full disk. */
    private static final long STALL_WAIT_NS = 40_000_000_000L;
    /** The election timeouts for which the leader must stay: longer than it waits before a hand-over by priority. */
    private static final int REST_TIMEOUTS = 13;

    private final SimWorld<R> world;
    private final RandomGenerator random;
    private final long timeoutNs;
    private boolean stopped;
    private long newestTerm;

    SimLeases(SimWorld<R> world, RandomGenerator random, long timeoutNs) {
        this.world = world;
        this.random = random;
        this.timeoutNs = timeoutNs;
    }

    /**
     * Acts now and then until {@link #stop}.
     *
     * @param read    asks a node for a read by lease
     * @param isolate cuts these nodes off for a while
     */
    void start(Consumer<SimNode<R>> read, Consumer<Set<Integer>> isolate) {
        world.nodes().forEach(node -> node.runClockAt(
            random.nextBoolean() ? random.nextBoolean() ? SLOWEST : 1 : random.nextDouble(SLOWEST, 1)));
        actLater(read, isolate, random.nextBoolean());
    }

    private void actLater(Consumer<SimNode<R>> read, Consumer<Set<Integer>> isolate, boolean pauses) {
        world.schedule().after(1 + random.nextLong(timeoutNs), () -> {
            if (!stopped) {
                act(read, isolate, pauses);
                actLater(read, isolate, pauses);
            }
        });
    }

    private void act(Consumer<SimNode<R>> read, Consumer<Set<Integer>> isolate, boolean pauses) {
        final SimNode<R> any = world.nodes().get(random.nextInt(world.nodes().size()));
        final SimNode<R> node = random.nextBoolean() ? any : leader().orElse(any);
        final SimProcess<R> process = node.process().filter(SimProcess::isAwake).orElse(null);
        if (process == null) {
            return;
        }
        final Membership members = process.status().members().membership();
        final int kind = random.nextInt(32);
        if (members.lease().isZero() || kind == 0) {
            final long mostMs = timeoutNs / 1_000_000;
            final Duration length = Duration.ofMillis(random.nextBoolean() ? mostMs : random.nextLong(mostMs));
            ask(node, length, agent -> agent.setLease(length));
        } else if (kind == 1 || (kind > 8 && members.members().stream().allMatch(one -> one.priority() == 0))) {
            final Map<Integer, Integer> priorities = drawPriorities(members);
            ask(node, priorities, agent -> agent.setPriorities(priorities));
        } else if (kind < 5 && pauses) {
            final long pauseNs = 1 + random.nextLong(4 * timeoutNs);
            world.mark(node.id(), Note.FAULT, "pauses within a cycle");
            world.count(Milestone.PAUSE_IN_CYCLE, 1);
            process.pauseInCycle(pauseNs);
            if (isHeldBy(node)) { // or the frames of its successor would depose it before the read
                isolate.accept(Set.of(node.id()));
            }
            world.schedule().after(pauseNs, () -> read.accept(node));
        }
    }

    private Map<Integer, Integer> drawPriorities(Membership members) {
        final Map<Integer, Integer> priorities = new TreeMap<>();
        members.members().forEach(member -> priorities.put(member.id(), random.nextInt(4)));
        return priorities;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles the outcome
    private void ask(SimNode<R> node, Object what, Function<RaftAgent<R>, CompletableFuture<ChangeOutcome>> call) {
        final SimProcess<R> process = node.process().orElseThrow();
        world.note(node.id(), "is asked for the lease or priorities ", what);
        process.rouse();
        process.onAccepted();
        call.apply(process.agent()).thenAccept(outcome -> process.onAnswered());
    }

    void stop() {
        stopped = true;
    }

    private Optional<SimNode<R>> leader() {
        return world.nodes().stream().filter(SimNode::leads).max(Comparator.comparingLong(SimLeases::termOf));
    }

    private static long termOf(SimNode<?> node) {
        return node.disk().currentTerm();
    }

    void onElected(SimNode<R> node) {
        newestTerm = Math.max(newestTerm, termOf(node));
    }

    /** Returns whether lease safety is waived, because a recent clock jump may have cut a voter's promise short. */
    boolean isWaived() {
        return wasWaivedWithin(0);
    }

    /** Returns whether {@link #isWaived} was true at any moment of the last {@code ns}. */
    boolean wasWaivedWithin(long ns) {
        return world.trueTime().hasJumpedWithin(ns + (long) (timeoutNs / SLOWEST));
    }

    boolean isHeldBy(SimNode<R> node) {
        return node.leads() && node.clock() < MemberAccess.of(node.process().orElseThrow().agent()).leaseEndNs();
    }

    /** Checks that no leader holds a lease once a later term has a leader. Must be called after every event. */
    void check() {
        for (int id = 0; id < world.nodes().size(); id++) {
            final SimNode<R> node = world.nodes().get(id);
            if (node.leads() && termOf(node) < newestTerm && isHeldBy(node) && !isWaived()) {
                throw new Violation("Lease Safety: n" + id + " holds a lease of term " + termOf(node) + ", and term "
                    + newestTerm + " has a leader");
            }
        }
    }

    /** Checks, in one run of eight, that a voter of the highest priority takes and keeps the healthy group's lead. */
    void requireBestToLead(Supplier<List<SimNode<R>>> members) {
        if (random.nextInt(8) != 0) {
            return;
        }
        leader().ifPresent(node -> {
            final Map<Integer, Integer> priorities =
                drawPriorities(node.process().orElseThrow().status().members().membership());
            priorities.replaceAll((id, priority) -> id == node.id() ? 0 : 1 + priority);
            ask(node, priorities, agent -> agent.setPriorities(priorities));
        });
        final long startNs = world.schedule().now();
        final long waitNs = world.nodes().stream().anyMatch(node -> node.disk().hasBeenFull()) ? STALL_WAIT_NS : 0;
        long restsSinceNs = startNs;
        final long termBefore = newestTerm;
        long term = newestTerm;
        while (world.schedule().now() - restsSinceNs < REST_TIMEOUTS * timeoutNs) {
            if (world.schedule().now() - startNs > waitNs + MAX_TIMEOUTS * timeoutNs) {
                throw new Violation("Priorities: after " + MAX_TIMEOUTS + " healthy election timeouts the best voter"
                    + " has not kept the lead; term " + newestTerm + " is led by "
                    + leader().flatMap(SimNode::process).map(process -> process.agent().status()));
            }
            world.runUntil(world.schedule().now() + timeoutNs);
            if (term != newestTerm || members.get().isEmpty() || leader().filter(this::isBest).isEmpty()) {
                term = newestTerm;
                restsSinceNs = world.schedule().now();
            }
        }
        world.count(Milestone.HAND_OVER_BY_PRIORITY, newestTerm - termBefore); // nothing else ends a healthy term
    }

    /** A voter that was wiped and started as a new member never votes again, and so cannot lead. */
    private boolean isBest(SimNode<R> leader) {
        final Membership members = leader.process().orElseThrow().status().members().membership();
        final int own = members.find(leader.id()).map(Member::priority).orElse(-1);
        return members.members().stream().noneMatch(
            member -> member.votes() && member.priority() > own && world.nodes().get(member.id()).disk().isVoter());
    }
}
