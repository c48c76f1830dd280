package io.balsa.benchmarks.rig.scenarios;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.balsa.benchmarks.NodeLogs;
import io.balsa.benchmarks.Scratch;
import io.balsa.benchmarks.Tally;
import io.balsa.benchmarks.Tally.Add;
import io.balsa.benchmarks.Tally.Command;
import io.balsa.benchmarks.rig.load.Span;
import io.balsa.harness.report.Table;
import io.balsa.node.LocalGroup;
import io.balsa.raft.RaftEvent;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import org.HdrHistogram.Histogram;
import org.pcollections.TreePMap;

/**
 * Measures what snapshots of a large state do to the latency of typed {@code submit}, for a persistent map and for one
 * that is copied.
 *
 * <p>Three members in this JVM take their snapshots by themselves. Commands go to random accounts at a fixed rate, and
 * each is timed from when it was due. It counts as "during" if it was under way while any member froze or wrote.
 */
public final class SnapshotPause {
    private static final int SECONDS_BETWEEN = 8;
    /** Includes the first snapshot, whose code is cold, and whose turns are a guess. */
    private static final int WARM_SECONDS = SECONDS_BETWEEN * 3 / 2;
    /** About what a command takes in the log. */
    private static final int ENTRY_BYTES = 92;
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Queue<Span> busy = new ConcurrentLinkedQueue<>();
    private final Histogram freezes = new Histogram(3);
    private final Histogram writes = new Histogram(3);
    private final int rate;
    private final int accounts;

    /** Says whether the state is a persistent map, or a map that is copied for each snapshot. */
    public enum Form {
        PERSISTENT, COPIED
    }

    private record Row(String commands, Histogram took) {
    }

    private SnapshotPause(int rate, int accounts) {
        this.rate = rate;
        this.accounts = accounts;
    }

    /** Prints two rows for the form, and a line about its snapshots. Each form needs a fresh heap, so a JVM. */
    public static void run(Form form, int seconds, int rate, int accounts) {
        NodeLogs.warningsOnly();
        System.out.printf(Locale.ROOT, "%,d accounts, %,d commands a second for %d s%n%n", accounts, rate, seconds);
        System.out.println(new SnapshotPause(rate, accounts).measure(form, seconds));
    }

    /** Prints the rows, and returns a line about the snapshots. */
    private String measure(Form form, int seconds) {
        final String name = form.name().toLowerCase(Locale.ROOT);
        try (Scratch scratch = new Scratch();
             LocalGroup<TypedNode<Command, Long>> group = LocalGroup.start(3, scratch.resolve("group"), member -> {
                 member.raft(raft -> raft.snapshotEveryBytes((long) SECONDS_BETWEEN * rate * ENTRY_BYTES)
                     .electionTimeout(Duration.ofSeconds(1))); // the members still to be filled stop this JVM
                 final TypedNode<Command, Long> node =
                     form == Form.COPIED ? TypedNode.start(member, new Copied()) : TypedNode.start(member, new Kept());
                 node.raft().addListener((event, at) -> note(event));
                 return node;
             })) {
            System.gc(); // moves the accounts to where a service that has run for long has them
            final long[] tookNs = new long[(WARM_SECONDS + seconds) * rate];
            final long collectedMs = collectorMs();
            final long startNs = load(group.leader(), tookNs);
            final Histogram usual = new Histogram(3);
            final Histogram during = new Histogram(3);
            for (int i = WARM_SECONDS * rate; i < tookNs.length; i++) {
                final long dueNs = dueNs(startNs, i);
                (isBusy(dueNs, dueNs + tookNs[i]) ? during : usual).recordValue(tookNs[i]);
            }
            print(name, List.of(new Row("usual", usual), new Row("during a snapshot", during)));
            return String.format(Locale.ROOT, "%n%s: %d snapshots; the median freeze took %.3f ms and the median write"
                + " %.0f ms; the collector took %d ms", name, writes.getTotalCount(),
                freezes.getValueAtPercentile(50) / 1e6, writes.getValueAtPercentile(50) / 1e6,
                collectorMs() - collectedMs);
        }
    }

    /** Sends the commands, each from a virtual thread of its own, and returns when the first was due. */
    private long load(TypedNode<Command, Long> leader, long[] tookNs) {
        final SplittableRandom random = new SplittableRandom(1);
        final Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();
        final long startNs = System.nanoTime();
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < tookNs.length; i++) {
                final int number = i;
                final long dueNs = dueNs(startNs, i);
                final Add add = new Add(nameOf(random.nextInt(accounts)), 5);
                while (dueNs - System.nanoTime() > 0) {
                    LockSupport.parkNanos(dueNs - System.nanoTime());
                }
                callers.execute(() -> {
                    try {
                        leader.submit(add, TIMEOUT).orElseThrow();
                        tookNs[number] = System.nanoTime() - dueNs;
                    } catch (RuntimeException e) {
                        failures.add(e);
                    }
                });
            }
        }
        if (!failures.isEmpty()) {
            throw new IllegalStateException(failures.size() + " commands failed: lower the rate", failures.peek());
        }
        return startNs;
    }

    private long dueNs(long startNs, int number) {
        return startNs + number * SECOND_NS / rate;
    }

    private boolean isBusy(long fromNs, long toNs) {
        return busy.stream().anyMatch(span -> span.toNs() - fromNs >= 0 && toNs - span.fromNs() >= 0);
    }

    private synchronized void note(RaftEvent event) {
        if (event instanceof RaftEvent.SnapshotTaken taken) {
            final long nowNs = System.nanoTime();
            busy.add(new Span(nowNs - taken.took().toNanos(), nowNs));
            writes.recordValue(taken.took().toNanos());
        }
    }

    private synchronized void noteFreeze(Span span) {
        busy.add(span);
        freezes.recordValue(span.ns());
    }

    private static long collectorMs() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
            .mapToLong(GarbageCollectorMXBean::getCollectionTime).sum();
    }

    private static void print(String form, List<Row> rows) {
        new Table<Row>()
            .text("state", row -> form)
            .text("commands", Row::commands)
            .number("count", "%,.0f", row -> row.took().getTotalCount())
            .number("p50 ms", "%.2f", row -> row.took().getValueAtPercentile(50) / 1e6)
            .number("p99 ms", "%.1f", row -> row.took().getValueAtPercentile(99) / 1e6)
            .number("p99.9 ms", "%.1f", row -> row.took().getValueAtPercentile(99.9) / 1e6)
            .number("longest ms", "%.1f", row -> row.took().getMaxValue() / 1e6)
            .print(System.out, rows);
    }

    private static String nameOf(int account) {
        return "account-" + account;
    }

    private TreeMap<String, Long> filled() {
        final TreeMap<String, Long> sums = new TreeMap<>();
        for (int account = 0; account < accounts; account++) {
            sums.put(nameOf(account), 1_000L + account);
        }
        return sums;
    }

    /** Runs the README's machine, with all accounts from the start. */
    private final class Kept implements TypedMachine<Command, Long, TreePMap<String, Long>> {
        private final Tally tally = new Tally();

        Kept() {
            tally.restore(TreePMap.fromSortedMap(filled()));
        }

        @Override
        public Long apply(Command command) {
            return tally.apply(command);
        }

        @Override
        public TreePMap<String, Long> snapshot() {
            final long fromNs = System.nanoTime();
            final TreePMap<String, Long> state = tally.snapshot();
            noteFreeze(new Span(fromNs, System.nanoTime()));
            return state;
        }

        @Override
        public void restore(TreePMap<String, Long> state) {
            tally.restore(state);
        }
    }

    /** Keeps the same sums in a map that each snapshot copies. */
    private final class Copied implements TypedMachine<Command, Long, Map<String, Long>> {
        private TreeMap<String, Long> sums = filled();

        @Override
        public Long apply(Command command) {
            return switch (command) {
                case Add(String name, long amount) -> sums.merge(name, amount, Long::sum);
            };
        }

        @Override
        public Map<String, Long> snapshot() {
            final long fromNs = System.nanoTime();
            final Map<String, Long> copy = new TreeMap<>(sums);
            noteFreeze(new Span(fromNs, System.nanoTime()));
            return copy;
        }

        @Override
        public void restore(Map<String, Long> state) {
            sums = new TreeMap<>(state);
        }
    }
}
