package io.balsa.benchmarks.rig.scenarios;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.balsa.benchmarks.Group;
import io.balsa.benchmarks.rig.load.BlockingCallers;
import io.balsa.harness.report.Spread;
import io.balsa.harness.report.Table;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadOutcome;
import io.balsa.raft.Reading;
import org.HdrHistogram.Histogram;

/**
 * What a read costs the leader, and its caller, as reads move away from it. Three members and the callers in this JVM,
 * callers on virtual threads in the blocking call; the processor time is that of the leader's own threads.
 */
public final class ReadPlaces {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration AGE = Duration.ofMillis(100);
    private static final long WARM_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long MEASURE_NS = TimeUnit.SECONDS.toNanos(2);
    private static final int[] CALLERS = {8, 64, 512};

    /** Where reads go, and how new a state they want. */
    private enum Place {
        LEADER("at the leader"),
        SPREAD("at all members in turn, linearizable"),
        FOLLOWERS("at the followers, linearizable"),
        AGED("at the followers, at most 100 ms old");

        private final String title;

        Place(String title) {
            this.title = title;
        }

        private Reading reading() {
            return switch (this) {
                case LEADER -> Reading.LEADER;
                case SPREAD, FOLLOWERS -> Reading.ANYWHERE;
                case AGED -> Reading.atMost(AGE);
            };
        }

        private List<RaftNode<Void>> nodes(List<RaftNode<Void>> all, RaftNode<Void> leader) {
            return switch (this) {
                case LEADER -> List.of(leader);
                case SPREAD -> all;
                case FOLLOWERS, AGED -> all.stream().filter(node -> node != leader).toList();
            };
        }
    }

    private record Row(int callers, Place place) {
    }

    private record Figures(double p50, double perSecond, double leaderUs) {
    }

    private ReadPlaces() {
    }

    public static void run(int repeats) throws Exception {
        final Map<Row, List<Figures>> found = new LinkedHashMap<>();
        try (Group group = new Group(3)) {
            for (final Place place : Place.values()) {
                load(group, place, CALLERS[1], WARM_NS);
            }
            for (int repeat = 1; repeat <= repeats; repeat++) {
                for (final int callers : CALLERS) {
                    System.err.println("repeat " + repeat + " of " + repeats + ": " + callers + " callers");
                    for (final Place place : Place.values()) {
                        found.computeIfAbsent(new Row(callers, place), any -> new ArrayList<>())
                            .add(load(group, place, callers, MEASURE_NS));
                    }
                }
            }
        }
        new Table<Row>()
            .text("callers", Row::callers)
            .text("reads", row -> row.place().title)
            .text("p50 us", row -> Spread.of(found.get(row), Figures::p50).format("%,.0f"))
            .text("reads a second", row -> Spread.of(found.get(row), Figures::perSecond).format("%,.0f"))
            .text("the leader's CPU us each", row -> Spread.of(found.get(row), Figures::leaderUs).format("%,.2f"))
            .print(System.out, found.keySet());
    }

    private static Figures load(Group group, Place place, int callerCount, long ns) throws Exception {
        final RaftNode<Void> leader = group.awaitLeader();
        final List<RaftNode<Void>> nodes = place.nodes(group.nodes(), leader);
        final long cpuBeforeNs = cpuNs(leader);
        final Histogram took = new BlockingCallers(callerCount, (caller, number) -> {
            final ReadOutcome outcome = nodes.get(caller % nodes.size()).awaitReadable(place.reading(), TIMEOUT);
            if (!(outcome instanceof ReadOutcome.Readable)) {
                throw new IllegalStateException("a read was not answered: " + outcome);
            }
        }).run(ns);
        return new Figures(took.getValueAtPercentile(50) / 1e3, took.getTotalCount() / (ns / 1e9),
            (cpuNs(leader) - cpuBeforeNs) / 1e3 / took.getTotalCount());
    }

    /** Sums the threads that carry the node's name. */
    private static long cpuNs(RaftNode<Void> node) {
        final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        final String name = node.name() + "-";
        long sum = 0;
        for (final long id : threads.getAllThreadIds()) {
            final ThreadInfo info = threads.getThreadInfo(id);
            if (info != null && info.getThreadName().startsWith(name)) {
                sum += Math.max(0, threads.getThreadCpuTime(id));
            }
        }
        return sum;
    }
}
