package io.balsa.benchmarks.rig.scenarios;

import java.time.Duration;
import java.util.function.LongSupplier;

import io.balsa.benchmarks.rig.load.CatchUp;

/**
 * Times how long a write waits after the leader is killed. Each kill waits for all members, since a kill during a
 * member's start would leave no majority, and would time the rest of that start.
 *
 * @param group    the members and their caller
 * @param downtime how long a killed member stays down
 * @param clock    gives the time in nanoseconds
 */
record Failovers(Group group, Duration downtime, LongSupplier clock) {
    /** jgroups-raft resends missed entries only after a second without writes, and a new JVM needs time to compile. */
    private static final Duration REST = Duration.ofSeconds(3);
    /** A write resets heartbeat timers. Steps of this length spread the kills over heartbeats of 30, 50 and 100 ms. */
    private static final long STAGGER_MS = 37;

    /** Drives three members and their caller. */
    interface Group {
        /** Retries until a write is answered, and returns the time of that answer. */
        long write();

        /** Writes nothing for that time, and keeps the caller's session alive. */
        void idle(Duration time) throws InterruptedException;

        /** Returns how far each member has applied the log. */
        long[] applied();

        /** Returns the member that has answered last. */
        int leader() throws Exception;

        /** Returns when the member is gone. */
        void kill(int id);

        /** Launches the member, and does not wait for it. */
        void start(int id) throws Exception;
    }

    /**
     * Waits for all members, kills the leader, and starts it again. Returns the caller's wait for the kill with this
     * number, and throws if a member has not returned.
     */
    Duration time(int kill) throws Exception {
        new CatchUp(() -> new long[][] {group.applied()}, this::restAndWrite, clock).await();
        restAndWrite();
        group.idle(Duration.ofMillis(kill * STAGGER_MS % 1000));
        final int leader = group.leader();
        final long killNs = clock.getAsLong();
        group.kill(leader);
        final Duration wait = Duration.ofNanos(group.write() - killNs);
        group.idle(downtime);
        group.start(leader);
        return wait;
    }

    private long restAndWrite() throws InterruptedException {
        group.idle(REST);
        return group.write();
    }
}
