package io.balsa.raft.testkit.internal;

import java.util.concurrent.Executor;

import io.balsa.raft.shared.VirtualStandby;
import io.balsa.raft.testkit.checks.Violation;

/**
 * Lets calls of one process's state machine take virtual time. Such a call executes at once, but the loop is taken from
 * it, as a real node's standby thread would take it. The duty cycles continue, and receive the call's result when its
 * time has passed.
 */
final class SlowCalls implements VirtualStandby {
    private final SimWorld<?> world;
    private final SimNode<?> node;
    private final Executor offLoop;
    private final Runnable wake;
    private Loop loop;
    /** The duration of the slow call that began in this cycle, or 0. */
    private long takenNs;

    SlowCalls(SimWorld<?> world, SimNode<?> node, Executor offLoop, Runnable wake) {
        this.world = world;
        this.node = node;
        this.offLoop = offLoop;
        this.wake = wake;
    }

    @Override
    public void execute(Runnable task) {
        offLoop.execute(task);
    }

    @Override
    public void watch(Loop agents) {
        loop = agents;
    }

    /** Returns the node's clock, plus the share of a slow call's duration that even a slow clock will have counted. */
    @Override
    public long nowNs() {
        return node.clock() + takenNs - takenNs / 8;
    }

    /** Makes the state machine's current call take {@code ns} of virtual time. */
    void spend(long ns) {
        if (!loop.take()) {
            throw new Violation("n" + node.id() + " calls its state machine where the loop cannot be taken");
        }
        takenNs = ns;
        world.note(node.id(), "begins a call of ns ", ns);
        world.count(Milestone.SLOW_CALL, 1);
    }

    /** Returns whether a slow call began in this cycle, and if so withholds its result for its duration. */
    boolean afterCycle() {
        if (takenNs == 0) {
            return false;
        }
        loop.holdResult();
        world.schedule().after(takenNs, () -> {
            loop.releaseResult();
            wake.run();
        });
        takenNs = 0;
        return true;
    }
}
