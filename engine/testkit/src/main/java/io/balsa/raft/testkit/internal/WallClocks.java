package io.balsa.raft.testkit.internal;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.spi.Timed;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.checks.Deciders;

/** Sets the wall clocks of a run wrong, steps them, corrects them, and checks that timers run on afterwards. */
final class WallClocks<R> {
    /** The furthest timer that is awaited, in election timeouts. It may fire {@link #LATEST} timeouts late. */
    private static final int MAX_TIMER = 20;
    private static final int LATEST = 20;
    private static final int STEPS = 6;
    private static final long NS_PER_MS = 1_000_000;

    private final SimWorld<R> world;
    private final Plan plan;
    private final RandomGenerator random;

    WallClocks(SimWorld<R> world, Plan plan) {
        this.world = world;
        this.plan = plan;
        random = new SplittableRandom(Mix.in(plan.seed(), 3));
    }

    /** Sets one server's clock wrong, by anything from milliseconds to a year, in every other run. */
    void turnOne() {
        if (random.nextBoolean()) {
            final long mostMs = 1L << random.nextInt(36);
            draw().turnClock(random.nextLong(-mostMs, mostMs));
        }
    }

    /** Plans steps of one clock in half of the runs, and of all clocks together in one run of eight. */
    void planSteps() {
        final int kind = random.nextInt(8);
        final List<SimNode<R>> stepped = kind == 0 ? world.nodes() : kind <= 4 ? List.of(draw()) : List.of();
        for (int step = 0; step < STEPS && !stepped.isEmpty(); step++) {
            final long mostMs = 1L << random.nextInt(36);
            final long wrongMs = random.nextInt(3) == 0 ? 0 : random.nextLong(-mostMs, mostMs);
            world.schedule().after(random.nextLong(plan.chaosNs()), () -> turn(stepped, wrongMs));
        }
    }

    /** Skips runs without a {@link Timed} machine, so that their transcripts show no clock steps. */
    private void turn(List<SimNode<R>> nodes, long wrongMs) {
        if (world.nodes().stream().anyMatch(node -> node.process().flatMap(SimProcess::timed).isPresent())) {
            nodes.forEach(node -> node.turnClock(wrongMs));
        }
    }

    private SimNode<R> draw() {
        return world.nodes().get(random.nextInt(world.nodes().size()));
    }

    /** Corrects all clocks, and requires that the next timer of each member fires though nobody writes. */
    void correctAndAwaitTimers(Supplier<List<SimNode<R>>> members) {
        turn(world.nodes(), 0);
        for (final SimNode<R> node : members.get()) {
            node.process().flatMap(SimProcess::timed).ifPresent(machine -> awaitTimer(node, machine));
        }
    }

    private void awaitTimer(SimNode<R> node, Timed machine) {
        final long dueMs = machine.wakeAt();
        final long leftMs = dueMs - machine.now();
        if (!machine.countsLifetimes() || machine.now() == 0 || leftMs > MAX_TIMER * plan.timeoutNs() / NS_PER_MS
            || !TrueTime.isMonotonic(world.committed().get(world.committed().lastIndex()))) {
            return;
        }
        final long endNs = world.schedule().now() + Math.max(0, leftMs) * NS_PER_MS + LATEST * plan.timeoutNs();
        final int life = node.lives();
        while (machine.now() < dueMs && machine.wakeAt() <= dueMs && node.isUp() && node.lives() == life) {
            if (world.schedule().now() > endNs) {
                if (!isMember(node)) {
                    return; // a change that was asked for earlier has removed it, so it gets no more entries
                }
                throw new Violation("Liveness: all clocks are right again, and a timer of n" + node.id() + " that was "
                    + leftMs + " ms away is still " + (dueMs - machine.now()) + " ms away after " + LATEST
                    + " election timeouts more");
            }
            world.runUntil(world.schedule().now() + plan.timeoutNs() / 4);
        }
    }

    /** Uses the committed configuration, so that a server that wrongly reports its removal still fails the check. */
    private boolean isMember(SimNode<R> node) {
        final LogEntry last = world.committed().get(world.committed().lastIndex());
        return Deciders.members(last.configuration()).members().stream().anyMatch(member -> member.id() == node.id());
    }
}
