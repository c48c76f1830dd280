package io.balsa.aeron;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

import io.aeron.exceptions.AeronException;
import io.balsa.aeron.internal.ClientSecret;
import io.balsa.aeron.internal.TransportThreads;
import io.balsa.aeron.internal.address.AddressLookup;
import io.balsa.aeron.internal.buffer.BufferPlan;
import io.balsa.aeron.internal.buffer.Channel;
import io.balsa.aeron.internal.buffer.SocketBuffers;
import io.balsa.aeron.internal.driver.ConnectionCap;
import io.balsa.aeron.internal.driver.EmbeddedAeron;
import io.balsa.aeron.internal.driver.NetworkStart;
import io.balsa.aeron.internal.driver.Origin;
import io.balsa.aeron.internal.link.KeyWatch;
import io.balsa.aeron.internal.link.LinkDirectory;
import io.balsa.aeron.internal.link.LinkFrame;
import io.balsa.aeron.internal.link.LinkLimits;
import io.balsa.aeron.internal.link.LinkPeer;
import io.balsa.aeron.internal.link.LinkRole;
import io.balsa.aeron.internal.link.LinkStream;
import io.balsa.aeron.internal.link.LinkStreams;
import io.balsa.aeron.internal.link.PendingAnswer;
import io.balsa.aeron.internal.stream.FrameCounters;
import io.balsa.aeron.internal.stream.Outbound;
import io.balsa.raft.shared.Cleanup;
import io.balsa.raft.spi.Causes;
import io.balsa.raft.spi.GuardedLogger;
import io.balsa.raft.spi.Threads;
import io.balsa.raft.spi.TimerSlack;
import io.balsa.raft.spi.TransportException;
import org.jspecify.annotations.NullMarked;

/**
 * Carries requests and answers over Aeron UDP outside Raft, such as those between workers and a service. Each link has
 * an address, a media driver and one platform thread of its own; it may ask any other link, and answers if it was given
 * a handler. An answer returns to the address that its question came from, so an asker may be behind a firewall or NAT.
 *
 * <p>A question may be lost, and so may its answer; then the asker's time runs out, and it may ask again: handlers must
 * tolerate duplicates. The link itself delivers a question once at most. Questions of one link to another keep their
 * order while the connection lasts. A link without a {@link ClusterKey} trusts every host that reaches its port.
 *
 * <p>{@link #openForClients} and {@link #openAsClient} connect processes that do not share the cluster's key: each
 * client has a {@link ClientKey}, and the port's handler learns what that key allows.
 *
 * <p>A link keeps its buffers in a private folder in its {@code base}. If that is
 * {@link AeronConfig#defaultDirectoryBase()}, buffers that find no room there go to a private folder in
 * {@code java.io.tmpdir}. Any other base is the link's only place.
 */
@NullMarked
public final class RequestLink implements AutoCloseable {
    /** The longest question or answer in bytes. */
    public static final int MAX_MESSAGE = LinkLimits.MAX_MESSAGE;
    /** The port number that makes {@link #open} choose any free port. */
    public static final int ANY_PORT = 0;
    /** The bytes that the buffers of all clients may take at a port, unless it is given another bound. */
    public static final long DEFAULT_BUFFER_BYTES = LinkLimits.DEFAULT_BUFFER_BYTES;

    /** The pause between attempts to send a message that a peer has not accepted. */
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** The longest time for which the link's thread sleeps without running the media driver. */
    private static final long MAX_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long TIMEOUT_CHECK_NS = TimeUnit.MILLISECONDS.toNanos(5);
    /** How long a closing port waits for its clients to take its last answers. */
    private static final long LAST_ANSWERS_NS = TimeUnit.MILLISECONDS.toNanos(200);
    /** The time without progress after which a long message, one of several parts, no longer counts as on its way. */
    private static final long TRANSFER_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final LinkDirectory directory;
    private final LinkRole role;
    private final BufferPlan plan;
    private final EmbeddedAeron aeron;
    private final AddressLookup.NameService names;
    /** How long a message may make no progress before the link gives it up. */
    private final long giveUpNs;
    /** The interval at which idle peers are closed. */
    private final long restPeriodNs;
    private final LinkStreams streams;
    private final Optional<KeyWatch> keys;
    private final Endpoint address;
    private final FrameCounters counters = new FrameCounters();
    private final Map<Route, LinkPeer> peers = new HashMap<>();
    /** The routes whose askers have disconnected or lost their key since the last {@link #releaseGone}. */
    private final Set<Route> gone = new HashSet<>();
    /** The questions that await an answer, by request id. */
    private final Map<Long, Question> questions = new TreeMap<>();
    private final ConcurrentLinkedQueue<Outgoing> outgoing = new ConcurrentLinkedQueue<>();
    private final Thread thread;
    /** The client keys that {@code followKeys} last put in force. */
    private Map<ClientSecret, ClientGrant> admitted = Map.of();
    private long nextId = new SecureRandom().nextLong() >>> 1;
    /**
     * When {@link #expireQuestions} next scans {@code questions}: at the first deadline, or sooner to drop cancelled
     * ones.
     */
    private long sweepNs = System.nanoTime();
    /** When a long message was last seen on its way. */
    private volatile long transferredNs = System.nanoTime() - TRANSFER_PAUSE_NS;
    /** When a long message to or from each peer last made progress, by the address as the caller wrote it. */
    private final Map<Endpoint, Long> transferredWithNs = new ConcurrentHashMap<>();
    /** The links of older versions that hear this one, and whose answers do not arrive. */
    private volatile Set<Endpoint> oneWay = Set.of();
    private volatile boolean running = true;
    private volatile boolean ended;
    private volatile int peerCount;
    private volatile long queuedBytes;
    private volatile Optional<String> failure = Optional.empty();

    /**
     * Binds the socket at {@code own}, blocking until it is open, and creates the link's thread without starting it. It
     * warns if other hosts can reach a link of a cluster without a key.
     */
    private RequestLink(LinkDirectory directory, LinkRole role, BufferPlan plan, EmbeddedAeron aeron,
                        InetSocketAddress own, AddressLookup.NameService names, EmbeddedAeron.Tuning tuning) {
        this.directory = directory;
        this.role = role;
        this.plan = plan;
        this.aeron = aeron;
        this.names = names;
        giveUpNs = tuning.giveUpNs();
        restPeriodNs = tuning.restNs();
        if (tuning.hasReturnPaths()) {
            aeron.sockets().serveLink(!role.isPort());
        }
        if (role.isPort()) {
            aeron.capConnections(role.limits().connections(), role.limits().bufferBytes());
        }
        streams = new LinkStreams(aeron, own, role.stream(), new Arrivals());
        address = streams.awaitSocket();
        keys = role.keys();
        role.gates().exposure(new InetSocketAddress(own.getAddress(), address.port()))
            .ifPresent(line -> GuardedLogger.of(RequestLink.class).log(System.Logger.Level.WARNING, line));
        thread = Thread.ofPlatform().daemon().name("balsa-link-" + address.port()).unstarted(this::run);
    }

    /**
     * Opens a link without a cluster key and starts its thread.
     *
     * @param host      an address of this host to receive on
     * @param port      a UDP port, or {@link #ANY_PORT}
     * @param base      a directory in memory that will hold the driver's folder, see
     *                  {@link AeronConfig#defaultDirectoryBase()}
     * @param handler   answers requests; {@link RequestHandler#NONE} for a link that only asks
     * @throws TransportException when the port is in use, or the buffers find no room
     */
    public static RequestLink open(String host, int port, Path base, RequestHandler handler) {
        return open(host, port, base, Optional.empty(), handler);
    }

    /** Opens a link as {@link #open(String, int, Path, RequestHandler)} does; a key encrypts its datagrams. */
    public static RequestLink open(String host, int port, Path base, Optional<ClusterKey> key, RequestHandler handler) {
        return open(host, port, base, key, InetAddress::getByName, handler);
    }

    static RequestLink open(String host, int port, Path base, Optional<ClusterKey> key,
                            AddressLookup.NameService names, RequestHandler handler) {
        return open(host, port, base, key, names, EmbeddedAeron.Tuning.NONE, handler);
    }

    static RequestLink open(String host, int port, Path base, Optional<ClusterKey> key,
                            AddressLookup.NameService names, EmbeddedAeron.Tuning tuning, RequestHandler handler) {
        return open(host, port, base, LinkRole.inCluster(key, handler), names, tuning);
    }

    /**
     * Opens a client port, which answers links from {@link #openAsClient} and asks none. It serves 256 clients at once,
     * and further ones get no answer. It drops the answers for a client that is 12 MiB behind, and long messages while
     * all clients together hold 64 MiB.
     *
     * @param keys the accepted keys; without them the host must be a loopback address, and every client may do all
     * @throws IllegalArgumentException when other hosts could reach a port without keys
     * @throws TransportException       when the port is in use, or the buffers find no room
     */
    public static RequestLink openForClients(String host, int port, Path base, Optional<ClientKeys> keys,
                                             ClientHandler handler) {
        return openForClients(host, port, base, DEFAULT_BUFFER_BYTES, keys, handler);
    }

    /**
     * Opens a client port whose clients' buffers take at most {@code maxBufferBytes} in {@code base}. The buffers also
     * leave half of the space that is free there now, up to 128 MiB. A client gets no answer if it would exceed these
     * bounds, or if no directory has room for it.
     *
     * @throws IllegalArgumentException when {@code maxBufferBytes} is too small for one client
     * @see #openForClients(String, int, Path, Optional, ClientHandler)
     */
    public static RequestLink openForClients(String host, int port, Path base, long maxBufferBytes,
                                             Optional<ClientKeys> keys, ClientHandler handler) {
        final LinkLimits limits = LinkLimits.OF_CLIENTS.withBufferBytes(maxBufferBytes);
        final Optional<KeyWatch> watch = keys.map(list -> list.watch(TransportThreads.UNNAMED::warn));
        return open(host, port, base, LinkRole.port(watch, limits, handler), InetAddress::getByName,
            EmbeddedAeron.Tuning.NONE);
    }

    /**
     * Opens a link that asks client ports, on any host. A port that lacks the key gives no answer.
     *
     * @param host where the link listens, on any free port, for the answers of ports of older versions
     * @param key  empty for ports without keys
     * @throws TransportException when the buffers find no room
     */
    public static RequestLink openAsClient(String host, Path base, Optional<ClientKey> key) {
        return openAsClient(host, base, key, EmbeddedAeron.Tuning.NONE);
    }

    /** Opens a client's link, whose term buffers grow no larger than a client port accepts. */
    static RequestLink openAsClient(String host, Path base, Optional<ClientKey> key, EmbeddedAeron.Tuning tuning) {
        final LinkRole role = LinkRole.client(key.map(ClientKey::secret));
        final RequestLink link = open(host, ANY_PORT, base, role, InetAddress::getByName, tuning);
        link.aeron.sockets().flows.wantAtMost(ConnectionCap.MAX_TERM_LENGTH);
        return link;
    }

    /**
     * Resolves {@code host}, claims a folder in {@code base}, and opens a link with {@code role} there. It refuses a
     * client port without keys unless {@code host} is a loopback address.
     */
    static RequestLink open(String host, int port, Path base, LinkRole role, AddressLookup.NameService names,
                            EmbeddedAeron.Tuning tuning) {
        return NetworkStart.run(port == ANY_PORT ? host : host + ":" + port,
            () -> bind(host, port, base, role, names, tuning));
    }

    private static RequestLink bind(String host, int port, Path base, LinkRole role, AddressLookup.NameService names,
                                    EmbeddedAeron.Tuning tuning) {
        final Endpoint bind = port == ANY_PORT ? SocketBuffers.freePort(host) : new Endpoint(host, port);
        final InetAddress address = AddressLookup.ask(bind, names)
            .orElseThrow(() -> new TransportException(
                "cannot listen on UDP " + bind + ": the name is unknown; bind a numeric address of "
                    + "this host"))
            .getAddress();
        if (role.isPort() && role.keys().isEmpty() && !address.isLoopbackAddress()) {
            throw new IllegalArgumentException("the client port at " + host + " has no keys, so every host that "
                + "reaches it could do all; give it client keys, or bind 127.0.0.1");
        }
        // With port 0 the driver's socket chooses the port. Another process could take one that was chosen here.
        final InetSocketAddress own = new InetSocketAddress(address, port);
        final BufferPlan plan = BufferPlan.of(Profile.SMALL, 0, SocketBuffers.granted(bind, own, SocketBuffers.WANTED),
            tuning.isOnThisHost(address));
        final LinkDirectory directory = LinkDirectory.claim(base);
        try {
            return open(directory, role, plan, own, names, tuning);
        } catch (RuntimeException | Error e) {
            directory.close();
            throw e;
        }
    }

    /**
     * Launches the driver in {@code directory}, binds {@code own}, and starts the link's thread. After a failure the
     * driver is closed, and the caller must close {@code directory}.
     */
    private static RequestLink open(LinkDirectory directory, LinkRole role, BufferPlan plan, InetSocketAddress own,
                                    AddressLookup.NameService names, EmbeddedAeron.Tuning tuning) {
        final EmbeddedAeron aeron = directory.launch(plan, role, tuning);
        try {
            final RequestLink link = new RequestLink(directory, role, plan, aeron, own, names, tuning);
            link.thread.start();
            return link;
        } catch (RuntimeException | Error e) {
            aeron.close();
            throw e;
        }
    }

    /** Returns the address at which this link receives requests. */
    public Endpoint address() {
        return address;
    }

    /** Returns the key's fingerprints and the counts of dropped datagrams. Any thread may call this. */
    public SealStatus sealStatus() {
        return role.gates().status();
    }

    /**
     * Returns how many links this one has lately sent to, or 0 once it has stopped. Any thread may call this.
     *
     * @hidden
     */
    public int peerCount() {
        return ended ? 0 : peerCount;
    }

    /**
     * Returns the bytes held by messages that wait to be sent. Any thread may call this.
     *
     * @hidden
     */
    public long queuedBytes() {
        return ended ? 0 : queuedBytes;
    }

    /** Returns a one-line reason if an error has stopped this link, and otherwise empty. */
    public Optional<String> failure() {
        return failure;
    }

    /**
     * Sends a request to the link at {@code whom}. The bytes of {@code question} must not change before the answer
     * arrives. The link drops the unsent part of a question that is cancelled or times out, and drops new questions
     * while 256 MiB are queued for {@code whom}. Any thread may call this.
     *
     * @return a future of the answer, which the caller may cancel. It completes on the link's thread, so dependent
     *     actions must be short. It fails with a {@link TransportException} when this link is closed, or with a
     *     {@link TimeoutException}, after which the receiver may still handle the question
     * @throws IllegalArgumentException when {@code question} is longer than {@link #MAX_MESSAGE}
     * @throws IllegalStateException when this link is a client port
     */
    public CompletableFuture<byte[]> ask(Endpoint whom, byte[] question, Duration timeout) {
        if (role.isPort()) {
            throw new IllegalStateException("the client port " + address + " only answers; ask through another link");
        }
        requireLength(question);
        final long nowNs = System.nanoTime();
        final PendingAnswer answer = new PendingAnswer(nowNs);
        final long timeoutNs = Math.min(TimeUnit.NANOSECONDS.convert(timeout), Long.MAX_VALUE / 2); // deadlines compare
        send(new Question(whom, question, nowNs + timeoutNs, timeout, answer));
        if (ended) { // the loop reads the queue no more
            answer.completeExceptionally(closed());
        }
        return answer;
    }

    /**
     * Returns why the answers of {@code whom} cannot arrive and what to do, or empty if no cause is known. The one
     * known cause is a link of an older version that hears this one but has not connected back. Any thread may call
     * this.
     *
     * @hidden
     */
    public Optional<String> obstacle(Endpoint whom) {
        return !oneWay.contains(whom) ? Optional.empty()
            : Optional.of(whom + " hears this process, but its answers do not arrive: it has an older version, which "
                + "sends them to UDP " + address + " here, where a firewall, a NAT or that address may keep them out; "
                + "upgrade it, or let them in");
    }

    /**
     * Returns whether a long message, one that travels in several parts, has made progress from or to this link within
     * the last 500 ms. An answer may then be late because the path is narrow, and asking again would delay it further.
     * Any thread may call this.
     */
    public boolean isTransferring() {
        return System.nanoTime() - transferredNs < TRANSFER_PAUSE_NS;
    }

    /** Returns whether a long question to {@code whom}, or a long answer from it, is on its way. */
    public boolean isTransferring(Endpoint whom) {
        final Long seenNs = transferredWithNs.get(whom);
        return seenNs != null && System.nanoTime() - seenNs < TRANSFER_PAUSE_NS;
    }

    /**
     * Returns whether a question is queued or, if long, on its way, or its answer is arriving. Asking again would then
     * only send a copy behind it on the same path. It returns false once {@code answer} is done. Any thread may call
     * this.
     *
     * @param answer the future that {@link #ask} returned
     * @hidden
     */
    public boolean isInTransit(CompletableFuture<byte[]> answer) {
        return answer instanceof PendingAnswer pending && pending.isInTransit(System.nanoTime());
    }

    /**
     * Stops the link and waits for its thread to end, unless that thread is the caller. Pending questions fail with a
     * {@link TransportException}.
     */
    @Override
    public void close() {
        running = false;
        aeron.wake();
        if (Thread.currentThread() != thread) {
            Threads.join(thread);
        }
    }

    /** Queues {@code message} for the link's thread, and wakes that thread. Any thread may call this. */
    private void send(Outgoing message) {
        outgoing.add(message);
        if (Thread.currentThread() != thread) { // the loop checks the queue before it sleeps
            aeron.wake();
        }
    }

    /**
     * Runs the link until it is closed or fails; a failure is logged and kept in {@code failure}. It then closes the
     * driver and the directory, and fails all open questions.
     */
    private void run() {
        TimerSlack.lower();
        try {
            keys.ifPresent(watch -> watch.start(TransportThreads.UNNAMED));
            followKeys();
            loop();
            if (role.isPort()) {
                sendLastAnswers();
            }
        } catch (RuntimeException | Error e) {
            failure = Optional.of("link " + address + " has stopped: "
                + Causes.of(e));
            GuardedLogger.of(RequestLink.class).log(System.Logger.Level.ERROR, failure.get(),
                e instanceof TransportException ? null : e);
        } finally {
            ended = true;
            Cleanup.all(() -> keys.ifPresent(KeyWatch::stop), aeron, directory, this::failQuestions);
        }
    }

    private void failQuestions() {
        outgoing.forEach(message -> {
            if (message instanceof Question question) {
                question.answer.completeExceptionally(closed());
            }
        });
        questions.values().forEach(question -> question.answer.completeExceptionally(closed()));
    }

    /**
     * Sends, runs the driver and receives until {@code running} is false, and sleeps when there is no work. It also
     * does the periodic work, such as expiring questions, applying key changes and closing idle peers.
     */
    private void loop() {
        long timeoutsNs = System.nanoTime();
        long restNs = timeoutsNs + restPeriodNs;
        while (running) {
            final long nowNs = System.nanoTime();
            int work = sendAll(nowNs);
            work += aeron.invoke(work > 0);
            role.handler().afterSending();
            work += streams.poll();
            if (nowNs - timeoutsNs >= TIMEOUT_CHECK_NS) {
                timeoutsNs = nowNs;
                expireQuestions(nowNs);
                followKeys();
                releaseGone();
                peerCount = peers.size();
                queuedBytes = heldByPeers(Long.MAX_VALUE);
                role.handler().onTime();
                aeron.logWarnings(nowNs);
            }
            if (nowNs - restNs >= 0) {
                restNs = nowNs + restPeriodNs;
                final Set<Route> awaited = awaitedRoutes();
                peers.entrySet().removeIf(peer -> !awaited.contains(peer.getKey()) && peer.getValue().closeIfIdle());
                transferredWithNs.values().removeIf(seenNs -> nowNs - seenNs >= TRANSFER_PAUSE_NS);
            }
            if (work == 0 && outgoing.isEmpty()) {
                aeron.await(sleepNs(nowNs));
                Thread.interrupted(); // clears the interrupt flag, which would end every wait at once
            }
        }
    }

    /**
     * Calls the handler's {@code onClose}, and keeps the port working until the connected clients have received their
     * answers, for at most {@code LAST_ANSWERS_NS}.
     */
    private void sendLastAnswers() {
        role.handler().onClose();
        final long startNs = System.nanoTime();
        do {
            final int work = streams.poll() + sendAll(System.nanoTime());
            if (aeron.invoke(work > 0) == 0) {
                aeron.await(RETRY_NS);
            }
            releaseGone();
        } while (peers.values().stream().anyMatch(LinkPeer::isDelivering)
            && System.nanoTime() - startNs < LAST_ANSWERS_NS);
    }

    /** Applies a change of the client keys: admits the current keys, and closes the streams of removed ones. */
    private void followKeys() {
        final Map<ClientSecret, ClientGrant> current = keys.isPresent() ? keys.get().current() : admitted;
        if (!current.equals(admitted)) {
            streams.admitOnly(current);
            peers.keySet().stream().filter(route -> route.stream.isClosed()).forEach(gone::add);
        }
        admitted = current;
    }

    /** Returns the routes of the open questions, whose sockets must stay open for the answers. */
    private Set<Route> awaitedRoutes() {
        return questions.values().stream().map(this::routeOf).collect(Collectors.toSet());
    }

    private Route routeOf(Question question) {
        return new Route(streams.own(), question.whom, Origin.NO_PATH);
    }

    /** Closes the peers in {@code gone}, except those from which an answer is awaited. */
    private void releaseGone() {
        if (gone.isEmpty()) {
            return;
        }
        gone.removeAll(awaitedRoutes());
        for (final Route route : gone) {
            Optional.ofNullable(peers.remove(route)).ifPresent(LinkPeer::close);
        }
        gone.clear();
    }

    /**
     * Returns how long the loop may sleep without delaying a retry to a peer, or the next expiry of questions by more
     * than {@code TIMEOUT_CHECK_NS}.
     */
    private long sleepNs(long nowNs) {
        long sleepNs = MAX_SLEEP_NS;
        for (final LinkPeer peer : peers.values()) {
            sleepNs = peer.isWaiting() ? RETRY_NS : sleepNs;
        }
        return questions.isEmpty() ? sleepNs : Math.min(sleepNs, Math.max(sweepNs - nowNs, TIMEOUT_CHECK_NS));
    }

    /**
     * Moves the messages in {@code outgoing} to their peers' queues, flushes every peer, and returns the work count.
     * Each question gets its id and enters {@code questions}. It also notes the progress of long messages. A
     * publication that the driver refuses is recorded as an error, and not thrown.
     */
    private int sendAll(long nowNs) {
        int work = 0;
        for (Outgoing message = outgoing.poll(); message != null; message = outgoing.poll()) {
            work++;
            switch (message) {
                case Question question -> {
                    questions.put(++nextId, question);
                    sweepAtDeadlineOf(question);
                    peer(routeOf(question))
                        .addQuestion(nextId, address.port(), question.bytes, question.answer, nowNs);
                }
                case Answer answer -> enqueue(answer, nowNs);
            }
        }
        for (final Map.Entry<Route, LinkPeer> peer : peers.entrySet()) {
            try {
                work += peer.getValue().flush(nowNs);
                if (peer.getValue().takeProgress(nowNs)) {
                    transferredNs = nowNs;
                    transferredWithNs.put(peer.getKey().whom, nowNs);
                }
            } catch (AeronException e) { // no room: this one peer is tried again in a while
                aeron.errors().onRefused(peer.getKey().whom.toString(), e);
            }
        }
        return work;
    }

    /**
     * Queues an answer for its peer, or drops it and completes its {@code departure}. An answer is dropped if it is
     * cancelled or exceeds its limits, if its key was removed, or if the link is closing and has no peer for it.
     */
    private void enqueue(Answer answer, long nowNs) {
        // A closing port makes no buffers for clients that have left.
        if (answer.route.stream.isClosed() || answer.departure.isDone()
            || (!running && !peers.containsKey(answer.route))) {
            answer.departure.complete(null);
            return;
        }
        final LinkPeer peer = peer(answer.route);
        final LinkLimits limits = answer.limits;
        // One client's use of the reserve must leave the others their usual room.
        if (limits.allows(peer.heldBytes(), answer.bytes.length, () -> heldByPeers(limits.bytesOfOne()))) {
            peer.addAnswer(answer.id, address.port(), answer.bytes, answer.departure, nowNs);
        } else {
            answer.departure.complete(null);
        }
    }

    /** Returns the bytes that wait for all peers, of which each counts with {@code maxBytesOfOne} at most. */
    private long heldByPeers(long maxBytesOfOne) {
        return peers.values().stream().mapToLong(peer -> Math.min(peer.heldBytes(), maxBytesOfOne)).sum();
    }

    /** Returns the peer for {@code route}, and creates it if there is none. */
    private LinkPeer peer(Route route) {
        return peers.computeIfAbsent(route, added -> new LinkPeer(
            new AddressLookup(added.whom, names, Optional.empty(), System.nanoTime()),
            new Outbound(aeron, added.stream.id(), true, counters), to -> channel(added, to), giveUpNs));
    }

    /**
     * Returns the channel to {@code to}. Its datagrams are short if {@code to} is another host, even if this link binds
     * loopback.
     */
    private Channel channel(Route route, InetSocketAddress to) {
        final BufferPlan fitting =
            aeron.sockets().flows.isOnThisHost(to) ? plan : plan.offHost(AeronConfig.DEFAULT_MTU);
        return aeron.sockets().along(route.pathId, route.stream.id(),
            fitting.leavingRoomFor(role.gates().overhead()).controlChannel(to));
    }

    /** Moves {@code sweepNs} to the deadline of {@code question}, if that is earlier. */
    private void sweepAtDeadlineOf(Question question) {
        if (question.deadlineNs - sweepNs < 0) {
            sweepNs = question.deadlineNs;
        }
    }

    /**
     * Fails the overdue questions with a {@code TimeoutException}, removes cancelled ones, and refreshes
     * {@code oneWay}. It does nothing before {@code sweepNs}.
     */
    private void expireQuestions(long nowNs) {
        if (nowNs - sweepNs < 0) {
            return;
        }
        sweepNs = nowNs + MAX_SLEEP_NS;
        if (!questions.isEmpty() || !oneWay.isEmpty()) {
            oneWay = peers.entrySet().stream().filter(peer -> peer.getValue().isOneWay())
                .map(peer -> peer.getKey().whom).collect(Collectors.toSet());
        }
        for (final Iterator<Question> all = questions.values().iterator(); all.hasNext();) {
            final Question question = all.next();
            if (question.answer.isDone()) {
                all.remove(); // the caller has cancelled it
            } else if (nowNs - question.deadlineNs >= 0) {
                all.remove();
                question.answer.completeExceptionally(new TimeoutException(
                    "no answer from " + question.whom + " within " + question.timeout.toMillis() + " ms"
                        + obstacle(question.whom).map("; "::concat).orElse("")));
            } else {
                sweepAtDeadlineOf(question);
            }
        }
    }

    /** Returns the exception for questions to a stopped link, with the text of {@code failure} if there is one. */
    private TransportException closed() {
        return new TransportException(failure.orElse("the link " + address + " is closed"));
    }

    private static void requireLength(byte[] message) {
        if (message.length > MAX_MESSAGE) {
            throw new IllegalArgumentException(
                "a message of " + message.length + " bytes: at most " + MAX_MESSAGE + " go over a link");
        }
    }

    /** Passes questions to the handler, and answers to their futures. */
    private final class Arrivals implements LinkStream.Listener {
        /** Notes the progress of a long message, and returns whether the link's limits allow the part. */
        @Override
        public boolean onPart(long id, int held, int length) {
            transferredNs = System.nanoTime();
            final Question question = questions.get(id);
            if (question != null) {
                transferredWithNs.put(question.whom, transferredNs);
                question.answer.onPart(transferredNs + giveUpNs);
            }
            return role.limits().allows(held, length, streams::heldBytes);
        }

        /**
         * Passes a question to the handler, or completes the future of an answer. An answer without an open question is
         * ignored.
         */
        @Override
        public void onMessage(LinkStream stream, Origin sender, long id, int flags, byte[] message) {
            if ((flags & LinkFrame.ANSWER) == 0) {
                final Route route = new Route(stream, sender);
                gone.remove(route); // it has connected again
                role.handler().onRequest(stream.grant(), message, new RouteReply(route, id, role.limits()));
                return;
            }
            final Question question = questions.remove(id);
            if (question != null) {
                question.answer.complete(message);
            }
        }

        /** Marks the sender's route, so that {@code releaseGone} closes its peer. */
        @Override
        public void onGone(LinkStream stream, Origin sender) {
            gone.add(new Route(stream, sender)); // otherwise short-lived askers would leave a log each for a minute
        }
    }

    /** Queues the answer to the question {@code id} for {@code route}, subject to {@code limits}. */
    private final class RouteReply implements RequestHandler.Reply {
        private final Route route;
        private final long id;
        private final LinkLimits limits;

        RouteReply(Route route, long id, LinkLimits limits) {
            this.route = route;
            this.id = id;
            this.limits = limits;
        }

        @Override
        public Optional<?> connection() {
            return Optional.of(route);
        }

        @Override
        public RequestHandler.Reply withReserve() {
            return new RouteReply(route, id, limits.withReserve());
        }

        @Override
        public void send(byte[] answer) {
            send(answer, new CompletableFuture<>());
        }

        @Override
        public void send(byte[] answer, CompletableFuture<?> departure) {
            requireLength(answer);
            RequestLink.this.send(new Answer(route, id, answer, limits, departure));
        }
    }

    /**
     * Identifies a peer. Answers go back on the stream of their question, and so under its key.
     *
     * @param pathId the return path to the socket that sent the question, or {@code Origin.NO_PATH} to connect to
     *               {@code whom}
     */
    private record Route(LinkStream stream, Endpoint whom, long pathId) {
        Route(LinkStream stream, Origin sender) {
            this(stream, sender.address(), sender.pathId());
        }
    }

    /** A message that any thread has queued for the link's thread to send. */
    private sealed interface Outgoing {}

    private record Question(Endpoint whom, byte[] bytes, long deadlineNs, Duration timeout, PendingAnswer answer)
        implements Outgoing {
    }

    private record Answer(Route route, long id, byte[] bytes, LinkLimits limits, CompletableFuture<?> departure)
        implements Outgoing {
    }
}
