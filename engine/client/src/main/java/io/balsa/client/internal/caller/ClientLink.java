package io.balsa.client.internal.caller;

import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.client.ClientException;
import io.balsa.client.ClientException.Kind;
import io.balsa.client.shared.HostAddresses;
import io.balsa.raft.shared.Cleanup;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.shared.member.FuturePool;

/** Holds what the clients of several groups share: a link, ports, a thread for timers, and a pool for futures. */
public final class ClientLink {
    private static final String CLOSED = "the client is closed";
    /** How long closing waits for commands and queries, for the sessions, and for the callers' futures. */
    private static final long COMMANDS_NS = 5_000_000_000L;
    private static final long SESSIONS_NS = 1_000_000_000;
    private static final long FUTURES_NS = 1_000_000_000;

    private final RequestLink link;
    private final List<Endpoint> addresses;
    private final SharedPorts shared = new SharedPorts(System::nanoTime);
    private final FuturePool pool;
    /** Runs the client's own work, which must not queue behind the callers' actions. */
    private final FuturePool workers;
    private final HostAddresses hosts;
    private final Thread timer;
    /** Is replaced at each change, so that the timer walks it without an iterator, even in a full heap. */
    private volatile List<ClientRunner> runners = List.of();
    private boolean closing;
    private volatile boolean closed;

    /** Owns the link from here on. The threads' names begin with {@code name}. */
    public ClientLink(RequestLink link, List<Endpoint> addresses, String name) {
        this.link = link;
        this.addresses = addresses;
        pool = new FuturePool(name + "-client-future", Runtime.getRuntime().availableProcessors());
        workers = new FuturePool(name + "-client-work", Integer.MAX_VALUE);
        hosts = new HostAddresses(InetAddress::getAllByName, workers, System::nanoTime);
        timer = Thread.ofPlatform().daemon().name(name + "-client-timer")
            .start(ThreadGuard.resuming(this::keepTime, this::onTimerFailure));
    }

    /** Makes the clients of all groups leave a port as soon as it seems to have closed. */
    public void followCrashHints() {
        link.whenPortCloses(port -> runners.forEach(runner -> runner.onCrashHint(port)));
    }

    /** Starts the client of a group. Throws {@link ClientException} once {@link #closeAll} has begun. */
    public synchronized ClientRunner open(String group) {
        if (closing) {
            throw new ClientException(Kind.CLOSED, CLOSED + "; open another for group " + group);
        }
        final ClientRunner runner = new ClientRunner(link, addresses, shared, group, pool, workers, hosts, timer);
        runners = Stream.concat(runners.stream(), Stream.of(runner)).toList();
        return runner;
    }

    private void keepTime() {
        while (!closed) {
            long leftNs = Long.MAX_VALUE;
            final List<ClientRunner> all = runners;
            for (int place = 0; place < all.size(); place++) {
                leftNs = Math.min(leftNs, all.get(place).keepTime());
            }
            LockSupport.parkNanos(this, leftNs);
            Thread.interrupted(); // with the interrupt flag set, no wait would last
        }
    }

    private void onTimerFailure(Throwable thrown) {
        synchronized (this) {
            closing = true;
        }
        Cleanup.all(runners.stream().<AutoCloseable>map(runner -> () -> runner.onTimerFailure(thrown))
            .toArray(AutoCloseable[]::new));
    }

    /** Gives one client's streams and queries some seconds to end, then ends its requests. */
    public void close(ClientRunner runner) {
        if (runners.contains(runner)) {
            end(List.of(runner));
            awaitFutures(List.of(runner));
            synchronized (this) {
                runners = runners.stream().filter(other -> !other.equals(runner)).toList();
            }
        }
    }

    /** Closes all clients side by side, and then the link. */
    public void closeAll() {
        synchronized (this) {
            closing = true;
        }
        end(runners);
        closed = true;
        LockSupport.unpark(timer);
        link.close();
        if (Thread.currentThread() != timer) {
            Threads.join(timer);
        }
        awaitFutures(runners);
        pool.close();
        workers.close();
    }

    /** Waits for the answers first, unless the caller is interrupted or runs an agent, as a codec of replies does. */
    private void end(List<ClientRunner> some) {
        final List<CompletableFuture<ClientAgent.Closing>> closings =
            some.stream().map(runner -> runner.closeStreams(CLOSED)).toList();
        try {
            if (!closed && runners.stream().noneMatch(ClientRunner::isRunByCaller)) {
                allOf(closings, ClientAgent.Closing::answered).get(COMMANDS_NS, TimeUnit.NANOSECONDS);
                allOf(closings, ClientAgent.Closing::left).get(SESSIONS_NS, TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // the commands without an outcome become unknown, and their sessions expire
        }
        some.forEach(runner -> runner.end(CLOSED));
    }

    private static CompletableFuture<?> allOf(List<CompletableFuture<ClientAgent.Closing>> closings,
                                              Function<ClientAgent.Closing, CompletableFuture<Boolean>> step) {
        return CompletableFuture
            .allOf(closings.stream().map(each -> each.thenCompose(step)).toArray(CompletableFuture<?>[]::new));
    }

    private void awaitFutures(List<ClientRunner> some) {
        if (runners.stream().noneMatch(ClientRunner::isRunByCaller) && !Thread.currentThread().isInterrupted()) {
            final long deadlineNs = System.nanoTime() + FUTURES_NS;
            some.forEach(runner -> runner.awaitFutures(deadlineNs));
        }
    }
}
