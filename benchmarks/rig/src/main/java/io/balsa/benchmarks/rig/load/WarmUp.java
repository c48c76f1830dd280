package io.balsa.benchmarks.rig.load;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.balsa.harness.Launch;
import io.balsa.harness.report.Spread;

/**
 * Warms a system in rounds of a second until it is steady: its rate has stopped rising and the compilers of this
 * JVM and of its servers are nearly idle. Each round runs all the loads that are measured later, so that none of them
 * meets cold code.
 */
public final class WarmUp {
    private static final long ROUND_NS = TimeUnit.SECONDS.toNanos(1);
    /** The median of so many rounds is compared with that of the rounds before them. */
    private static final int WINDOW = 3;
    private static final double MAX_RISE = 1.05;
    /** The part of the time for which all compiler threads together may be at work. */
    private static final double MAX_COMPILING = 0.15;
    /** Leaves the nodes enough time for their heartbeats. */
    private static final int COMPILERS_NICENESS = -10;

    private final long leastNs;
    private final long mostNs;
    private final List<Round> rounds = new ArrayList<>();
    private final ServerCompilers servers = new ServerCompilers();

    /**
     * Holds the figures of one round.
     *
     * @param rate      the geometric mean of the loads' operations a second
     * @param compiling the time that the compilers took, as a part of the round
     */
    record Round(long ns, double rate, double compiling) {
    }

    /** Lasts {@code leastNs} or longer. After {@code mostNs} it ends, steady or not. */
    public WarmUp(long leastNs, long mostNs) {
        this.leastNs = leastNs;
        this.mostNs = mostNs;
    }

    /**
     * Favours the optimising compilers, or ends that. Among many busy threads they get little time otherwise. Without
     * the rights of root this has no effect, and a warm-up takes longer.
     */
    public static void favourCompilers(boolean favoured) throws InterruptedException {
        Launch.of("renice", favoured ? COMPILERS_NICENESS : 0, "-p").with(ServerCompilers.optimisers()).succeeds();
    }

    public void run(List<Load> loads) throws Exception {
        while (!isOver()) {
            final long startNs = System.nanoTime();
            final long compiledNs = compiledNs();
            double logarithms = 0;
            for (Load load : loads) {
                final long fromNs = System.nanoTime();
                final long count = load.run(ROUND_NS / loads.size()).getTotalCount();
                logarithms += Math.log(1e9 * count / (System.nanoTime() - fromNs));
            }
            final long ns = System.nanoTime() - startNs;
            add(new Round(ns, Math.exp(logarithms / loads.size()), (double) (compiledNs() - compiledNs) / ns));
        }
    }

    private long compiledNs() {
        return TimeUnit.MILLISECONDS.toNanos(ManagementFactory.getCompilationMXBean().getTotalCompilationTime())
            + servers.busyNs();
    }

    void add(Round round) {
        rounds.add(round);
    }

    boolean isOver() {
        return ns() >= leastNs && (ns() >= mostNs || isSteady());
    }

    private boolean isSteady() {
        final int count = rounds.size();
        if (count < 2 * WINDOW) {
            return false;
        }
        final List<Round> last = rounds.subList(count - WINDOW, count);
        return rate(last) <= MAX_RISE * rate(rounds.subList(count - 2 * WINDOW, count - WINDOW))
            && Spread.of(last, Round::compiling).median() <= MAX_COMPILING;
    }

    private static double rate(List<Round> window) {
        return Spread.of(window, Round::rate).median();
    }

    private long ns() {
        return rounds.stream().mapToLong(Round::ns).sum();
    }

    /** Returns the figures that go with each cell measured after this warm-up. */
    public Map<String, Double> figures() {
        return Map.of("warmSeconds", ns() / 1e9, "steady", isSteady() ? 1.0 : 0.0);
    }
}
