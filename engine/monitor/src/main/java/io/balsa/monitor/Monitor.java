package io.balsa.monitor;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.balsa.monitor.shared.JobProgress;
import io.balsa.monitor.shared.StoreUsage;
import io.balsa.monitor.shared.WorkerLoad;
import io.balsa.raft.PortMetrics;
import io.balsa.raft.RaftListener;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.RaftNode;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.PoolGuard;
import io.balsa.raft.shared.PortHealth;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.shared.member.NodeAccess;
import org.jspecify.annotations.NullMarked;

/**
 * Samples a node's metrics once a second, for {@link MonitorServer}, {@link MicrometerMetrics} and health checks. They
 * are served from the last sample, so their requests never reach the node's loop. Any thread may call it.
 *
 * <pre>{@code
 * Monitor monitor = Monitor.of(node).directory(dir).start();
 * }</pre>
 */
@NullMarked
public final class Monitor implements AutoCloseable {
    private static final long PERIOD_MS = 1_000;
    private static final long DISK_PERIOD_MS = 5_000;
    private static final long SPREAD_MS = 500;
    private static final long OUTDATED_NS = TimeUnit.SECONDS.toNanos(30);
    /**
     * Measures the directories of hosted members, since a disk that hangs would keep the carriers of virtual threads.
     * Each monitor queues one task at most, and the thread ends when idle.
     */
    private static final Executor DISKS = PoolGuard.protect(new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(), Thread.ofPlatform().daemon().name("balsa-monitor-disks").factory()));

    private final RaftNode<?> node;
    private final Supplier<RaftMetrics> readings;
    private final CompletableFuture<Optional<String>> ended;
    private final List<Consumer<MetricSink>> sources;
    private final Optional<Supplier<List<JobProgress>>> jobs;
    private final Supplier<Optional<List<WorkerLoad>>> workers;
    private final Supplier<Optional<String>> unreadiness;
    private final Optional<Supplier<StoreUsage>> store;
    private final Optional<String> clusterName;
    private final History history = new History();
    private final Events events = new Events();
    private final RaftListener listener = (event, at) -> {
        history.onEvent(event, at);
        events.onEvent(event, at);
    };
    private final HealthCheck check = new HealthCheck();
    private final List<Runnable> subscribers = new CopyOnWriteArrayList<>();
    private final List<VirtualRounds> hostedRounds = new CopyOnWriteArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    /** Serializes sampling. */
    private final Lock reading = new ReentrantLock();
    private volatile boolean hasFailed;
    private volatile Sample sample;
    private volatile long sampledNs = System.nanoTime();
    private volatile Optional<DiskUsage> disk = Optional.empty();

    /**
     * Collects what a monitor shows beside its node. Each source runs beside the state machine, so it must not read a
     * mutable state.
     */
    public static final class Builder {
        private static final Supplier<Optional<String>> ALWAYS_READY = Optional::empty;

        private final RaftNode<?> node;
        private final List<Consumer<MetricSink>> sources = new ArrayList<>();
        private Supplier<RaftMetrics> readings;
        private Optional<Path> directory = Optional.empty();
        private Optional<Supplier<List<JobProgress>>> jobs = Optional.empty();
        private Supplier<Optional<List<WorkerLoad>>> workers = Optional::empty;
        private Supplier<Optional<String>> unreadiness = ALWAYS_READY;
        private Optional<Supplier<StoreUsage>> store = Optional.empty();
        private Optional<String> clusterName = Optional.empty();

        private Builder(RaftNode<?> node) {
            this.node = Objects.requireNonNull(node, "node");
            readings = node::metrics;
        }

        /** Replaces the node's own readings, for a test. */
        Builder readings(Supplier<RaftMetrics> source) {
            readings = source;
            return this;
        }

        /** Names the node's directory. Without it, free space and the lengths of files are left out. */
        public Builder directory(Path dir) {
            if (!Files.isDirectory(dir)) {
                throw new IllegalArgumentException(dir + " is no directory; give the one that the node runs in");
            }
            directory = Optional.of(dir);
            return this;
        }

        /** Adds metrics of the service. The source is called by any thread, and on a host it must not wait. */
        public Builder metrics(Consumer<MetricSink> source) {
            sources.add(Objects.requireNonNull(source, "source"));
            return this;
        }

        /** Adds the metrics of the node's client port, as in {@code clientPort(() -> port.metrics(node))}. */
        public Builder clientPort(Supplier<PortMetrics> source) {
            Objects.requireNonNull(source, "source");
            return metrics(sink -> PortSeries.write(source.get(), sink));
        }

        /**
         * Adds the service's jobs to the page, oldest first. The source is called by any thread.
         *
         * @hidden
         */
        public Builder jobs(Supplier<List<JobProgress>> source) {
            jobs = Optional.of(source);
            return this;
        }

        /**
         * Adds the service's workers to the page, while this node knows them. The source is called by any thread.
         *
         * @hidden
         */
        public Builder workers(Supplier<Optional<List<WorkerLoad>>> source) {
            workers = source;
            return this;
        }

        /**
         * Adds a store's keys, fill and clients to the page. The source is called by any thread.
         *
         * @hidden
         */
        public Builder store(Supplier<StoreUsage> source) {
            store = Optional.of(source);
            return this;
        }

        /** Names the cluster on the page, which otherwise shows its id, and the name of a hosted group. */
        public Builder clusterName(String name) {
            clusterName = Optional.of(name);
            return this;
        }

        /**
         * Sets a readiness check: {@code source} returns why the service cannot serve, or empty if it can. The source
         * is called once a second and must not wait. Any client may see the reason. The last call counts, and warns
         * when it replaces another.
         */
        public Builder unreadyWhen(Supplier<Optional<String>> source) {
            if (!unreadiness.equals(ALWAYS_READY)) {
                GuardedLogger.of(Monitor.class).log(System.Logger.Level.WARNING, "unreadyWhen was called again for "
                    + node.name() + ": the earlier source is dropped; join all reasons in one source");
            }
            unreadiness = Objects.requireNonNull(source, "source");
            return this;
        }

        /**
         * Starts sampling, on daemon threads that end with the node or with {@link Monitor#close}. Those of a hosted
         * member are virtual.
         */
        public Monitor start() {
            final Monitor monitor = new Monitor(this);
            node.addListener(monitor.listener);
            monitor.repeat("monitor", PERIOD_MS, monitor::refresh);
            // The disk is measured on its own thread, since the other metrics matter most when the disk hangs.
            directory.ifPresent(dir -> monitor.repeat("disk", DISK_PERIOD_MS, () -> monitor.measure(dir)));
            return monitor;
        }
    }

    private Monitor(Builder builder) {
        node = builder.node;
        readings = builder.readings;
        ended = node.ended();
        sources = List.copyOf(builder.sources);
        jobs = builder.jobs;
        workers = builder.workers;
        unreadiness = builder.unreadiness;
        store = builder.store;
        clusterName = builder.clusterName.or(NodeAccess.of(node)::hostedGroup);
        final RaftMetrics first = readings.get();
        sample = new Sample(Instant.now(), first, first, Health.STARTING);
    }

    /** Returns a builder for the monitor of a running node. */
    public static Builder of(RaftNode<?> node) {
        return new Builder(node);
    }

    private void repeat(String name, long periodMs, Runnable task) {
        final String threadName = node.name() + "-" + name;
        final AtomicBoolean warned = new AtomicBoolean();
        final Runnable round = () -> runOnce(task, warned);
        if (group().isPresent()) {
            final VirtualRounds rounds =
                new VirtualRounds(threadName, round, () -> pauseMs(periodMs), this::isLastRound, this::onFailure);
            hostedRounds.add(rounds);
            rounds.run();
        } else {
            Thread.ofPlatform().daemon().name(threadName)
                .start(ThreadGuard.resuming(() -> keepRunning(round, periodMs), this::onFailure));
        }
    }

    private boolean isLastRound() {
        return ended.isDone() || hasFailed;
    }

    private void keepRunning(Runnable round, long periodMs) {
        try {
            boolean last;
            do {
                last = isLastRound();
                round.run();
            } while (!last && !closed.await(pauseMs(periodMs), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            throw new IllegalStateException("its thread was interrupted", e);
        }
    }

    private void runOnce(Runnable task, AtomicBoolean warned) {
        try {
            task.run();
        } catch (RuntimeException | Error e) { // of the service's sources or registry; health must stay current
            if (!warned.get()) {
                GuardedLogger.of(Monitor.class).log(System.Logger.Level.WARNING,
                    node.name() + ": reading the metrics failed, so some are outdated; this is logged once", e);
                warned.set(true);
            }
        }
    }

    private void onFailure(Throwable thrown) {
        hasFailed = true;
        GuardedLogger.of(Monitor.class).log(System.Logger.Level.ERROR, node.name() + ": the monitor has stopped ("
            + Causes.of(thrown) + "), so /live fails; restart the process", thrown);
    }

    /**
     * Returns the time until a multiple of the period by the wall clock, so that all members measure the same seconds.
     * Each hosted group adds an offset of its own, so that the readings reach the host's loop one by one.
     */
    private long pauseMs(long periodMs) {
        final long offsetMs = group().map(name -> new SplittableRandom(name.hashCode()).nextLong(SPREAD_MS)).orElse(0L);
        return periodMs - (System.currentTimeMillis() - offsetMs) % periodMs;
    }

    private void measure(Path dir) {
        // Unlike a CompletableFuture, this task needs no memory to fail.
        final FutureTask<Optional<DiskUsage>> usage = new FutureTask<>(() -> DiskUsage.of(dir));
        if (group().isPresent()) {
            DISKS.execute(usage);
        } else {
            usage.run();
        }
        try {
            disk = usage.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void refresh() {
        reading.lock();
        try {
            read();
        } finally {
            reading.unlock();
        }
    }

    private void read() {
        final RaftMetrics now;
        final Health ofNode;
        try {
            now = readings.get();
            ofNode = check.judge(now, System.nanoTime());
        } catch (LinkageError e) { // A class that met a full heap at its first use fails every later reading too.
            onFailure(e);
            return;
        }
        final Sample next = new Sample(Instant.now(), now, sample.now(),
            ofNode.ready() ? unreadiness.get().map(Health::notReady).orElse(ofNode) : ofNode);
        sample = next;
        sampledNs = System.nanoTime();
        history.add(next);
        events.onPeers(now.status().role(), now.status().peers(), next.at());
        store().ifPresent(usage -> events.onStore(usage, next.at()));
        subscribers.forEach(Runnable::run);
    }

    /** Returns what the probes {@code /live} and {@code /ready} answer. */
    public Health health() {
        return health(System.nanoTime());
    }

    Health health(long nowNs) {
        if (ended.isDone()) {
            return Health.STOPPED;
        }
        if (isClosed()) {
            return Health.notReady("stopping");
        }
        if (hasFailed) {
            return Health.MONITOR_FAILED;
        }
        if (PortHealth.hasFailedFor(node)) {
            return Health.PORT_FAILED;
        }
        return nowNs - sampledNs > OUTDATED_NS ? Health.notReady("the monitor has no recent reading") : sample.health();
    }

    /**
     * Writes the metrics of the node and of the service to {@code sink}. A hosted member's metrics get the label
     * {@code group}.
     */
    public void collect(MetricSink sink) {
        final MetricSink labelled = group().<MetricSink>map(name -> new GroupSink(name, sink)).orElse(sink);
        new RaftSeries(sample.now(), labelled).write(health(), history.sawDivergence(sample.at()), disk);
        sources.forEach(source -> source.accept(labelled));
    }

    Optional<String> group() {
        return NodeAccess.of(node).hostedGroup();
    }

    boolean isClosed() {
        return closed.getCount() == 0;
    }

    /** Returns the tasks that run after each reading, for adding and removing. */
    List<Runnable> subscribers() {
        return subscribers;
    }

    Sample sample() {
        return sample;
    }

    History history() {
        return history;
    }

    Events events() {
        return events;
    }

    Optional<String> clusterName() {
        return clusterName;
    }

    Optional<StoreUsage> store() {
        return store.map(Supplier::get);
    }

    Optional<DiskUsage> disk() {
        return disk;
    }

    Optional<List<JobProgress>> jobs() {
        return jobs.map(Supplier::get);
    }

    Optional<List<WorkerLoad>> workers() {
        return workers.get();
    }

    /** Stops sampling. The node goes on, and counts as not ready from now on. */
    @Override
    public void close() {
        closed.countDown();
        hostedRounds.forEach(VirtualRounds::stop);
        node.removeListener(listener);
    }
}
