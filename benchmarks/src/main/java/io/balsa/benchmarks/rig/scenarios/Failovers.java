package io.balsa.benchmarks.rig.scenarios;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.balsa.benchmarks.rig.load.CatchUp;

/**
 * Times how long a write waits after the leader is killed. Each kill waits for all members, since one during a member's
 * start would leave no majority, and would time the rest of that start.
 *
 * @param applied returns how far the members are, by group and member
 * @param write   retries until a write is answered, and returns the time of that answer
 * @param leader  returns the member that has answered last
 * @param kill    kills a member, and returns when it is gone
 * @param restart launches a member, and does not wait for it
 * @param clock   gives the time in nanoseconds
 */
record Failovers(Supplier<long[][]> applied, LongSupplier write, Callable<Integer> leader, IntConsumer kill,
                 Restart restart, LongSupplier clock) {
    /** Launches a killed member again. */
    interface Restart {
        void launch(int id) throws IOException, InterruptedException;
    }

    /** Kills the leader once the group has been complete for {@code rest}, and returns the caller's wait. */
    Duration next(Duration rest) throws Exception {
        new CatchUp(applied, write::getAsLong, clock).await();
        Thread.sleep(rest);
        write.getAsLong();
        final int killed = leader.call();
        final long killNs = clock.getAsLong();
        kill.accept(killed);
        final Duration wait = Duration.ofNanos(write.getAsLong() - killNs);
        restart.launch(killed);
        return wait;
    }
}
