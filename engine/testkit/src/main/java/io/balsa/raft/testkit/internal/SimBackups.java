package io.balsa.raft.testkit.internal;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Asks followers for snapshots, again and again, and makes views slow to write until the faults end. */
final class SimBackups<R> implements SimWorkload<R> {
    /** The longest that a view takes, in election timeouts: long enough for its member to fall behind. */
    private static final int MAX_TIMEOUTS = 12;

    private final SimWorld<R> world;
    private final long timeoutNs;
    private final RandomGenerator random;
    private boolean stopped;

    SimBackups(SimWorld<R> world, long timeoutNs) {
        this.world = world;
        this.timeoutNs = timeoutNs;
        random = world.newRandom();
    }

    @Override
    public void start() {
        world.schedule().after(random.nextLong(2 * timeoutNs), () -> {
            if (!stopped) {
                final SimNode<R> node = world.nodes().get(random.nextInt(world.nodes().size()));
                node.process().filter(process -> process.isAwake() && !node.leads()).ifPresent(process -> {
                    process.wake();
                    final CompletableFuture<Long> unused = process.agent().takeSnapshot();
                });
                start();
            }
        });
    }

    /** Returns how much longer than usual the view that is frozen now takes to write. */
    long drawViewNs() {
        return stopped ? 0 : random.nextLong(MAX_TIMEOUTS * timeoutNs);
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public void requireService(Supplier<List<SimNode<R>>> members) {
        // The recovery has already shown that no view blocks a restore.
    }
}
