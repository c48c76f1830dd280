package io.balsa.benchmarks.rig.scenarios.overload;

import static io.balsa.benchmarks.rig.scenarios.overload.OverloadPlan.duration;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

import io.balsa.benchmarks.hosts.Throttle;
import io.balsa.harness.report.Spread;
import io.balsa.harness.report.Table;
import io.balsa.raft.spi.RaftException;
import org.agrona.CloseHelper;

/** Measures what a group completes when it is offered several times what it can serve, and how soon it recovers. */
public final class Overload implements AutoCloseable {
    static final Table<Row> TABLE = bestRates()
        .text("load", row -> String.valueOf(row.times()).replaceAll("\\.0$", "") + " x")
        .spread("offered", "%.1f", row -> row.all(Figures::offered))
        .spread("completed in time", "%.2f", row -> row.all(Figures::completed))
        .spread("run by the machine", "%.2f", row -> row.all(Figures::run))
        .spread("refused %", "%.0f", row -> row.all(one -> 100 * one.refused()))
        .spread("unknown %", "%.0f", row -> row.all(one -> 100 * one.unknown()))
        .spread("entries or runs each", "%.2f", row -> row.all(Figures::workEach))
        .spread("elections", "%.0f", row -> row.all(Figures::elections))
        .spread("recovery s", "%.2f", row -> row.all(Figures::recoverySeconds));

    private static final Duration SETTLING = Duration.ofMillis(250);
    private static final Duration BEST_WINDOW = Duration.ofSeconds(1);
    private static final long PROBE_PAUSE_NS = 5_000_000;

    private final OverloadPlan plan;
    private final Way way;
    private final LoadedGroup group;
    private final Arrivals arrivals;
    private final LightProbe probe;
    /** Is null while the callers run freely. */
    private Throttle throttle;

    /**
     * Holds the figures of one load. Rates are multiples of the best one.
     *
     * @param run      the calls of the machine, whether or not a caller still waited
     * @param workEach log entries, or runs of the query, for each completed call
     */
    record Figures(double offered, double completed, double run, double refused, double unknown, double workEach,
                   long elections, double recoverySeconds) {
        /** Takes what the group has done within the window. */
        static Figures of(Way way, double best, Window window, SlowGroup.Counts done, long elections,
                          double recoverySeconds) {
            final long calls = way == Way.QUERY ? done.queries() : done.commands();
            final long work = way == Way.QUERY ? done.queries() : done.entries();
            return new Figures(window.perSecond(window.begun()) / best, window.perSecond(window.completed()) / best,
                window.perSecond(calls) / best, window.refusedShare(), window.unknownShare(),
                each(work, window.completed()), elections, recoverySeconds);
        }
    }

    /** Holds the rounds of one load, which is {@code times} the best of the closed loops. */
    record Row(Way way, boolean hasKeys, List<Double> closedLoops, double times, List<Figures> rounds) {
        double[] all(ToDoubleFunction<Figures> figure) {
            return rounds.stream().mapToDouble(figure).toArray();
        }
    }

    private Overload(OverloadPlan plan, Way way, LoadedGroup group) {
        this.plan = plan;
        this.way = way;
        this.group = group;
        try {
            final Entrance entrance = group.entrance(way, plan.clients);
            final Entrance apart = group.entrance(way, 1);
            final AtomicLong probes = new AtomicLong();
            arrivals = new Arrivals(entrance, plan.callNs(), plan.timeout());
            probe = new LightProbe(
                () -> apart.call(probes.getAndIncrement(), plan.callNs(), plan.timeout())
                    .join() == Entrance.Ending.ANSWERED,
                () -> SlowGroup.parkUntil(System.nanoTime() + PROBE_PAUSE_NS), System::nanoTime);
            warmUp(entrance, plan, plan.outstanding);
            System.err.printf(Locale.ROOT, "%s: the usual latency is %.1f ms%n", way, probe.calibrate() / 1e6);
            if (plan.isThrottled()) {
                throttle = new Throttle(ProcessHandle.current().pid(), plan.runMs);
            }
        } catch (RuntimeException e) {
            group.close();
            throw e;
        }
    }

    private static Table<Row> bestRates() {
        return new Table<Row>()
            .text("way", Row::way)
            .text("keys", row -> row.hasKeys() ? "yes" : "no")
            .text("closed loop, a second", row -> Spread.of(row.closedLoops(), Double::doubleValue).format("%,.0f"))
            .number("best rate", "%,.0f", row -> Collections.max(row.closedLoops()));
    }

    /**
     * Prints each load on standard error, and the table on standard output.
     *
     * @param groups starts a group, with keys or without
     */
    public static void run(OverloadPlan plan, Function<Boolean, LoadedGroup> groups) {
        final Table<Row> table = plan.times.isEmpty() ? bestRates() : TABLE;
        System.out.println(table.header());
        try {
            for (Way way : plan.ways) {
                for (boolean hasKeys : plan.keys()) {
                    measure(plan, way, hasKeys, groups).forEach(row -> System.out.println(table.line(row)));
                }
            }
        } catch (RaftException | IllegalStateException | UncheckedIOException e) {
            System.err.println("rig: " + e.getMessage());
            System.exit(1);
        }
    }

    /** Makes calls that take no time, so that the compiler meets many. */
    static void warmUp(Entrance entrance, OverloadPlan plan, int outstanding) {
        final Arrivals quick = new Arrivals(entrance, 0, plan.timeout());
        quick.closedLoop(outstanding, quick.window(Duration.ZERO, duration(plan.warmUpSeconds)));
    }

    /** Returns a row for each load. A group that fails to recover is replaced, with its backlog. */
    private static List<Row> measure(OverloadPlan plan, Way way, boolean hasKeys,
                                     Function<Boolean, LoadedGroup> groups) {
        final List<Double> closedLoops = new ArrayList<>();
        final Map<Double, List<Figures>> found = new LinkedHashMap<>();
        final int loads = plan.rounds * plan.times.size();
        for (int load = 0; closedLoops.isEmpty() || load < loads;) {
            try (Overload overload = new Overload(plan, way, groups.apply(hasKeys))) {
                while (closedLoops.size() < plan.rounds) {
                    closedLoops.add(overload.closedLoop());
                }
                if (loads == 0) {
                    return List.of(new Row(way, hasKeys, closedLoops, 0, List.of()));
                }
                Figures figures;
                do {
                    final double times = SlowGroup.pick(plan.times, load++);
                    figures = overload.offer(times, Collections.max(closedLoops));
                    found.computeIfAbsent(times, any -> new ArrayList<>()).add(figures);
                    System.err.println("load " + load + " of " + loads + ": " + TABLE
                        .line(new Row(way, hasKeys, closedLoops, times, List.of(figures)))
                        .replaceAll("\\*\\*| \\(.*?\\)", ""));
                } while (load < loads && Double.isFinite(figures.recoverySeconds()));
            }
        }
        return plan.times.stream().map(times -> new Row(way, hasKeys, closedLoops, times, found.get(times))).toList();
    }

    /** Returns the calls a second. */
    private double closedLoop() {
        final Window window = arrivals.window(SETTLING, BEST_WINDOW);
        arrivals.closedLoop(plan.outstanding, window);
        if (window.completed() == 0) {
            throw new IllegalStateException("the group completed no " + way + " in time with " + plan.outstanding
                + " under way; lower --outstanding or --call-us, or raise --timeout");
        }
        return window.perSecond(window.completed());
    }

    /** The window opens after two timeouts: at twice the best rate, a queue without a bound is too long by then. */
    private Figures offer(double times, double best) {
        final SlowGroup.Counts before = group.counts();
        final Window window = arrivals.window(plan.timeout().multipliedBy(2), duration(plan.windowSeconds));
        final CompletableFuture<Void> ended = arrivals.openLoop(times * best, window);
        SlowGroup.parkUntil(window.fromNs());
        final SlowGroup.Counts first = group.counts();
        SlowGroup.parkUntil(window.toNs());
        final SlowGroup.Counts done = group.counts().since(first);
        final double recoverySeconds = probe.recovery(window.toNs(), duration(plan.recoveryCapSeconds).toNanos());
        ended.completeOnTimeout(null, 2 * plan.timeout().toNanos(), TimeUnit.NANOSECONDS).join();
        return Figures.of(way, best, window, done, group.counts().since(before).term(), recoverySeconds);
    }

    static double each(long work, long calls) {
        return calls == 0 ? Double.POSITIVE_INFINITY : (double) work / calls;
    }

    @Override
    public void close() {
        CloseHelper.closeAll(throttle, group);
    }
}
