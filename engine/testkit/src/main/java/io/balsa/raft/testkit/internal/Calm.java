package io.balsa.raft.testkit.internal;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.testkit.checks.Violation;

/**
 * Gives one overload trial access to a healthy group. A change of members or a hand-over that was requested during the
 * faults may still happen. So {@link #await} fails only if the members are unchanged, and {@link #require} only if the
 * leader is unchanged too.
 */
final class Calm<R> {
    /** The longest that a trial waits for anything, in election timeouts. */
    static final int PATIENCE = 60;

    private final SimWorld<R> world;
    private final long timeoutNs;
    private final List<SimNode<R>> members;
    private final SimNode<R> leader;
    private final LogEntry first;
    private final int elections;
    private boolean isOver;

    private Calm(SimWorld<R> world, long timeoutNs, List<SimNode<R>> members, SimNode<R> leader) {
        this.world = world;
        this.timeoutNs = timeoutNs;
        this.members = members;
        this.leader = leader;
        first = last();
        elections = world.elections();
    }

    /** Returns empty unless all members are up, have reached {@code level}, and follow the same member. */
    static <R> Optional<Calm<R>> of(SimWorld<R> world, long timeoutNs, List<SimNode<R>> members, int level) {
        return members.stream().filter(SimNode::leads).findFirst()
            .filter(leader -> members.stream().allMatch(node -> node.process().map(it -> it.agent().leadership())
                .filter(known -> known.level() >= level && known.leaderId() == leader.id()).isPresent()))
            .map(leader -> new Calm<>(world, timeoutNs, members, leader));
    }

    long timeoutNs() {
        return timeoutNs;
    }

    long patienceNs() {
        return PATIENCE * timeoutNs;
    }

    List<SimNode<R>> members() {
        return members;
    }

    SimNode<R> anyMember(RandomGenerator random) {
        return members.get(random.nextInt(members.size()));
    }

    /** Returns the member that led when the trial began. */
    SimNode<R> leader() {
        return leader;
    }

    /** Returns the last index that was committed when the trial began. */
    long firstIndex() {
        return first.index();
    }

    private LogEntry last() {
        return world.committed().get(world.committed().lastIndex());
    }

    /** Runs a step now, and eight times in each election timeout until the trial is over. */
    void repeat(Runnable step) {
        if (!isOver) {
            step.run();
            world.schedule().after(timeoutNs / 8, () -> repeat(step));
        }
    }

    void end() {
        isOver = true;
    }

    void pass(int timeouts) {
        world.runUntil(world.schedule().now() + timeouts * timeoutNs);
    }

    /** Runs the group until the condition holds. Returns false if the members change first. */
    boolean await(String otherwise, BooleanSupplier holds) {
        final long endNs = world.schedule().now() + patienceNs();
        while (!holds.getAsBoolean()) {
            if (last().configuration() != first.configuration()) {
                return false;
            }
            if (world.schedule().now() >= endNs) {
                throw new Violation("Progress: " + otherwise + " within " + PATIENCE + " election timeouts");
            }
            world.runUntil(world.schedule().now() + timeoutNs / 8);
        }
        return true;
    }

    /** Throws if {@code holds} is false, provided that the leader and the members are those of the trial's start. */
    void require(boolean holds, String otherwise) {
        if (!holds && world.elections() == elections && leader.leads()
            && last().configuration() == first.configuration()) {
            throw new Violation(otherwise);
        }
    }
}
