package io.balsa.benchmarks;

import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandStream;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.StateMap;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import org.agrona.collections.LongArrayList;

/**
 * Measures the tail of one member with a large {@link StateMap}, during its snapshots and between them. The JVM's flags
 * choose the collector and the heap, so this is a program of its own.
 *
 * <p>Each command changes one record at random. The commands go in bursts, and a burst is timed from when it was due
 * until its last reply. A snapshot lasts from its request until the one that it displaces is deleted.
 *
 * <p>Two snapshots go first and do not count. The compiler is busy during the first, and ZGC collects without need
 * until it has forgotten how fast the state was filled.
 */
public final class SnapshotTail {
    private static final String USAGE = "usage: SnapshotTail KEYS COMMANDS_PER_MS SNAPSHOTS PAUSE_MS, all whole numbers"
        + " from 1; 0 commands keep 1,024 in flight";
    private static final int WRONG_USE = 2;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int WARM_SNAPSHOTS = 2;
    private static final int OPENED_AT_ONCE = 1000;
    private static final int FULL_BURST = 128;
    private static final int FULL_BURSTS_IN_FLIGHT = 8;

    /** Keeps numbered accounts, and counts their changes. The command n changes one, and -n opens the next n. */
    static final class Book implements TypedMachine<Integer, Long, FrozenMap<String, Account>> {
        private final StateMap<String, Account> accounts = StateMap.of(String.class, Account.class);
        private long applied;

        @Override
        public Long apply(Integer number) {
            if (number < 0) {
                IntStream.range(accounts.size(), accounts.size() - number).forEach(this::change);
                return 0L;
            }
            applied++;
            return change(number);
        }

        private long change(int number) {
            return accounts.compute(Keys.name(number), (name, old) -> Account.after(old, name, 1)).balance();
        }

        @Override
        public FrozenMap<String, Account> snapshot() {
            return accounts.freeze();
        }

        @Override
        public void restore(FrozenMap<String, Account> state) {
            accounts.restore(state);
        }

        @Override
        public long stateHash() {
            return accounts.hash();
        }
    }

    /** Holds the times of the bursts that were due in one kind of period, and the length of those periods. */
    private static final class Times {
        private final LongArrayList bursts = new LongArrayList();
        private long nanos;

        synchronized void add(long burstNanos) {
            bursts.addLong(burstNanos);
        }

        synchronized double millisAt(double quantile) {
            final long[] sorted = bursts.toLongArray();
            Arrays.sort(sorted);
            return (double) sorted[(int) Math.ceil(quantile * sorted.length) - 1] / MILLISECOND;
        }

        synchronized void print(PrintStream out, String name, int burst) {
            out.printf(Locale.ROOT, "%-8s %7.1f %11.0f %7.2f %7.1f %7.1f %7.1f%n", name, nanos / 1e9,
                bursts.size() * 1e6 * burst / nanos, millisAt(0.5), millisAt(0.99), millisAt(0.999), millisAt(1));
        }
    }

    private final int keys;
    private final boolean isPaced;
    private final int burst;
    private final SplittableRandom random = new SplittableRandom(1);
    private final Queue<CompletableFuture<?>> inFlight = new ArrayDeque<>();
    private long dueNanos;
    private long sent;

    private SnapshotTail(int keys, int commandsPerMs) {
        this.keys = keys;
        this.isPaced = commandsPerMs > 0;
        this.burst = isPaced ? commandsPerMs : FULL_BURST;
    }

    public static void main(String[] args) {
        System.exit(run(List.of(args), System.out, System.err));
    }

    /** Returns the exit status. */
    static int run(List<String> args, PrintStream out, PrintStream err) {
        if (!String.join(" ", args).matches("N (0|N) N N".replace("N", "[1-9][0-9]{0,8}"))) {
            err.println(USAGE);
            return WRONG_USE;
        }
        final int[] numbers = args.stream().mapToInt(Integer::parseInt).toArray();
        new SnapshotTail(numbers[0], numbers[1]).measure(numbers[2], numbers[3] * MILLISECOND, out);
        return 0;
    }

    private void measure(int snapshots, long pauseNanos, PrintStream out) {
        NodeLogs.warningsOnly();
        final Book book = new Book();
        final Times during = new Times();
        final Times between = new Times();
        try (Scratch scratch = new Scratch();
             TypedNode<Integer, Long> node = TypedNode.start(BalsaNode.development(scratch.resolve("node"))
                 .raft(raft -> raft.snapshotEveryBytes(0)), book)) {
            final CommandStream<Integer, Long> stream = node.stream();
            fill(node, out);
            dueNanos = System.nanoTime();
            for (int done = 0; done < WARM_SNAPSHOTS; done++) {
                cycle(node, stream, new Times(), new Times(), pauseNanos / 4);
            }
            for (int done = 0; done < snapshots; done++) {
                cycle(node, stream, during, between, pauseNanos);
            }
            inFlight.forEach(CompletableFuture::join);
            final long applied = node.read(() -> book.applied, TIMEOUT);
            if (applied != sent) {
                throw new IllegalStateException("the member has applied " + applied + " of " + sent + " commands");
            }
        }
        out.println("         seconds thousands/s  p50 ms     p99   p99.9 longest");
        during.print(out, "during", burst);
        between.print(out, "between", burst);
        out.printf(Locale.ROOT, "p99.9 during : between = %.2f%n", during.millisAt(0.999) / between.millisAt(0.999));
    }

    private void fill(TypedNode<Integer, Long> node, PrintStream out) {
        for (int left = keys; left > 0; left -= OPENED_AT_ONCE) {
            node.submit(-Math.min(left, OPENED_AT_ONCE), TIMEOUT).orElseThrow();
        }
        System.gc(); // only a collection shows the size of the state
        out.printf(Locale.ROOT, "JDK %s, %s; %,d records take %,d MiB of %,d%n", System.getProperty("java.version"),
            ManagementFactory.getGarbageCollectorMXBeans().getFirst().getName(), keys,
            ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20,
            Runtime.getRuntime().maxMemory() >> 20);
    }

    private void cycle(TypedNode<Integer, Long> node, CommandStream<Integer, Long> stream, Times during, Times between,
                       long pauseNanos) {
        final CompletableFuture<?> snapshot = node.raft().takeSnapshot();
        load(stream, during, snapshot::isDone);
        snapshot.join();
        final long endNanos = dueNanos + pauseNanos;
        load(stream, between, () -> dueNanos - endNanos >= 0);
    }

    private void load(CommandStream<Integer, Long> stream, Times times, BooleanSupplier isOver) {
        final long startNanos = dueNanos;
        do {
            awaitTurn();
            final long burstDueNanos = dueNanos;
            inFlight.add(send(stream).thenRun(() -> times.add(System.nanoTime() - burstDueNanos)));
        } while (!isOver.getAsBoolean());
        times.nanos += dueNanos - startNanos;
    }

    /** Waits until the next burst is due, and leaves that time in {@code dueNanos}. */
    private void awaitTurn() {
        while (!inFlight.isEmpty()
            && (inFlight.element().isDone() || (!isPaced && inFlight.size() == FULL_BURSTS_IN_FLIGHT))) {
            inFlight.remove().join();
        }
        dueNanos = isPaced ? dueNanos + MILLISECOND : System.nanoTime();
        while (dueNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(dueNanos - System.nanoTime());
        }
    }

    /** Sends one burst, and returns the outcome of its last command. A stream applies its commands in order. */
    @SuppressWarnings("FutureReturnValueIgnored") // the count of applied commands covers the others
    private CompletableFuture<?> send(CommandStream<Integer, Long> stream) {
        for (int left = burst; left > 1; left--) {
            stream.submitAsync(random.nextInt(keys), TIMEOUT);
        }
        sent += burst;
        return stream.submitAsync(random.nextInt(keys), TIMEOUT);
    }
}
