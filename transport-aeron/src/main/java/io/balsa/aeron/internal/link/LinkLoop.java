package io.balsa.aeron.internal.link;

import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.aeron.exceptions.AeronException;
import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.SealStatus;
import io.balsa.aeron.internal.ClientSecret;
import io.balsa.aeron.internal.TransportThreads;
import io.balsa.aeron.internal.address.AddressLookup;
import io.balsa.aeron.internal.buffer.BufferPlan;
import io.balsa.aeron.internal.buffer.Channel;
import io.balsa.aeron.internal.driver.EmbeddedAeron;
import io.balsa.aeron.internal.driver.Origin;
import io.balsa.aeron.internal.stream.FrameCounters;
import io.balsa.aeron.internal.stream.Outbound;
import io.balsa.aeron.shared.ClientGrant;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.Cleanup;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.HeapReserve;
import io.balsa.raft.shared.PortHealth;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.shared.TimerSlack;
import io.balsa.raft.spi.TransportException;
import org.agrona.LangUtil;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives the messages of a {@code RequestLink} on one thread, which owns the driver, the peers and the open
 * questions. While it sleeps, it may {@linkplain DriverLoan lend} them to the sender of a lone message. Any thread may
 * call the public methods, whose contracts {@code RequestLink} states.
 */
@NullMarked
public final class LinkLoop {
    /** Applications may have configured their logging with this name. */
    private static final String LOGGER_NAME = "io.balsa.aeron.RequestLink";
    /** The pause between attempts to send a message that a peer has not accepted. */
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** The longest time for which the link's thread sleeps without running the media driver. */
    private static final long MAX_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long TIMEOUT_CHECK_NS = TimeUnit.MILLISECONDS.toNanos(5);
    /** How long a closing port waits for its clients to take its last answers. */
    private static final long LAST_ANSWERS_NS = TimeUnit.MILLISECONDS.toNanos(200);
    /** The time without progress after which a long message, one of several parts, no longer counts as on its way. */
    private static final long TRANSFER_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** How long closing waits for a failed link, whose thread cannot end while the heap is full. */
    private static final long FAILED_CLOSE_NS = TimeUnit.SECONDS.toNanos(5);
    /** The longest message that its sender sends itself. That thread may be a member's loop, which has other work. */
    private static final int MAX_LONE_BYTES = 2048;
    /** The sleeps without a loan after several messages came together. Even a heavy load has short lulls. */
    private static final int SLEEPS_AFTER_LOAD = 8;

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
    private final Map<Long, Question> questions = new LinkedHashMap<>();
    private final ConcurrentLinkedQueue<Outgoing> outgoing = new ConcurrentLinkedQueue<>();
    private final DriverLoan loan = new DriverLoan();
    private final PortHealth health;
    /** Stands in for the reason while the heap is full, so that the thread that polls {@link #failure} survives. */
    private final Optional<String> failureInFullHeap;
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
    /** The known reasons for which peers cannot answer. */
    private volatile Map<Endpoint, String> obstacles = Map.of();
    private volatile Consumer<Endpoint> onPortClosed = port -> {};
    private volatile boolean running = true;
    private volatile boolean ended;
    private volatile int peerCount;
    private volatile long queuedBytes;
    /** What has stopped the link. Its readers put it into words, since the heap may be full when it is set. */
    private volatile @Nullable Throwable fault;
    private boolean isFaultLogged;
    /** The question that an error may have kept out of both {@code outgoing} and {@code questions}. */
    private @Nullable Question stranded;
    /** What a borrower has met. It may have torn the driver, so the link's thread throws it when it wakes. */
    private @Nullable Throwable borrowerFault;
    // These count since the last sleep: what has arrived, and what the link's thread has queued for its peers.
    private long arrivedCount;
    private long arrivedBytes;
    private long queuedCount;
    private int sleepsWithoutLoan;

    /**
     * Binds the socket at {@code own}, blocking until it is open, and creates the link's thread without starting it. It
     * warns if other hosts can reach a link of a cluster without a key.
     */
    private LinkLoop(LinkDirectory directory, LinkRole role, BufferPlan plan, EmbeddedAeron aeron,
                     InetSocketAddress own, AddressLookup.NameService names, EmbeddedAeron.Tuning tuning) {
        this.directory = directory;
        this.role = role;
        this.plan = plan;
        this.aeron = aeron;
        this.names = names;
        giveUpNs = tuning.giveUpNs();
        restPeriodNs = tuning.restNs();
        aeron.sockets().serveLink();
        if (role.isPort()) {
            aeron.capConnections(role.limits().connections(), role.limits().bufferBytes());
        }
        streams = new LinkStreams(aeron, own, role.stream(), new Arrivals());
        address = streams.awaitSocket();
        keys = role.keys();
        role.gates().exposure(new InetSocketAddress(own.getAddress(), address.port()))
            .ifPresent(line -> GuardedLogger.of(LOGGER_NAME).log(System.Logger.Level.WARNING, line));
        health = role.handler() instanceof PortHealth.Owner owner ? owner.health() : new PortHealth();
        failureInFullHeap = Optional.of(stoppedFor("the heap is full"));
        thread = Thread.ofPlatform().daemon().name("balsa-link-" + address.port())
            .unstarted(ThreadGuard.ending(this::run, this::onFailure));
    }

    /**
     * Launches the driver in {@code directory}, binds {@code own}, and starts the link's thread. After a failure the
     * driver is closed, and the caller must close {@code directory}.
     */
    public static LinkLoop start(LinkDirectory directory, LinkRole role, BufferPlan plan, InetSocketAddress own,
                                 AddressLookup.NameService names, EmbeddedAeron.Tuning tuning) {
        HeapReserve.renew();
        final EmbeddedAeron aeron = directory.launch(plan, role, tuning);
        try {
            final LinkLoop loop = new LinkLoop(directory, role, plan, aeron, own, names, tuning);
            loop.thread.start();
            return loop;
        } catch (RuntimeException | Error e) {
            aeron.close();
            throw e;
        }
    }

    /** Keeps the term buffers of this link's publications within {@code maxBytes}. */
    public void limitTermLength(int maxBytes) {
        aeron.sockets().flows.wantAtMost(maxBytes);
    }

    public Endpoint address() {
        return address;
    }

    public SealStatus sealStatus() {
        return role.gates().status();
    }

    public int peerCount() {
        return ended ? 0 : peerCount;
    }

    public long queuedBytes() {
        return ended ? 0 : queuedBytes;
    }

    public Optional<String> failure() {
        try {
            return reason();
        } catch (OutOfMemoryError e) {
            return fault == null ? Optional.empty() : failureInFullHeap;
        }
    }

    private Optional<String> reason() {
        return fault == null ? Optional.empty() : Optional.of(stoppedFor(Causes.of(fault)));
    }

    private String stoppedFor(String cause) {
        return role.isPort() ? "client port " + address + " has stopped: " + cause + "; close it and start another"
            : "link " + address + " has stopped: " + cause;
    }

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

    public void whenPortCloses(Consumer<Endpoint> action) {
        onPortClosed = action;
        aeron.sockets().watchPorts();
    }

    public Optional<String> obstacle(Endpoint whom) {
        return Optional.ofNullable(obstacles.get(whom));
    }

    public boolean isTransferring() {
        return System.nanoTime() - transferredNs < TRANSFER_PAUSE_NS;
    }

    public boolean isTransferring(Endpoint whom) {
        final Long seenNs = transferredWithNs.get(whom);
        return seenNs != null && System.nanoTime() - seenNs < TRANSFER_PAUSE_NS;
    }

    public void close() {
        running = false;
        aeron.wake();
        boolean waits = Thread.currentThread() != thread;
        while (waits) {
            waits = !Threads.join(thread, FAILED_CLOSE_NS) && fault == null;
        }
    }

    /** Sends a lone message at once, or queues it for the link's thread and wakes that. Any thread may call this. */
    private void send(Outgoing message) {
        if (Thread.currentThread() == thread) {
            outgoing.add(message); // the loop checks the queue before it sleeps
        } else if (message.bytes().length > MAX_LONE_BYTES || !loan.tryTake() || !trySendOnLoan(message)) {
            outgoing.add(message);
            aeron.wake(); // after the add, so the cycle that follows the wake-up finds the message
        }
    }

    /**
     * Sends {@code message} on the borrower's thread, and ends the loan. Returns false, without any effect, unless its
     * peer is connected and nothing waits: a message must not overtake the earlier ones of its sender.
     */
    private boolean trySendOnLoan(Outgoing message) {
        boolean needsLoop = true;
        try {
            final LinkPeer peer =
                peers.get(message instanceof Question question ? routeOf(question) : ((Answer) message).route);
            if (peer == null || !peer.isReady() || !outgoing.isEmpty()) {
                return false;
            }
            final long nowNs = System.nanoTime();
            enqueue(message, nowNs);
            final long maxSleepNs = message instanceof Question question
                ? Math.max(question.deadlineNs - nowNs, TIMEOUT_CHECK_NS) : Long.MAX_VALUE;
            needsLoop = !peer.tryOfferOnlyPart(nowNs) || !aeron.trySendOfferedTo(peer.sessionId())
                || !loan.onSent(aeron.restNs(maxSleepNs), aeron.nowNs());
        } catch (Throwable e) {
            borrowerFault = e;
            stranded = message instanceof Question question ? question : null;
        } finally {
            loan.giveBack();
        }
        if (needsLoop) { // after the loan's end, so that the link's thread does not wake only to wait for it
            aeron.wake();
        }
        return true;
    }

    /** Runs the link until it is closed. Any error ends it, since the driver and the queues may be torn. */
    private void run() {
        TimerSlack.lower();
        keys.ifPresent(watch -> watch.start(TransportThreads.UNNAMED));
        followKeys();
        loop();
        if (role.isPort()) {
            sendLastAnswers();
        }
        ended = true;
        release();
    }

    /** Publishes the failure before it allocates. A failure to release a closed link is only logged. */
    private void onFailure(Throwable thrown) {
        if (!ended) {
            health.onFailure();
            fault = thrown;
            ended = true;
        }
        HeapReserve.awaitRoomAfter(thrown); // A driver whose close fails midway keeps its address for good.
        try {
            if (!isFaultLogged) {
                GuardedLogger.of(LOGGER_NAME).log(System.Logger.Level.ERROR,
                    reason().orElse("link " + address + " failed to close: " + Causes.of(thrown)),
                    thrown instanceof TransportException ? null : thrown);
                isFaultLogged = true;
            }
        } catch (RuntimeException | LinkageError e) {
            // A full heap can break the logging for good. The callers must still get their answers.
        }
        release();
    }

    private void release() {
        Cleanup.all(() -> keys.ifPresent(KeyWatch::stop), aeron, directory, this::failQuestions);
    }

    private void failQuestions() {
        if (stranded != null) {
            stranded.answer.completeExceptionally(closed());
        }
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
            final int sent = sendAll(nowNs);
            final int driven = aeron.invoke(sent > 0);
            role.handler().afterSending();
            final int received = streams.poll();
            if (nowNs - timeoutsNs >= TIMEOUT_CHECK_NS) {
                timeoutsNs = nowNs;
                expireQuestions(nowNs);
                followKeys();
                releaseGone();
                peerCount = peers.size();
                queuedBytes = heldByPeers(Long.MAX_VALUE);
                role.handler().onTime();
                aeron.maintain(nowNs);
            }
            if (nowNs - restNs >= 0) {
                restNs = nowNs + restPeriodNs;
                final Set<Route> awaited = awaitedRoutes();
                peers.entrySet().removeIf(peer -> !awaited.contains(peer.getKey()) && peer.getValue().closeIfIdle());
                transferredWithNs.values().removeIf(seenNs -> nowNs - seenNs >= TRANSFER_PAUSE_NS);
            }
            if (sent == 0 && (driven + received == 0 || hasTakenLoneMessage(driven, received)) && outgoing.isEmpty()) {
                sleep(aeron.restNs(sleepNs(nowNs)));
                Thread.interrupted(); // clears the interrupt flag, which would end every wait at once
            }
        }
    }

    /**
     * Returns whether the link may sleep without another turn, which would find the sockets empty. A further datagram
     * ends the sleep at once, and so does a due NAK. One short message leaves its sender's window open, so its status
     * message can wait for the next turn.
     */
    private boolean hasTakenLoneMessage(int driven, int fragments) {
        return fragments == 1 && arrivedCount == 1 && arrivedBytes <= MAX_LONE_BYTES && queuedCount == 0
            && aeron.isCalmAfter(driven);
    }

    /**
     * Sleeps, and offers the loan meanwhile if messages come one by one. Under load they are better sent together, and
     * a handler that waits for room needs a cycle after each answer.
     */
    private void sleep(long restNs) {
        sleepsWithoutLoan =
            arrivedCount > 1 || queuedCount > 1 ? SLEEPS_AFTER_LOAD : Math.max(0, sleepsWithoutLoan - 1);
        final boolean lends = sleepsWithoutLoan == 0 && !role.handler().awaitsSending();
        arrivedCount = 0;
        arrivedBytes = 0;
        queuedCount = 0;
        try {
            aeron.sleep(lends ? loan.offer(restNs, aeron.nowNs()) : restNs);
        } finally {
            loan.reclaim(); // also before a failed or closed link unmaps the buffers that a borrower writes to
        }
        if (borrowerFault != null) {
            LangUtil.rethrowUnchecked(borrowerFault);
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
            queuedCount++;
            enqueue(message, nowNs);
        }
        for (final Map.Entry<Route, LinkPeer> peer : peers.entrySet()) {
            try {
                work += peer.getValue().flush(nowNs);
                if (peer.getValue().takePortClosed()) {
                    onPortClosed.accept(peer.getKey().whom);
                }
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

    private void enqueue(Outgoing message, long nowNs) {
        if (message instanceof Question question) {
            enqueue(question, nowNs);
        } else {
            enqueue((Answer) message, nowNs);
        }
    }

    private void enqueue(Question question, long nowNs) {
        try {
            questions.put(++nextId, question);
        } catch (OutOfMemoryError e) {
            stranded = question;
            throw e;
        }
        sweepAtDeadlineOf(question);
        peer(routeOf(question)).addQuestion(nextId, address.port(), question.bytes, question.answer, nowNs);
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
        long bytes = 0;
        for (final LinkPeer peer : peers.values()) {
            bytes += Math.min(peer.heldBytes(), maxBytesOfOne);
        }
        return bytes;
    }

    /** Returns the peer for {@code route}, and creates it if there is none. */
    private LinkPeer peer(Route route) {
        LinkPeer peer = peers.get(route);
        if (peer == null) {
            peer = new LinkPeer(new AddressLookup(route.whom, names, Optional.empty(), System.nanoTime()),
                new Outbound(aeron, route.stream.id(), true, counters), to -> channel(route, to), giveUpNs);
            peers.put(route, peer);
        }
        return peer;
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
     * {@code obstacles}. It does nothing before {@code sweepNs}.
     */
    private void expireQuestions(long nowNs) {
        if (nowNs - sweepNs < 0) {
            return;
        }
        sweepNs = nowNs + MAX_SLEEP_NS;
        if (!questions.isEmpty() || !obstacles.isEmpty()) {
            final Map<Endpoint, String> found = new HashMap<>();
            peers.forEach((route, peer) -> peer.obstacle(route.whom)
                .ifPresent(obstacle -> found.put(route.whom, obstacle)));
            obstacles = found;
        }
        for (final Iterator<Question> all = questions.values().iterator(); all.hasNext();) {
            final Question question = all.next();
            if (question.answer.isDone()) {
                all.remove(); // the caller has cancelled it
            } else if (nowNs - question.deadlineNs >= 0) {
                question.answer.completeExceptionally(new TimeoutException(
                    "no answer from " + question.whom + " within " + question.timeout.toMillis() + " ms"
                        + obstacle(question.whom).map("; "::concat).orElse("")));
                all.remove(); // last, so that a failure finds the question
            } else {
                sweepAtDeadlineOf(question);
            }
        }
    }

    /** Returns the exception for questions to a stopped link, with the text of {@code failure} if there is one. */
    private TransportException closed() {
        return new TransportException(reason().orElse("the link " + address + " is closed"));
    }

    private static void requireLength(byte[] message) {
        if (message.length > LinkLimits.MAX_MESSAGE) {
            throw new IllegalArgumentException(
                "a message of " + message.length + " bytes: at most " + LinkLimits.MAX_MESSAGE + " go over a link");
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
         * Passes a question to the handler, or completes the future of an answer. It ignores a question without a
         * return path, and an answer without an open question.
         */
        @Override
        public void onMessage(LinkStream stream, Origin sender, long id, int flags, byte[] message) {
            arrivedCount++;
            arrivedBytes += message.length;
            if ((flags & LinkFrame.ANSWER) == 0) {
                if (sender.pathId() == Origin.NO_PATH) {
                    return;
                }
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
            LinkLoop.this.send(new Answer(route, id, answer, limits, departure));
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

    /** A message that any thread has given to the link. */
    private sealed interface Outgoing {
        byte[] bytes();
    }

    private record Question(Endpoint whom, byte[] bytes, long deadlineNs, Duration timeout, PendingAnswer answer)
        implements Outgoing {
    }

    private record Answer(Route route, long id, byte[] bytes, LinkLimits limits, CompletableFuture<?> departure)
        implements Outgoing {
    }
}
