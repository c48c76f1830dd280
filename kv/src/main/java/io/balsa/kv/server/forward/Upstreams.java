package io.balsa.kv.server.forward;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import io.balsa.kv.resp.CallClock;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.RespConnection;
import io.balsa.kv.server.net.RareWarning;
import io.balsa.raft.shared.Causes;

/**
 * Keeps idle connections to other members, which any thread may borrow for one round. A round sends a batch of requests
 * and reads their replies. Its receipt is an immediate answer that shows the connection to be alive.
 */
public final class Upstreams implements AutoCloseable {
    /** How often a wait checks whether the leader has changed, since a paused process breaks no connection. */
    static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(25);

    private static final int MAX_IDLE = 64;
    /** How often a wait for a turn looks for a new term or a failure. It is rare, since hundreds may wait. */
    private static final long TURN_POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final OptionalLong ANY_TIME = OptionalLong.empty();
    /**
     * How long {@code awaitOpen} may wait past its deadline. An attempt to connect normally ends at the deadline by
     * itself, and says more about the cause.
     */
    private static final long OVERTIME_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Measures the silence of a peer. The deadlines of this class go by {@link System#nanoTime}. */
    final CallClock clock;
    private final Map<HostPort, ArrayDeque<Upstream>> idle = new HashMap<>();
    private final PeerPorts ports;
    private final UnreachablePeers unreachable =
        new UnreachablePeers("requests that this node passes on to it fail", Duration.ofSeconds(3));
    private final RareWarning silences = new RareWarning();
    private final ConnectPace pace = new ConnectPace();
    private final HandshakePace handshakes = new HandshakePace();
    private boolean closed;

    public Upstreams(PeerPorts ports) {
        this(ports, CallClock.SYSTEM);
    }

    public Upstreams(PeerPorts ports, CallClock clock) {
        this.clock = clock;
        this.ports = ports;
    }

    /**
     * Returns an idle connection, or else a new one. The exception names peer, port and likely cause. On a new
     * connection the peer must first answer by {@code answerByNs}, and finish the login by {@code loginByNs}. An idle
     * one is not checked, and may be dead. While {@link ConnectPace} holds attempts back, it throws the last failure.
     * It gives up connecting once {@code isWanted} is false, and at the latest about {@code OVERTIME_NS} after
     * {@code loginByNs}, even if the lookup of the peer's name hangs.
     */
    public Upstream borrow(int peer, HostPort address, BooleanSupplier isWanted, long answerByNs, long loginByNs)
        throws IOException {
        final Upstream kept = takeIdle(address, ANY_TIME);
        return kept != null ? kept : awaitFreedOrNew(peer, address, isWanted, answerByNs, loginByNs);
    }

    /**
     * Borrows a connection, and waits for a slow peer while it leads. It connects at most once, since another attempt
     * would only join the back of the peer's queue. It throws once the peer no longer leads, and at the latest about
     * {@code OVERTIME_NS} after the deadline. A connection that opens after the wait goes to the pool. If it returns a
     * new connection, the handshake stands for the receipt of the first round. While {@link ConnectPace} holds attempts
     * back, it throws the last failure.
     *
     * @param mayBeIdle false after a lost round: an idle connection would be given up again after a short silence
     */
    Upstream borrowWhileLeading(int peer, HostPort address, BooleanSupplier stillLeads, boolean mayBeIdle,
                                long deadlineNs)
        throws IOException {
        final Upstream kept = mayBeIdle ? takeIdle(address, ANY_TIME) : null;
        if (kept != null) {
            return kept;
        }
        final Upstream upstream = awaitFreedOrNew(peer, address, stillLeads, deadlineNs, deadlineNs);
        upstream.takeHandshakeAsReceipt(); // a freed one has just brought another round's answers
        return upstream;
    }

    /** Connects in a turn of {@link HandshakePace}. The wait for that does not shorten the peer's time to answer. */
    private Upstream awaitFreedOrNew(int peer, HostPort address, BooleanSupplier isWanted, long answerByNs,
                                     long loginByNs)
        throws IOException {
        final long sinceNs = System.nanoTime();
        try {
            final Upstream freed = awaitTurn(peer, address, loginByNs);
            return freed != null ? freed : awaitOpen(peer, address, isWanted,
                Math.min(loginByNs, answerByNs + System.nanoTime() - sinceNs), loginByNs);
        } finally {
            handshakes.leave(Thread.currentThread());
        }
    }

    /** Connects on another thread, which no timeout could stop in the lookup of a name, and waits for it. */
    private Upstream awaitOpen(int peer, HostPort address, BooleanSupplier isWanted, long answerByNs, long loginByNs)
        throws IOException {
        if (System.nanoTime() - loginByNs > OVERTIME_NS) { // or each request of a late batch would wait once more
            throw unanswered(peer, address);
        }
        final ConnectPace.Attempt attempt = admit(address);
        final CompletableFuture<Upstream> opened = new CompletableFuture<>();
        Thread.ofVirtual().name("resp-connect").start(() -> {
            try {
                final Upstream upstream = open(peer, attempt, answerByNs, loginByNs);
                if (!opened.complete(upstream)) {
                    giveBack(address, upstream);
                }
            } catch (IOException | RuntimeException e) {
                opened.completeExceptionally(e);
            }
        });
        while (true) {
            try {
                return opened.get(POLL_NS, TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                if (!isWanted.getAsBoolean() || System.nanoTime() - loginByNs > OVERTIME_NS) {
                    opened.completeExceptionally(unanswered(peer, address));
                }
            } catch (InterruptedException e) {
                opened.completeExceptionally(e);
                Thread.currentThread().interrupt();
                throw new IOException("was not reached, since this node is closing", e);
            } catch (ExecutionException e) {
                throw new IOException(Causes.of(e.getCause()), e.getCause());
            }
        }
    }

    private static IOException unanswered(int peer, HostPort address) {
        return new IOException("node " + peer + " did not answer at TCP " + address);
    }

    /**
     * Waits until a new connection may be opened, and returns null; or returns one that is given back meanwhile. It
     * does not wait without TLS, or after a failure, when {@link ConnectPace} decides. The caller must then leave
     * {@code handshakes}.
     *
     * @throws IOException at the deadline, in a new term, or after an interrupt
     */
    private Upstream awaitTurn(int peer, HostPort address, long deadlineNs) throws IOException {
        final Thread thread = Thread.currentThread();
        final OptionalLong sinceNs = OptionalLong.of(System.nanoTime());
        final long term = ports.term();
        while (ports.usesKeyTls() && !pace.hasFailed(address)) {
            handshakes.join(thread);
            final Upstream freed = takeIdle(address, sinceNs);
            if (freed != null || handshakes.tryBegin(thread, address, clock.nowNs())) {
                return freed;
            }
            final long leftNs = deadlineNs - System.nanoTime();
            if (leftNs <= 0 || ports.term() != term || thread.isInterrupted()) {
                handshakes.leave(thread);
                handshakes.wakeOne();
                throw new IOException("node " + peer + " had no free connection at TCP " + address + " in time");
            }
            LockSupport.parkNanos(this, Math.min(leftNs, TURN_POLL_NS));
        }
        handshakes.leave(thread);
        handshakes.wakeOne(); // the reason to stop waiting holds for the next in line too
        return null;
    }

    private ConnectPace.Attempt admit(HostPort address) throws IOException {
        return pace.begin(address, ports.term(), clock.nowNs());
    }

    boolean seemsCrashed(HostPort address) {
        return pace.seemsCrashed(address);
    }

    /** Adds a new connection to the pool. A failure counts as no outage, since no request needs that peer yet. */
    void openIdle(HostPort address, long deadlineNs) throws IOException {
        giveBack(address, new Upstream(ports.open(address, deadlineNs, deadlineNs), clock));
    }

    /**
     * Removes and returns the connection to {@code address} that was given back last, or null. It must have come
     * after {@code sinceNs}, if that is present.
     */
    private synchronized Upstream takeIdle(HostPort address, OptionalLong sinceNs) {
        final ArrayDeque<Upstream> free = idle.get(address);
        return free != null && !free.isEmpty()
            && (sinceNs.isEmpty() || free.peek().idleSinceNs - sinceNs.getAsLong() >= 0) ? free.pop() : null;
    }

    /**
     * Opens a connection, and records the success or failure in {@code unreachable}. If the two deadlines are equal,
     * the attempt counts as hurried: a timeout is then reported with the earlier cause of the outage, if there is one.
     */
    private Upstream open(int peer, ConnectPace.Attempt attempt, long answerByNs, long loginByNs) throws IOException {
        final HostPort address = attempt.address();
        try {
            final RespConnection connection = ports.open(address, answerByNs, loginByNs);
            pace.reached(address);
            unreachable.reached(peer, address);
            return new Upstream(connection, clock);
        } catch (IOException e) {
            final IOException failure =
                new IOException(unreachable.failed(peer, address, e, answerByNs == loginByNs, System.nanoTime()), e);
            pace.failed(attempt, failure, clock.nowNs());
            throw failure;
        }
    }

    /**
     * Takes back a connection that has no reply outstanding. It closes the connection instead if the pool is closed or
     * has {@code MAX_IDLE} for that address, or if ending the round fails.
     */
    public void giveBack(HostPort address, Upstream upstream) {
        try {
            upstream.end();
        } catch (IOException e) {
            upstream.connection.close();
            return;
        }
        synchronized (this) {
            final ArrayDeque<Upstream> free = idle.computeIfAbsent(address, a -> new ArrayDeque<>());
            if (!closed && free.size() < MAX_IDLE) {
                upstream.idleSinceNs = System.nanoTime();
                free.push(upstream);
                handshakes.wakeOne();
                return;
            }
        }
        upstream.connection.close();
    }

    /** Logs that a connection was found dead. The warning is rate-limited. */
    void fellSilent(int peer, HostPort address, IOException failure) {
        silences.log(System.nanoTime(), "a connection to node " + peer + " at TCP " + address + " is dead ("
            + Causes.of(failure) + "); its requests are repeated on a new one. Unless that node has stopped or "
            + "paused, check for a firewall or NAT that forgets connections");
    }

    /** Closes the idle connections to a member after one has broken, since they are likely dead as well. */
    public void forget(HostPort address) {
        final ArrayDeque<Upstream> dead;
        synchronized (this) {
            dead = idle.remove(address);
        }
        if (dead != null) {
            dead.forEach(kept -> kept.connection.close());
        }
    }

    /** Closes the idle connections. A borrowed one is closed when it is given back. */
    @Override
    public void close() {
        final Map<HostPort, ArrayDeque<Upstream>> left;
        synchronized (this) {
            closed = true;
            left = Map.copyOf(idle);
            idle.clear();
        }
        left.values().forEach(connections -> connections.forEach(kept -> kept.connection.close()));
    }
}
