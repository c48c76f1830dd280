package io.balsa.client.internal;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.RequestLink;
import io.balsa.raft.spi.Causes;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Threads;
import io.balsa.raft.spi.TransportException;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link ClientAgent} over a link, for callers on any thread. The agent has no thread to wake: a caller or the
 * link's thread runs it at once, or leaves its task to the thread that is running it. One thread waits for the timers.
 */
public final class ClientRunner implements AutoCloseable {
    /** A request has been repeated many times by then. */
    private static final Duration LATEST_ANSWER = Duration.ofSeconds(60);
    private static final long NEVER = Long.MAX_VALUE;
    private static final String CLOSED = "the client is closed";
    /** How long {@link #close} waits for commands and queries, for the sessions, and for the callers' futures. */
    private static final long COMMANDS_NS = 5_000_000_000L;
    private static final long SESSIONS_NS = 1_000_000_000;
    private static final long FUTURES_NS = 1_000_000_000;
    private static final long LOOK_NS = 100_000;

    private final RequestLink link;
    private final ClientAgent agent;
    private final ForkJoinPool pool;
    private final GatheringExecutor futures;
    private final Thread timer;
    private final long startedNs = System.nanoTime();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    /** The calls of {@link #wake} that are still to be served; the one that raises it from 0 serves them. */
    private final AtomicInteger wakes = new AtomicInteger();
    private final AtomicLong timerDueNs = new AtomicLong(NEVER);
    private volatile boolean closed;

    /** Starts a client, which owns the link from here on. */
    public ClientRunner(RequestLink link, List<Endpoint> addresses, String group) {
        this.link = link;
        agent = new ClientAgent(addresses, group, new LinkWire(), this::nowNs,
            new SplittableRandom(new SecureRandom().nextLong()));
        pool = new ForkJoinPool(Math.max(2, Runtime.getRuntime().availableProcessors()), owner -> {
            final ForkJoinWorkerThread thread = ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(owner);
            thread.setName(group + "-client-future");
            return thread;
        }, null, true);
        futures = new GatheringExecutor(pool);
        timer = Thread.ofPlatform().daemon().name(group + "-client-timer").start(this::keepTime);
    }

    /** Returns what completes the callers' futures. Its threads end when idle, so it works after {@link #close} too. */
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

    /** Waits for a future of {@link #call}, which ends by its own timeout. Throws {@link RaftException}. */
    public static <T extends @Nullable Object> T await(CompletableFuture<T> outcome) {
        try {
            return outcome.get();
        } catch (InterruptedException e) {
            outcome.cancel(false);
            Thread.currentThread().interrupt();
            throw new RaftException("the caller was interrupted before the group answered", e);
        } catch (ExecutionException e) { // anew, for the caller's stack
            throw new RaftException(e.getCause() instanceof RaftException refusal
                ? String.valueOf(refusal.getMessage()) : Causes.of(e.getCause()), e.getCause());
        }
    }

    /** Returns {@code dependent}, whose cancellation cancels {@code source} from now on. */
    @SuppressWarnings("FutureReturnValueIgnored") // cancelling cannot fail
    public static <T extends @Nullable Object> CompletableFuture<T> cancelling(CompletableFuture<?> source,
                                                                               CompletableFuture<T> dependent) {
        dependent.whenComplete((value, thrown) -> source.cancel(false));
        return dependent;
    }

    /** Has the agent do its work, as after a new command of a stream. */
    public void wake() {
        if (wakes.getAndIncrement() == 0) {
            for (int seen = 1; seen != 0; seen = wakes.addAndGet(-seen)) {
                runAgent();
            }
        }
    }

    private void execute(Runnable task) {
        tasks.add(task);
        wake();
    }

    private void runAgent() {
        futures.gather();
        try {
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
            }
            agent.doWork();
        } catch (RuntimeException | Error e) { // the agent's state is in doubt, and its callers must not wait
            wakes.incrementAndGet();
            tasks.add(() -> agent.end("the client has stopped: " + Causes.of(e) + "; open another"));
        }
        futures.release();
        final long dueNs = agent.dueNs();
        if (dueNs < timerDueNs.get()) {
            timerDueNs.set(dueNs);
            LockSupport.unpark(timer);
        }
    }

    private void keepTime() {
        while (!closed) {
            final long dueNs = timerDueNs.get();
            final long leftNs = dueNs - nowNs();
            if (leftNs > 0) {
                LockSupport.parkNanos(this, leftNs);
                Thread.interrupted(); // with the mark no wait would last
            } else if (timerDueNs.compareAndSet(dueNs, NEVER)) {
                wake();
            }
        }
    }

    private long nowNs() {
        return System.nanoTime() - startedNs;
    }

    /** Waits for the answers, unless the caller is interrupted or runs the agent, as a codec of replies does. */
    private void awaitAnswers() {
        final CompletableFuture<ClientAgent.Closing> closing = new CompletableFuture<>();
        execute(() -> closing.complete(agent.closeStreams(CLOSED)));
        if (closed || futures.isGathering()) {
            return;
        }
        try {
            closing.thenCompose(ClientAgent.Closing::answered).get(COMMANDS_NS, TimeUnit.NANOSECONDS);
            closing.thenCompose(ClientAgent.Closing::left).get(SESSIONS_NS, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // the commands without an outcome become unknown, and their sessions expire
        }
    }

    /**
     * Waits until the agent has passed its last outcomes to the pool, and the pool has completed their futures. Unlike
     * {@link ForkJoinPool#awaitQuiescence}, this runs no caller's action, which might take any time.
     */
    private void awaitFutures() {
        if (futures.isGathering() || pool.equals(ForkJoinTask.getPool())) {
            return;
        }
        final long endNs = nowNs() + FUTURES_NS;
        while ((wakes.get() != 0 || !pool.isQuiescent()) && nowNs() < endNs
            && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(this, LOOK_NS);
        }
    }

    /** Gives the streams and queries some seconds to end, then ends all requests, and closes the link. */
    @Override
    public void close() {
        awaitAnswers();
        execute(() -> agent.end(CLOSED));
        closed = true;
        LockSupport.unpark(timer);
        link.close();
        if (Thread.currentThread() != timer) {
            Threads.join(timer);
        }
        awaitFutures();
    }

    private final class LinkWire implements Wire {
        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // silence is the requester's to handle
        public Runnable send(Endpoint port, byte[] request, Consumer<byte[]> onAnswer) {
            final CompletableFuture<byte[]> question = link.ask(port, request, LATEST_ANSWER);
            question.whenComplete((answer, thrown) -> {
                if (thrown == null) {
                    execute(() -> onAnswer.accept(answer));
                } else if (thrown instanceof TransportException) {
                    execute(() -> agent.end(thrown.getMessage() + "; open another client"));
                }
            });
            return () -> question.cancel(false);
        }

        @Override
        public boolean isTransferring(Endpoint port) {
            return link.isTransferring(port);
        }
    }
}
