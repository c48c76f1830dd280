package io.balsa.kv.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.balsa.kv.data.ErrorWords;
import io.balsa.kv.resp.CallClock;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.TlsContext;
import io.balsa.kv.server.access.HttpAccess;
import io.balsa.kv.server.access.Logins;
import io.balsa.kv.server.access.ReplicatedUsers;
import io.balsa.kv.server.admin.ClientSnapshots;
import io.balsa.kv.server.admin.SentinelCommands;
import io.balsa.kv.server.connection.ClientConnection;
import io.balsa.kv.server.connection.NodeCommands;
import io.balsa.kv.server.connection.NodeServices;
import io.balsa.kv.server.connection.OpenConnections;
import io.balsa.kv.server.connection.ScanCursors;
import io.balsa.kv.server.connection.Shared;
import io.balsa.kv.server.connection.SizeRefusals;
import io.balsa.kv.server.connection.StoreMetrics;
import io.balsa.kv.server.forward.ClientPaths;
import io.balsa.kv.server.forward.FollowerHeaps;
import io.balsa.kv.server.forward.Forwarder;
import io.balsa.kv.server.forward.LeaderPath;
import io.balsa.kv.server.forward.PeerPorts;
import io.balsa.kv.server.forward.Upstreams;
import io.balsa.kv.server.net.ClientBudget;
import io.balsa.kv.server.net.ClientSocket;
import io.balsa.kv.server.net.Origin;
import io.balsa.kv.server.net.RareWarning;
import io.balsa.kv.server.net.SocketLoop;
import io.balsa.kv.server.net.WebPages;
import io.balsa.kv.server.pipeline.Router;
import io.balsa.kv.server.pipeline.SessionPool;
import io.balsa.kv.server.pubsub.Census;
import io.balsa.kv.server.pubsub.Channels;
import io.balsa.kv.server.pubsub.LeaderWatch;
import io.balsa.kv.server.route.GrowthGate;
import io.balsa.kv.server.route.SharedReads;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.kv.store.Users;
import io.balsa.monitor.Access;
import io.balsa.monitor.MetricSink;
import io.balsa.monitor.shared.StoreUsage;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.spi.RaftException;

/** Accepts RESP clients over TCP, and spreads their connections over a few {@link SocketLoop}s. */
public final class RespServer implements AutoCloseable {
    private static final int BACKLOG = 512;
    /** One loop serves more requests than a node commits, so the other cores are left to the replica and clients. */
    private static final int CORES_PER_LOOP = 4;
    private static final int MAX_LOOPS = 4;
    /** The most unfinished SCANs whose position this node keeps. */
    private static final int MAX_CURSORS = 4_096;
    private static final long CURSOR_BYTES = 8 << 20;
    private static final long LOGIN_CHECK_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long FOLLOWERS_POLL_NS = TimeUnit.SECONDS.toNanos(5);
    /** The pause between polls of the leader's client port, and of the followers until all have answered. */
    private static final long FAST_POLL_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long SURVEY_NS = TimeUnit.SECONDS.toNanos(5);
    /** The pause between polls while readiness waits for the first probe of the leader's client port. */
    private static final long FIRST_PROBE_POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long USERS_POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long CATCH_UP_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int MAX_BATCH_BYTES = 1 << 20;
    private static final int MIN_BATCH_BYTES = 16 << 10;
    private static final byte[] FULL =
        ("-ERR " + ErrorWords.MAX_CLIENTS + " reached\r\n").getBytes(StandardCharsets.US_ASCII);

    /**
     * Bounds what clients may take of this node.
     *
     * @param requestDeadline how long a request may look for a leader that answers it
     * @param maxConnections  the limit on open connections; a further one replaces an idle one, or is refused
     * @param readBudget      the bytes that all connections together may hold in large commands and unsent replies.
     *                        Three more budgets follow from it: as much for long replies on shared routes, twice as
     *                        much off the heap for requests that were read ahead, and a quarter for subscribers'
     *                        messages
     */
    public record Settings(Duration requestDeadline, int maxConnections, long readBudget) {
        /** Its deadline lets UNKNOWN come before redis-py 8 gives up after 5 s, and runs the command again. */
        public static final Settings DEFAULT = new Settings(Duration.ofSeconds(4), 1_024, 64 << 20);
    }

    /** Pairs a socket loop with the reads that its connections share. */
    private record Loop(SocketLoop sockets, SharedReads reads) {
        /** Creates a loop that after each turn issues the shared reads, and sends what waits to be forwarded. */
        Loop(String name, SharedReads reads, Forwarder forwarder, Consumer<Throwable> onFailure) {
            this(new SocketLoop(name, () -> {
                reads.ask();
                forwarder.dispatch();
            }, onFailure), reads);
        }

        /** Opens as many loops as suit the processors. A failure closes those that are open by then. */
        static List<Loop> openAll(Replica replica, Forwarder forwarder, Consumer<Throwable> onFailure) {
            final int count = Math.clamp(Runtime.getRuntime().availableProcessors() / CORES_PER_LOOP, 1, MAX_LOOPS);
            final List<Loop> loops = new ArrayList<>(count);
            try {
                for (int i = 0; i < count; i++) {
                    loops.add(new Loop("resp-" + i, new SharedReads(replica), forwarder, onFailure));
                }
                return List.copyOf(loops);
            } catch (RuntimeException | Error e) {
                loops.forEach(loop -> loop.sockets.close());
                throw e;
            }
        }
    }

    private final ServerSocket serverSocket;
    private final Settings settings;
    private final Shared shared;
    private final PeerPorts peerPorts;
    private final Upstreams upstreams;
    private final Forwarder forwarder;
    private final OpenConnections open;
    private final CompletableFuture<Users> confirmedUsers = new CompletableFuture<>();
    private final List<Loop> loops;
    private final Thread acceptor;
    private final Thread loginChecker;
    private final Thread followersPoller;
    private volatile boolean accepts = true;
    private volatile boolean closed;
    /** What has ended a thread that all clients depend on, or null. */
    private volatile Throwable failure;
    private volatile Consumer<Throwable> onFailure = cause -> {};

    /**
     * Builds the server, and hooks its channels and its memory budget into {@code machine}. It accepts no client yet.
     */
    private RespServer(ServerSocket serverSocket, Replica replica, KvStateMachine machine, Settings settings,
                       Protection protection, HostPort advertised, CallClock clock, LongSupplier stallClockNs) {
        this.serverSocket = serverSocket;
        this.settings = settings;
        this.peerPorts = new PeerPorts(replica, protection.connector());
        this.upstreams = new Upstreams(peerPorts, clock);
        this.open = new OpenConnections(settings.maxConnections);
        final Router router =
            new Router(replica, machine, new Forwarder(replica, machine, upstreams, settings.readBudget));
        router.setUsersConfirmed(protection.usersIndex() == 0);
        final Channels channels = new Channels(machine::users, settings.readBudget / 4);
        machine.listen(channels);
        final SentinelCommands sentinel = new SentinelCommands(replica, advertised, peerPorts);
        final Upstreams statusLinks = new Upstreams(peerPorts);
        final NodeServices node = new NodeServices(advertised, System.nanoTime(), open, new LongAdder(), channels,
            new LeaderWatch(replica, sentinel, channels, machine::users, settings.requestDeadline.toNanos()),
            statusLinks, new Census(replica, channels, statusLinks),
            new ClientPaths(protection.tls(), new LeaderPath(replica, peerPorts),
                new FollowerHeaps(replica, router.gate(), peerPorts)),
            sentinel);
        this.shared = new Shared(replica, machine, router,
            new SessionPool(settings.maxConnections), new ScanCursors(MAX_CURSORS, CURSOR_BYTES),
            budget(settings.readBudget, stallClockNs), budget(2 * settings.readBudget, stallClockNs),
            new ClientSnapshots(System::nanoTime),
            settings.requestDeadline.toNanos(), new AtomicLong(), new WebPages(System::nanoTime,
                message -> GuardedLogger.of(RespServer.class).log(System.Logger.Level.WARNING, message)),
            this::batchBytes,
            Logins.of(protection, new ReplicatedUsers(machine, router), new SecureRandom(), peerPorts::hasKeyedLinks),
            new SizeRefusals(), node, clock);
        machine.shareHeapWith(shared.budget()::used);
        router.answerScriptsBy((request, deadlineNs) -> NodeCommands.answerScript(shared, request, deadlineNs));
        this.forwarder = router.forwarder();
        this.loops = Loop.openAll(replica, forwarder, this::fail);
        // Not virtual: the connections may have work for every carrier.
        this.acceptor = Thread.ofPlatform().daemon().name("resp-accept").unstarted(guarded(this::accept));
        this.loginChecker = Thread.ofVirtual().name("resp-idle").unstarted(guarded(this::closeUnauthenticated));
        this.followersPoller = Thread.ofVirtual().name("resp-followers").unstarted(guarded(this::pollFollowers));
    }

    private Runnable guarded(Runnable work) {
        return ThreadGuard.ending(work, this::fail);
    }

    /** Reports the death of the current thread. Its handler comes first, since it may halt a process without memory. */
    private void fail(Throwable cause) {
        if (!closed && failure == null) {
            failure = cause;
        }
        try {
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), cause);
        } finally {
            passFailureOn();
        }
    }

    /**
     * Has {@code action} run once a thread has died that all clients depend on. It may run again, on several threads at
     * once, and in a full heap.
     */
    public void onFailure(Consumer<Throwable> action) {
        onFailure = action;
        passFailureOn();
    }

    private void passFailureOn() {
        if (failure != null) {
            onFailure.accept(failure);
        }
    }

    /** Creates a memory budget of {@code bytes}, whose timeout for waiting connections is the request deadline. */
    private ClientBudget budget(long bytes, LongSupplier clockNs) {
        return new ClientBudget(bytes, settings.requestDeadline.toNanos(), clockNs);
    }

    /**
     * Binds the client port, so that a conflict shows before anything else starts.
     *
     * @throws RaftException if the address cannot be bound
     */
    public static ServerSocket bind(HostPort address) {
        try {
            final InetSocketAddress local = address.resolved();
            if (local.isUnresolved()) {
                throw new RaftException("cannot listen on " + address + ": the host is not known here; "
                    + "give a numeric address of this machine");
            }
            final ServerSocket socket = ServerSocketChannel.open().socket();
            try {
                socket.setReuseAddress(true); // a former run's closed connections must not hold the port
                socket.bind(local, BACKLOG);
                return socket;
            } catch (IOException e) {
                socket.close();
                throw e;
            }
        } catch (IOException e) {
            throw new RaftException("cannot listen on TCP " + address + " (" + Causes.of(e)
                + "); stop what uses it, or choose another port or bind address", e);
        }
    }

    /** Closes a socket that {@link #bind} returned, and ignores a failure to do so. */
    public static void release(ServerSocket bound) {
        try {
            bound.close();
        } catch (IOException e) {
            // Nothing more can be done for a socket that fails to close.
        }
    }

    /**
     * Starts a server with {@code Protection.NONE} on a socket from {@code bind}. Closing the server closes that
     * socket.
     */
    public static RespServer start(ServerSocket bound, Replica replica, KvStateMachine machine, Settings settings) {
        return start(bound, replica, machine, settings, Protection.NONE);
    }

    /** Starts a server with {@code protection} that advertises the local address and port of {@code bound}. */
    public static RespServer start(ServerSocket bound, Replica replica, KvStateMachine machine, Settings settings,
                                   Protection protection) {
        return start(bound, replica, machine, settings, protection,
            new HostPort(bound.getInetAddress().getHostAddress(), bound.getLocalPort()));
    }

    /** Starts a server that tells its clients to reach it at {@code advertised}. */
    public static RespServer start(ServerSocket bound, Replica replica, KvStateMachine machine, Settings settings,
                                   Protection protection, HostPort advertised) {
        return start(bound, replica, machine, settings, protection, advertised, CallClock.SYSTEM, System::nanoTime);
    }

    /**
     * Starts a server with other clocks than the system's.
     *
     * @param clock        measures the deadlines of pipelines, and the silence of the leader
     * @param stallClockNs is compared with the {@link System#nanoTime} at which a client stalled
     */
    static RespServer start(ServerSocket bound, Replica replica, KvStateMachine machine, Settings settings,
                            Protection protection, HostPort advertised, CallClock clock, LongSupplier stallClockNs) {
        final RespServer server =
            new RespServer(bound, replica, machine, settings, protection, advertised, clock, stallClockNs);
        try {
            server.loops.forEach(loop -> loop.sockets.start());
            server.acceptor.start();
            server.shared.access().keyedPort().prepare();
            server.loginChecker.start();
            server.followersPoller.start();
            Thread.ofVirtual().name("resp-users").start(server.guarded(server::confirmUsers));
        } catch (RuntimeException | Error e) {
            server.close();
            throw e;
        }
        return server;
    }

    /**
     * Returns a future that completes when this node first knows the users, from its directory or a leader. It never
     * completes if the server closes first.
     */
    public CompletableFuture<Users> confirmedUsers() {
        return confirmedUsers;
    }

    /**
     * Blocks until this node has caught up with the replicated users, and completes {@link #confirmedUsers}. This
     * happens at the start, so that the node can still check access if it loses its leader later. If the server closes
     * first, the future never completes. The node has caught up once it has applied {@code Protection.usersIndex}, or
     * once a leader has confirmed its users; the router records that.
     */
    private void confirmUsers() {
        long pauseNs = USERS_POLL_NS;
        while (!closed && !shared.router().usersAreConfirmed()) {
            if (shared.replica().status().appliedIndex() >= shared.access().protection().usersIndex()) {
                shared.router().setUsersConfirmed(true);
            } else if (!shared.replica().leadership().hasLeader()) {
                LockSupport.parkNanos(USERS_POLL_NS);
            } else if (!shared.access().users().catchUp(System.nanoTime() + CATCH_UP_TIMEOUT_NS)) {
                LockSupport.parkNanos(pauseNs);
                pauseNs = Math.min(4 * pauseNs, FOLLOWERS_POLL_NS);
            }
        }
        if (!closed) {
            confirmedUsers.complete(shared.machine().users());
        }
    }

    /** Returns the check by which the HTTP port admits this store's users. */
    public Access httpAccess() {
        return new HttpAccess(shared.access(), shared.machine(), shared.router(), shared.requestTimeoutNs());
    }

    /** Returns the source of the store's metrics. */
    public Consumer<MetricSink> metrics() {
        return new StoreMetrics(shared, open);
    }

    /** Returns the store's figures for the status page. Does not block. */
    public StoreUsage usage() {
        final GrowthGate gate = shared.router().gate();
        return new StoreUsage(shared.machine().view().map().size(), shared.machine().heapBytes(), gate.limit(),
            gate.isFull(), open.size());
    }

    /**
     * Starts a thread that keeps probing the leader's client port, for {@link #unreadiness} and the status. The thread
     * ends after the server closes.
     */
    public void watchWayToLeader(Duration electionTimeout) {
        final LeaderPath path = shared.node().paths().leader();
        path.begin(electionTimeout);
        Thread.ofVirtual().name("resp-leader").start(guarded(() -> {
            while (!closed) {
                path.poll(System.nanoTime());
                LockSupport.parkNanos(path.awaitsFirstProbe() ? FIRST_PROBE_POLL_NS : FAST_POLL_NS);
            }
        }));
    }

    /**
     * Starts a thread that keeps checking which cluster answers at the members' addresses, for Sentinel. The thread
     * ends after the server closes.
     *
     * @param own this node's address, if a setting names it
     */
    public void watchAddresses(Optional<HostPort> own) {
        Thread.ofVirtual().name("resp-addresses").start(guarded(() -> {
            while (!closed) {
                peerPorts.survey(own);
                LockSupport.parkNanos(SURVEY_NS);
            }
        }));
    }

    /** Returns why clients should avoid this node although its replica is ready, or empty. Does not block. */
    public Optional<String> unreadiness() {
        return accepts ? shared.node().paths().unreadiness(Instant.now()) : Optional.of("the node stops");
    }

    public int port() {
        return serverSocket.getLocalPort();
    }

    /** Returns the byte limit of one batch: a connection's equal share of the read budget, within fixed bounds. */
    private int batchBytes() {
        final long fair = settings.readBudget / Math.max(1, open.size());
        return (int) Math.max(MIN_BATCH_BYTES, Math.min(MAX_BATCH_BYTES, fair));
    }

    /**
     * Periodically closes the connections that have not authenticated in time, and checks the certificates' dates. It
     * has its own thread, since a connection whose client does not read is blocked in a write.
     */
    private void closeUnauthenticated() {
        final long loginTimeNs = shared.access().protection().costs().loginTime().toNanos();
        while (!closed) {
            shared.access().protection().tls().ifPresent(TlsContext::checkDates);
            LockSupport.parkNanos(Math.min(LOGIN_CHECK_NS, loginTimeNs / 2));
            open.closeStrangers(System.nanoTime(), loginTimeNs);
        }
    }

    /**
     * Periodically asks the followers for their heap limits if this node leads, until the server is closed. Each time,
     * on any node, it also has {@code GrowthGate}, which keeps the state within those limits, log whether the store has
     * become full or has room again.
     */
    private void pollFollowers() {
        boolean known = false;
        while (!closed) {
            LockSupport.parkNanos(known ? FOLLOWERS_POLL_NS : FAST_POLL_NS);
            known = !closed && shared.node().paths().followers().ask();
            shared.router().gate().isFull(); // logs a change of fullness even if no client asks
        }
    }

    /**
     * Accepts clients until the server closes, and gives them to the loops in turn. At the connection limit a client
     * replaces another or is refused. After an I/O failure it pauses and goes on, if the port is still open.
     */
    private void accept() {
        final RareWarning failures = new RareWarning();
        int next = 0;
        while (accepts) {
            try {
                final Socket socket = serverSocket.accept();
                final Origin origin = Origin.of(socket.getInetAddress(), socket.getLocalAddress());
                if (!open.makeRoom(origin, System.nanoTime())) {
                    refuse(socket);
                } else {
                    serve(socket.getChannel(), origin, loops.get(Math.floorMod(next++, loops.size())));
                }
            } catch (IOException e) {
                if (serverSocket.isClosed() && accepts) {
                    throw new UncheckedIOException("the port was closed, as by an interrupt of its thread", e);
                }
                if (accepts && FileFailures.quotedShortage(e).isPresent()) {
                    failures.log(System.nanoTime(), "no client is accepted, since the process is out of file "
                        + "descriptors; raise its limit (ulimit -n)");
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            }
        }
    }

    /**
     * Records a new connection as open, and has {@code loop} start it. It does not wait for the client. If the server
     * has closed meanwhile, it closes the socket.
     */
    private void serve(SocketChannel channel, Origin origin, Loop loop) throws IOException {
        final ClientSocket socket =
            new ClientSocket(channel, loop.sockets, shared.pipelines(), shared.requestTimeoutNs());
        final ClientConnection connection =
            new ClientConnection(socket, origin, loop.sockets, loop.reads, shared, open::ended);
        open.add(connection, System.nanoTime());
        if (closed) { // close() may have run just before this connection was added
            socket.close();
        }
        loop.sockets.execute(connection::start);
    }

    /** Sends the error for too many clients, always without TLS, and closes the socket. */
    private static void refuse(Socket socket) {
        try (socket) {
            socket.getOutputStream().write(FULL);
        } catch (IOException e) {
            // The client is refused whether it gets the message or not.
        }
    }

    /**
     * Stops accepting clients and reading requests, answers those that were read, and ends each connection once its
     * client can have all replies. It waits for that up to {@code timeout}, and the replica must run meanwhile. The
     * caller still has to {@link #close} the server.
     */
    public void drain(Duration timeout) {
        if (closed) {
            return;
        }
        accepts = false;
        release(serverSocket);
        Threads.join(acceptor); // it may be adding a connection
        final int left = open.finishAll(System.nanoTime() + timeout.toNanos());
        if (left > 0) {
            GuardedLogger.of(RespServer.class).log(System.Logger.Level.WARNING, left + " client connections are still "
                + "busy at the stop, and are closed; a library that repeats unanswered commands may run them twice");
        }
    }

    /**
     * Stops accepting, stops the loops, and closes every connection, including those for forwarding. It waits until the
     * port is free, and leaves the replica running. Requests in flight get no reply; see {@link #drain}.
     */
    @Override
    public void close() {
        closed = true;
        accepts = false;
        LockSupport.unpark(loginChecker);
        LockSupport.unpark(followersPoller);
        release(serverSocket);
        shared.router().closer().close();
        loops.forEach(loop -> loop.sockets.close());
        open.closeAll();
        upstreams.close();
        forwarder.close();
        shared.node().statusLinks().close();
        if (Thread.currentThread() != acceptor) {
            Threads.join(acceptor); // the port is free only after accept() has returned
        }
    }
}
