package io.balsa.benchmarks.rig.scenarios.groups;

import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Waits until each group has a leader, and no host leads two groups more than another. */
final class EvenLeaders {
    /** Outlasts two rounds of a host's hand-overs. */
    private static final long STABLE_NS = TimeUnit.MILLISECONDS.toNanos(2500);
    private static final int LIMIT_SECONDS = 90;
    private static final int POLL_MS = 100;

    private EvenLeaders() {
    }

    /** Returns when the even counts have stayed the same for a while, with the time at which they were first seen. */
    static long await(int groups, Supplier<double[]> leadersOfHosts) throws InterruptedException {
        return awaitAtMost(LIMIT_SECONDS, groups, leadersOfHosts).orElseThrow(() -> new IllegalStateException(
            "after " + LIMIT_SECONDS + " s the hosts lead " + Arrays.toString(leadersOfHosts.get()) + " of " + groups
                + " groups; use an idle machine, or lower --groups"));
    }

    /** Waits as {@link #await} does, and returns nothing once {@code seconds} have passed. */
    static OptionalLong awaitAtMost(int seconds, int groups, Supplier<double[]> leadersOfHosts)
        throws InterruptedException {
        final long startNs = System.nanoTime();
        long sinceNs = startNs;
        double[] last = {};
        while (System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(seconds)) {
            final double[] counts = leadersOfHosts.get();
            final DoubleSummaryStatistics all = Arrays.stream(counts).summaryStatistics();
            if (all.getSum() != groups || all.getMax() - all.getMin() > 1 || !Arrays.equals(counts, last)) {
                sinceNs = System.nanoTime();
            } else if (System.nanoTime() - sinceNs >= STABLE_NS) {
                return OptionalLong.of(sinceNs);
            }
            last = counts;
            Thread.sleep(POLL_MS);
        }
        return OptionalLong.empty();
    }
}
