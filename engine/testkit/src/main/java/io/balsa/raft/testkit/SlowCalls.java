package io.balsa.raft.testkit;

import java.util.concurrent.Executor;

import io.balsa.raft.spi.VirtualStandby;
import io.balsa.raft.testkit.checks.Violation;

/**
 * Lets calls of one process's state machine take virtual time. Such a call runs at once and loses the loop, as it would
 * to the standby thread. The node's cycles go on without it, and get its result when its time is over.
 */
final class SlowCalls implements VirtualStandby {
    private final SimWorld<?> world;
    private final SimNode<?> node;
    private final Executor offLoop;
    private final Runnable wake;
    private Loop loop;
    /** The length of the call that has lost the loop in this cycle, or 0. */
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

    /** The caller of a slow call reads the time of its return, which even a slow clock has reached by then. */
    @Override
    public long nowNs() {
        return node.clock() + takenNs - takenNs / 8;
    }

    /** Makes the call that runs now last this long. */
    void spend(long ns) {
        if (!loop.take()) {
            throw new Violation("n" + node.id() + " calls its state machine where the loop cannot be taken");
        }
        takenNs = ns;
        world.note(node.id(), "begins a call of ns ", ns);
        world.count(Milestone.SLOW_CALL, 1);
    }

    /** Ends a cycle. If a call has lost the loop in it, holds that call's result back and returns true. */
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
