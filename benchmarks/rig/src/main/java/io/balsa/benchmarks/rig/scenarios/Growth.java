package io.balsa.benchmarks.rig.scenarios;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.balsa.benchmarks.Group;
import io.balsa.benchmarks.rig.load.BlockingCallers;
import io.balsa.harness.report.Chart;
import io.balsa.harness.report.Spread;
import io.balsa.harness.report.Table;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What a commit costs as one thing grows and all others stay: members, bytes, waiting threads, entries in the log. All
 * members and callers in this JVM, callers on virtual threads in the blocking call. Prints a table and draws curves.
 */
public final class Growth {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final long WARM_NS = TimeUnit.SECONDS.toNanos(4);
    private static final long SETTLE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long MEASURE_NS = TimeUnit.SECONDS.toNanos(2);
    private static final int MEMBERS = 3;
    private static final int BYTES = 64;
    private static final int FILLING_THREADS = 1_000;

    /** What grows. */
    private enum Grows {
        MEMBERS("members", 3, 5, 7),
        BYTES("bytes of a command", 64, 256, 1_024, 4_096, 16_384, 65_536),
        THREADS("waiting virtual threads", 1, 10, 100, 1_000, 10_000),
        ENTRIES("entries in the log", 10_000, 100_000, 1_000_000, 10_000_000);

        private final String title;
        private final int[] steps;

        Grows(String title, int... steps) {
            this.title = title;
            this.steps = steps;
        }
    }

    private record Step(Grows grows, int amount) {
    }

    private record Figures(double p50us, double p99us, double perSecond) {
    }

    private final Map<Step, List<Figures>> found = new LinkedHashMap<>();
    private final int repeats;

    private Growth(int repeats) {
        this.repeats = repeats;
    }

    public static void run(Path picture, int repeats) throws Exception {
        final Growth growth = new Growth(repeats);
        growth.measure();
        growth.print();
        Files.writeString(picture, growth.picture());
    }

    private void measure() throws Exception {
        try (Group group = new Group(MEMBERS)) {
            load(group.awaitLeader(), FILLING_THREADS, BYTES, WARM_NS);
            load(group.awaitLeader(), 1, BYTES, WARM_NS);
        }
        for (int repeat = 0; repeat < repeats; repeat++) {
            for (final int members : Grows.MEMBERS.steps) {
                try (Group group = new Group(members)) {
                    step(Grows.MEMBERS, members, group, 1, BYTES);
                }
            }
            try (Group group = new Group(MEMBERS)) {
                for (final int bytes : Grows.BYTES.steps) {
                    step(Grows.BYTES, bytes, group, 1, bytes);
                }
                for (final int threads : Grows.THREADS.steps) {
                    step(Grows.THREADS, threads, group, threads, BYTES);
                }
            }
            try (Group group = new Group(MEMBERS)) {
                for (final int entries : Grows.ENTRIES.steps) {
                    fill(group.awaitLeader(), entries);
                    step(Grows.ENTRIES, entries, group, 1, BYTES);
                }
            }
        }
    }

    private void step(Grows grows, int amount, Group group, int threads, int bytes) throws Exception {
        final RaftNode<Void> leader = group.awaitLeader();
        load(leader, threads, bytes, SETTLE_NS);
        final Histogram took = load(leader, threads, bytes, MEASURE_NS);
        found.computeIfAbsent(new Step(grows, amount), any -> new ArrayList<>()).add(new Figures(
            took.getValueAtPercentile(50) / 1e3, took.getValueAtPercentile(99) / 1e3,
            took.getTotalCount() / (MEASURE_NS / 1e9)));
        System.err.printf(Locale.ROOT, "%s %,d: p50 %,d us%n", grows.title, amount,
            took.getValueAtPercentile(50) / 1_000);
    }

    private static void fill(RaftNode<Void> leader, int entries) throws Exception {
        while (leader.status().lastIndex() < entries) {
            load(leader, FILLING_THREADS, BYTES, SETTLE_NS);
        }
    }

    /** Lets so many threads commit one command after the other. */
    private static Histogram load(RaftNode<Void> leader, int threads, int bytes, long ns) throws Exception {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[bytes]);
        return new BlockingCallers(threads, (caller, number) -> {
            final Outcome<Void> outcome = leader.propose(command, 0, bytes, TIMEOUT);
            if (!(outcome instanceof Outcome.Committed<Void>)) {
                throw new IllegalStateException("a command was not committed: " + outcome);
            }
        }).run(ns);
    }

    private void print() {
        new Table<Step>()
            .text("what grows", step -> step.grows().title)
            .number("to", "%,.0f", Step::amount)
            .text("p50 us", step -> Spread.of(found.get(step), Figures::p50us).format("%,.0f"))
            .text("p99 us", step -> Spread.of(found.get(step), Figures::p99us).format("%,.0f"))
            .text("commits a second", step -> Spread.of(found.get(step), Figures::perSecond).format("%,.0f"))
            .print(System.out, found.keySet());
    }

    private String picture() {
        final List<Chart> charts = Arrays.stream(Grows.values()).map(grows -> {
            final Chart chart = new Chart("microseconds", grows.title);
            for (final int amount : grows.steps) {
                final List<Figures> figures = found.get(new Step(grows, amount));
                chart.point("p50", amount, Spread.of(figures, Figures::p50us).median());
                chart.point("p99", amount, Spread.of(figures, Figures::p99us).median());
            }
            return chart;
        }).toList();
        return Chart.beside("A commit, as one thing grows: else three members, 64 bytes, one thread", charts);
    }
}
