package io.balsa.client.internal.admin;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.balsa.client.internal.IdleFirstPool;
import io.balsa.client.shared.Downloads;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.Leadership;
import io.balsa.raft.OpenSnapshot;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.shared.PoolGuard;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.shared.call.ChangeFence;
import io.balsa.raft.shared.member.NodeAccess;
import io.balsa.raft.spi.RaftException;

/** Administers a {@link RaftNode}. Its threads begin with a request, and end when they are idle. */
final class RunningMember implements AdministeredMember {
    /** One for each backup that waits for the disk, and some for status and hand-over. */
    private static final int THREADS = Downloads.MAX_OPEN + 4;
    private static final int MAX_WAITING = 1024;
    /** The engine ends a hand-over by itself, within a few election timeouts. */
    private static final Duration HAND_OVER = Duration.ofMinutes(10);

    private final RaftNode<?> node;
    private final NodeAccess<?> access;
    private final ThreadPoolExecutor threads;
    /** The JDK's timer never ends, and keeps the class loader of its first caller. */
    private final ScheduledThreadPoolExecutor timer;

    RunningMember(RaftNode<?> node) {
        this.node = node;
        access = NodeAccess.of(node);
        final ThreadFactory factory = Thread.ofPlatform().daemon().name(node.name() + "-admin").factory();
        threads = new IdleFirstPool(THREADS, MAX_WAITING, Duration.ofSeconds(2), factory);
        threads.setRejectedExecutionHandler((task, pool) -> {
            throw new RaftException(MAX_WAITING + " requests of administration wait at " + node.name()
                + " already; ask again later");
        });
        timer = new ScheduledThreadPoolExecutor(1, factory, new ThreadPoolExecutor.DiscardPolicy());
        timer.setKeepAliveTime(2, TimeUnit.SECONDS);
        PoolGuard.protect(timer);
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    @Override
    public Leadership leadership() {
        return node.leadership();
    }

    @Override
    public CompletableFuture<ReadOutcome> readable(Reading reading) {
        return node.readableAsync(reading);
    }

    @Override
    public CompletableFuture<ChangeOutcome> change(WantedChange change, ChangeFence fence) {
        return switch (change) {
            case WantedChange.OfMembers members -> access.change(members.change(), fence);
            case WantedChange.OfLease lease -> access.setLease(lease.length(), fence);
            case WantedChange.OfPriorities ranks -> access.setPriorities(ranks.priorities(), fence);
            case WantedChange.OfVersion raise -> access.raiseVersion(raise.version(), fence);
        };
    }

    @Override
    public CompletableFuture<Optional<String>> handOver(int to, long term) {
        return aside(() -> node.leadership().term() != term ? Optional.of("it has lost the lead")
            : node.handOver(to < 0 ? OptionalInt.empty() : OptionalInt.of(to), HAND_OVER));
    }

    @Override
    public CompletableFuture<Long> takeSnapshot() {
        return node.takeSnapshot();
    }

    @Override
    public RaftStatus status() {
        return node.status();
    }

    @Override
    public RaftMetrics.Versions versions() {
        return node.metrics().versions();
    }

    @Override
    public Optional<ChangeFence> changeFence() {
        return access.changeFence();
    }

    @Override
    public Optional<OpenSnapshot> openSnapshot() {
        return access.openSnapshot();
    }

    @Override
    public <T> CompletableFuture<T> aside(Supplier<T> work) {
        final CompletableFuture<T> result = new CompletableFuture<>();
        threads.execute(ThreadGuard.ending(() -> {
            if (!result.isCancelled()) {
                result.complete(work.get());
            }
        }, result::completeExceptionally));
        return result;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // nobody waits for the task
    public void after(Duration delay, Runnable task) {
        timer.schedule(ThreadGuard.resuming(task, PoolGuard::warn), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void dropDelayed() {
        timer.shutdown();
    }
}
