package io.balsa.benchmarks.rig.scenarios.groups;

import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.balsa.benchmarks.rig.load.Subject;

/** Records when each member of a group has applied its latest command. */
final class ApplyTimes {
    static final String LEADER = "leaderMs";
    static final String LATER = "laterMs";

    private final long[] counts = new long[Subject.NODES];
    private final long[] appliedNs = new long[Subject.NODES];

    synchronized void onApplied(int member, long count, long nowNs) {
        counts[member] = count;
        appliedNs[member] = nowNs;
        notifyAll();
    }

    /** Returns when all members have applied {@code count} commands, and throws after the timeout. */
    synchronized void await(long count, Duration timeout) throws InterruptedException {
        final long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (Arrays.stream(counts).anyMatch(applied -> applied < count)) {
            final long leftNs = deadlineNs - System.nanoTime();
            if (leftNs <= 0) {
                throw new IllegalStateException("the members have applied " + Arrays.toString(counts) + " of " + count);
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNs);
        }
    }

    /** Returns the times from the call to the leader's apply, and from there to the last follower's. */
    synchronized Map<String, Double> figures(int leader, long calledNs) {
        final long laterNs = IntStream.range(0, Subject.NODES).filter(member -> member != leader)
            .mapToLong(member -> appliedNs[member] - appliedNs[leader]).max().orElseThrow();
        return Map.of(LEADER, (appliedNs[leader] - calledNs) / 1e6, LATER, laterNs / 1e6);
    }
}
