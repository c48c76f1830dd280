package io.balsa.client.internal.caller;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.RequestLink;
import io.balsa.client.ClientException;
import io.balsa.client.ClientException.Kind;
import io.balsa.client.shared.HostAddresses;
import io.balsa.raft.FuturePool;
import io.balsa.raft.spi.Causes;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Threads;
import io.balsa.raft.spi.TransportException;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link ClientAgent} over a link, for callers on any thread. The agent has no thread to wake: a caller or the
 * link's thread runs it at once, or leaves its task to the thread that is running it; see {@link AgentExecutor}.
 */
public final class ClientRunner {
    /** Lets the longest message cross a path of 8 KiB a second. The requester gives up most attempts far sooner. */
    private static final Duration LATEST_ANSWER = Duration.ofMinutes(10);
    private static final long NEVER = Long.MAX_VALUE;
    private static final long POLL_INTERVAL_NS = 100_000;

    private final RequestLink link;
    private final HostAddresses hosts;
    private final ClientAgent agent;
    private final FuturePool.Share share;
    private final GatheringExecutor futures;
    private final Thread timer;
    private final long startedNs = System.nanoTime();
    private final AgentExecutor executor;
    private final AtomicLong timerDueNs = new AtomicLong(NEVER);

    /** Takes the thread that calls {@link #keepTime} whenever it is unparked. */
    ClientRunner(RequestLink link, List<Endpoint> addresses, SharedPorts shared, String group, FuturePool pool,
                 Executor relief, HostAddresses hosts, Thread timer) {
        this.link = link;
        this.hosts = hosts;
        this.timer = timer;
        agent = new ClientAgent(addresses, shared, group, new LinkWire(), this::nowNs,
            new SplittableRandom(new SecureRandom().nextLong()));
        share = new FuturePool.Share(pool);
        futures = new GatheringExecutor(share);
        executor = new AgentExecutor(this::runAgent, relief);
    }

    /** Returns what completes the callers' futures. Its threads end when idle, so it works after closing too. */
    public Executor futures() {
        return futures;
    }

    /**
     * Begins a call of the agent.
     *
     * @return completes on the thread that runs the agent then, so what is chained to it must be short. Cancelling it
     *         cancels the agent's future
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the actions pass every result on
    public <T extends @Nullable Object> CompletableFuture<T> call(Function<ClientAgent, CompletableFuture<T>> call) {
        final CompletableFuture<T> told = new CompletableFuture<>();
        if (!isRunByCaller()) {
            executor.awaitRoom();
        }
        execute(() -> {
            try {
                final CompletableFuture<T> outcome = call.apply(agent);
                outcome.whenComplete((value, thrown) -> {
                    if (thrown == null) {
                        told.complete(value);
                    } else {
                        told.completeExceptionally(thrown instanceof CompletionException ? thrown.getCause() : thrown);
                    }
                });
                told.whenComplete((value, thrown) -> {
                    if (told.isCancelled()) {
                        execute(() -> outcome.cancel(false));
                    }
                });
            } catch (RuntimeException | Error e) {
                told.completeExceptionally(e);
            }
        });
        return told;
    }

    /** Waits for a future of {@link #call}, which ends by its own timeout. Throws {@link ClientException}. */
    public static <T extends @Nullable Object> T await(CompletableFuture<T> outcome) {
        try {
            return outcome.get();
        } catch (InterruptedException e) {
            outcome.cancel(false);
            Thread.currentThread().interrupt();
            throw new ClientException(Kind.INTERRUPTED, "the caller was interrupted before the group answered", e);
        } catch (ExecutionException e) { // anew, for the caller's stack
            final Throwable cause = e.getCause();
            throw new ClientException(cause instanceof ClientException failed ? failed.kind() : Kind.FAILED,
                cause instanceof RaftException ? String.valueOf(cause.getMessage()) : Causes.of(cause), cause);
        }
    }

    /** Has the agent do its work, as after a new command of a stream. */
    public void wake() {
        executor.wake();
    }

    private void execute(Runnable task) {
        executor.execute(task);
    }

    private void runAgent() {
        futures.gather();
        try {
            executor.runTasks();
            agent.doWork();
        } catch (RuntimeException | Error e) { // the agent's state is in doubt, and its callers must not wait
            execute(() -> agent.end("the client has stopped: " + Causes.of(e) + "; open another"));
        }
        futures.release();
        final long dueNs = agent.dueNs();
        if (dueNs < timerDueNs.get()) {
            timerDueNs.set(dueNs);
            LockSupport.unpark(timer);
        }
    }

    /** Runs the agent if it is due, and returns how long the timer's thread may wait. */
    long keepTime() {
        final long dueNs = timerDueNs.get();
        final long leftNs = dueNs - nowNs();
        if (leftNs <= 0 && timerDueNs.compareAndSet(dueNs, NEVER)) {
            wake();
        }
        return leftNs;
    }

    private long nowNs() {
        return System.nanoTime() - startedNs;
    }

    CompletableFuture<ClientAgent.Closing> closeStreams(String why) {
        return call(own -> CompletableFuture.completedFuture(own.closeStreams(why)));
    }

    void onCrashHint(Endpoint port) {
        execute(() -> agent.requester().onCrashHint(port));
    }

    void end(String why) {
        execute(() -> agent.end(why));
    }

    boolean isRunByCaller() {
        return futures.isGathering();
    }

    /** Waits until the agent has passed its last outcomes to the pool, and the pool has completed their futures. */
    void awaitFutures(long deadlineNs) {
        while (executor.isRunning() && System.nanoTime() - deadlineNs < 0) {
            Threads.pause(POLL_INTERVAL_NS);
        }
        share.await(deadlineNs - System.nanoTime());
    }

    private final class LinkWire implements Wire {
        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // silence is the requester's to handle
        public Attempt send(Endpoint port, byte[] request, Consumer<byte[]> onAnswer) {
            final CompletableFuture<byte[]> question = link.ask(port, request, LATEST_ANSWER);
            question.whenComplete((answer, thrown) -> {
                if (thrown == null) {
                    execute(() -> onAnswer.accept(answer));
                } else if (thrown instanceof TransportException) {
                    execute(() -> agent.end(thrown.getMessage() + "; open another client"));
                }
            });
            return new Attempt() {
                @Override
                public void giveUp() {
                    question.cancel(false);
                }

                @Override
                public boolean isInTransit() {
                    return link.isInTransit(question);
                }
            };
        }

        @Override
        public List<Endpoint> addressesOf(Endpoint port) {
            return hosts.of(port);
        }

        @Override
        public boolean isTransferring(Endpoint port) {
            return link.isTransferring(port);
        }

        @Override
        public Optional<String> unreachableReason(Endpoint port) {
            return link.obstacle(port);
        }
    }
}
