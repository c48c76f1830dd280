package io.balsa.kv.server.connection;

import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.HttpException;
import io.balsa.kv.resp.Request;
import io.balsa.kv.resp.RespWriter;
import io.balsa.kv.server.Protection;
import io.balsa.kv.server.access.Permissions;
import io.balsa.kv.server.net.ClientBudget;
import io.balsa.kv.server.net.ClientSocket;
import io.balsa.kv.server.net.Origin;
import io.balsa.kv.server.net.Response;
import io.balsa.kv.server.net.SocketLoop;
import io.balsa.kv.server.pipeline.Pipeline;
import io.balsa.kv.server.pubsub.Subscriber;
import io.balsa.kv.server.route.ReplyRoom;
import io.balsa.kv.server.route.SharedReads;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.shared.GuardedLogger;

/**
 * Serves one client: reads a batch of requests, answers them in order, and repeats. The next batch begins only when all
 * replies are written, which is back pressure on a client that does not read.
 *
 * <p>The loop's thread drives a batch as long as it only awaits the local replica or a shared route. If the batch has
 * to block, a virtual thread finishes it, and then returns the connection to the loop.
 */
public final class ClientConnection implements Client, SocketLoop.Handler {
    private static final System.Logger LOG = GuardedLogger.of("io.balsa.kv.server.ClientConnection");
    private static final int LINGER_BYTES = 1 << 20;
    private static final long LINGER_NS = TimeUnit.SECONDS.toNanos(1);
    /** A node that stops begins a batch only within this time, so that its replies come before the stop's end. */
    private static final long LAST_BATCH_NS = TimeUnit.SECONDS.toNanos(1);
    /** A batch that is unanswered for this long moves to a virtual thread, which enforces the request deadline. */
    private static final long LEAVE_LOOP_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /**
     * A node without a leader closes a connection after this many timeouts, since client libraries try another node
     * only after a lost connection.
     */
    private static final int TIMEOUTS_WITHOUT_LEADER = 3;

    private final ClientSocket socket;
    private final SocketLoop loop;
    private final Shared shared;
    private final Consumer<Client> onEnd;
    private final Runnable proceed = this::proceed;
    private final Runnable onAnswer;
    private final Pipeline pipeline;
    private final LoginCommands logins;
    private final BlockingRequests blocking;
    private final Conversation conversation;
    private final Permissions permissions;
    private final RespWriter writer;
    private final ClientBudget.Account account;
    private final ReplyRoom room;
    private final RequestBatch batch;
    private final Subscriber subscriber;
    private final AtomicBoolean deliveryIsQueued = new AtomicBoolean();
    private final long acceptedNs = System.nanoTime();
    /** When the loop last collected a batch, even an empty one, or took the connection back. */
    private volatile long activeNs = acceptedNs;
    /** How many batches timed out while this node's commit index stayed at {@code timeoutsAtIndex}. */
    private int timeouts;
    private long timeoutsAtIndex;
    private boolean endsAfterReply;
    /** When the node began to stop, if the socket says so. */
    private long stoppingSinceNs;
    /** Whether the loop drives the current batch and awaits its answers. */
    private boolean pending;
    /** Whether a virtual thread owns the connection, including its current batch. */
    private volatile boolean isOffLoop;
    /** Whether the loop has finished the pipeline's part of this batch, so that a virtual thread must not repeat it. */
    private boolean answered;
    private boolean ended;
    private volatile boolean awaitsHandshake;
    /** Whether the first byte is yet to show if this client uses the TLS that the port offers to holders of the key. */
    private boolean awaitsFirstByte;

    /** Creates a connection that calls {@code onEnd} once, after its socket is closed. */
    public ClientConnection(ClientSocket socket, Origin origin, SocketLoop loop, SharedReads reads, Shared shared,
                            Consumer<Client> onEnd) {
        this.socket = socket;
        this.loop = loop;
        this.shared = shared;
        this.onEnd = onEnd;
        this.onAnswer = () -> loop.execute(proceed);
        this.writer = new RespWriter(socket);
        this.conversation = new Conversation(shared.connections().incrementAndGet());
        this.permissions = new Permissions(origin, shared.access().protection(), shared.router()::usersAreConfirmed);
        this.awaitsHandshake = shared.access().protection().tls().isPresent();
        this.awaitsFirstByte = shared.access().keyedPort().offersTls();
        this.subscriber = new Subscriber(shared.node().channels(), permissions, this::deliverSoon, this::evict);
        this.account = shared.budget().open(socket);
        this.room = new ReplyRoom(account, () -> !loop.isCurrentThread());
        conversation.reads().buildIn(room);
        this.batch =
            new RequestBatch(socket, loop, shared, conversation, permissions, writer, subscriber, account, room);
        this.logins = new LoginCommands(shared, permissions, conversation, socket);
        this.blocking = new BlockingRequests(shared, permissions, logins, new NodeCommands(shared, this, room));
        this.pipeline = new Pipeline(shared.router(), conversation.reads(), reads, shared.sessions(),
            shared.requestTimeoutNs(), shared.clock());
    }

    @Override
    public long id() {
        return conversation.id();
    }

    @Override
    public ClientProfile profile() {
        return conversation.profile();
    }

    @Override
    public ClientSocket socket() {
        return socket;
    }

    @Override
    public Permissions permissions() {
        return permissions;
    }

    @Override
    public Subscriber subscriber() {
        return subscriber;
    }

    @Override
    public long ageNs(long nowNs) {
        return nowNs - acceptedNs;
    }

    /**
     * Returns the time since the loop last looked for a batch or took the connection back. It is 0 while a virtual
     * thread owns the connection, as in a blocking pop or a TLS handshake.
     */
    @Override
    public long idleNs(long nowNs) {
        return isOffLoop ? 0 : nowNs - activeNs;
    }

    /** Has the connection closed after the current batch. Only a batch on a virtual thread heeds this. */
    @Override
    public void endAfterReply() {
        endsAfterReply = true;
    }

    /** Schedules the delivery of pub/sub messages. A busy connection delivers them at the end of its batch. */
    private void deliverSoon() {
        if (deliveryIsQueued.compareAndSet(false, true)) {
            loop.execute(() -> {
                deliveryIsQueued.set(false);
                if (!pending) {
                    proceed();
                }
            });
        }
    }

    @Override
    public Origin origin() {
        return permissions.origin();
    }

    /** Tells whether the client has yet to finish the TLS handshake or to authenticate. */
    @Override
    public boolean isStranger() {
        return awaitsHandshake || permissions.isStranger(shared.machine().users());
    }

    /** Has the loop abandon this connection soon. For any thread. */
    @Override
    public void evict() {
        loop.execute(this::abandon);
    }

    @Override
    public void finish() {
        loop.execute(() -> {
            stoppingSinceNs = System.nanoTime();
            socket.beginStopping();
            if (awaitsHandshake) {
                abandon();
            } else if (!pending) {
                proceed();
            }
        });
    }

    /**
     * Registers the socket with the loop, which then reports the client's input. For the loop's thread. A failure ends
     * the connection.
     */
    public void start() {
        try {
            socket.onStall(room::stalled);
            socket.register(this);
        } catch (IOException e) {
            end(); // The client is gone already, or the loop has ended.
        }
    }

    /**
     * Serves the socket's input, or starts the TLS handshake on a virtual thread. While a batch or the handshake is
     * under way, it only stops listening and wakes the thread that waits for the socket, if any.
     */
    @Override
    public void ready() {
        if (isOffLoop || pending) {
            socket.listen(false);
            socket.wake();
        } else if (awaitsFirstByte) {
            chooseProtocol();
        } else if (awaitsHandshake) {
            isOffLoop = true;
            Thread.ofVirtual().name("resp-" + conversation.id()).start(this::handshake);
        } else {
            batch.onReadable();
            proceed();
        }
    }

    /** Goes on with TLS or plain RESP, as the client's first byte says. Ends the connection if the client has left. */
    private void chooseProtocol() {
        try {
            if (socket.peek()) {
                awaitsFirstByte = false;
                awaitsHandshake = socket.beginsWithHandshake();
                ready();
            }
        } catch (IOException e) {
            end();
        }
    }

    /**
     * Moves a batch that has waited over {@code LEAVE_LOOP_NS} to a virtual thread. Returns whether the loop still
     * awaits answers for this connection.
     */
    @Override
    public boolean checkOverdue(long nowNs) {
        if (pending && !ended && nowNs - activeNs > LEAVE_LOOP_NS) {
            leaveLoop();
        }
        return pending;
    }

    /** Ends the connection. If a virtual thread owns it, this only closes the socket, and that thread has it ended. */
    @Override
    public void abandon() {
        if (isOffLoop) {
            closeSocket(); // the virtual thread notices, and ends the connection
        } else {
            end();
        }
    }

    /**
     * Begins or continues a batch on the loop's thread, as far as that is possible without blocking. Once the batch is
     * answered, it writes waiting pub/sub messages, flushes, and ends the batch. Work that would block moves to a
     * virtual thread. Any failure ends the connection, and only an {@code Error} is rethrown. It does nothing if a
     * virtual thread owns the connection, or after {@code end}.
     */
    private void proceed() {
        if (isOffLoop || ended) {
            return; // a spurious wake-up
        }
        try {
            if (!pending && !beginBatch()) {
                return;
            }
            switch (pipeline.advance(batch.slots, batch::answer, onAnswer)) {
                case PENDING -> markPending();
                case STUCK -> leaveLoop();
                case DONE -> {
                    answered = true;
                    final boolean delivered = subscriber.writeSome(writer);
                    writer.flush();
                    if (!delivered || socket.isCongested()) {
                        leaveLoop();
                    } else {
                        endBatch();
                    }
                }
            }
        } catch (IOException e) {
            end(); // the client is gone
        } catch (RuntimeException e) { // it must not affect the loop's other connections
            LOG.log(System.Logger.Level.ERROR, "a request failed unexpectedly; its connection is closed", e);
            end();
        } catch (Error e) {
            end();
            throw e;
        }
    }

    /**
     * Collects and submits the next batch. Returns false if there is no work, or a virtual thread took over. Without
     * work it starts the stall timer and awaits more input, or ends the connection if the client has closed it. It
     * also ends a connection whose login has lapsed. That takes no error, which a forwarding node would hand to its
     * client: the sender connects again, and repeats its requests in their sessions.
     */
    private boolean beginBatch() throws IOException {
        if (socket.isStopping() && (!batch.hasMoreInput() || System.nanoTime() - stoppingSinceNs > LAST_BATCH_NS)) {
            endForStop();
            return false;
        }
        if (logins.hasLapsed()) {
            end();
            return false;
        }
        pipeline.actFor(permissions.caller()); // first: the last request of a batch may change the caller
        batch.collect();
        activeNs = System.nanoTime();
        if (batch.isEmpty() && !subscriber.hasMessages()) {
            socket.startStallTimer(activeNs);
            if (batch.endsConnection()) {
                end();
            } else if (batch.hasMoreInput() || socket.isStopping()) {
                socket.listen(false); // or each turn of the selector would queue one more
                loop.execute(proceed);
            } else {
                socket.listen(true);
            }
            return false;
        }
        socket.stopStallTimer();
        pipeline.begin(batch.slots);
        if (batch.takesTime()) {
            leaveLoop();
            return false;
        }
        return true;
    }

    /**
     * Ends the connection between two batches, since the node stops. It first lingers on a virtual thread, unless the
     * client has had time to read its replies, or is direct: nodes and Balsa's clients repeat a request safely.
     */
    private void endForStop() {
        if (batch.becomesDirect() || System.nanoTime() - activeNs > LINGER_NS) {
            end();
            return;
        }
        isOffLoop = true;
        Thread.ofVirtual().name("resp-" + conversation.id()).start(this::lingerAndEnd);
    }

    private void lingerAndEnd() {
        try {
            lingerBeforeClose();
        } catch (IOException e) {
            // the client is gone
        } finally {
            loop.execute(this::end);
        }
    }

    /** Records that the batch awaits answers, so that the loop checks whether they are overdue. Does not block. */
    private void markPending() {
        if (!pending) {
            pending = true;
            loop.expectAnswers();
        }
    }

    /**
     * Clears the answered batch, and ends the connection after QUIT or the end of input. Otherwise it resumes reading,
     * and schedules any buffered input or pub/sub messages. A switch to direct mode takes effect here, the writer gets
     * the connection's RESP version, and the timer for a stalled client starts.
     */
    private void endBatch() {
        if (batch.becomesDirect() || logins.provedInTheClear()) {
            pipeline.disableForwarding();
        }
        batch.clear();
        socket.startStallTimer(activeNs);
        writer.protocol(profile().protocol);
        answered = false;
        pending = false;
        if (batch.endsConnection()) {
            end();
            return;
        }
        socket.listen(true);
        if (batch.hasMoreInput() || socket.isStopping()) {
            loop.execute(proceed); // the other connections go first
        } else if (subscriber.hasMessages()) {
            deliverSoon();
        }
    }

    /**
     * Hands the rest of this batch to a new virtual thread, which may block. For an authenticated client, it also lets
     * a blocked write read further requests ahead.
     */
    private void leaveLoop() {
        pending = false;
        isOffLoop = true;
        socket.allowReadAhead(!isStranger());
        Thread.ofVirtual().name("resp-" + conversation.id()).start(this::serveOffLoop);
    }

    /**
     * Takes the connection back from its virtual thread. Runs on the loop's thread. It ends the batch, or the
     * connection if the socket is closed.
     */
    private void returnToLoop() {
        activeNs = System.nanoTime();
        isOffLoop = false;
        if (socket.isOpen()) {
            endBatch();
        } else {
            end();
        }
    }

    /**
     * Runs the TLS handshake on a virtual thread within the login time. The loop then takes the connection back, or
     * ends it after a failure. A TLS error is logged, and followed by {@code lingerBeforeClose}.
     */
    private void handshake() {
        final Protection protection = shared.access().protection();
        try {
            try {
                final SSLEngine engine = protection.tls()
                    .map(own -> own.serverEngine(protection.requiresCertificates()))
                    .orElseGet(shared.access().keyedPort()::serverEngine);
                socket.secure(engine, shared.access().handshakes(),
                    System.nanoTime() + protection.costs().loginTime().toNanos());
                batch.onReadable(); // requests may have come with the end of the handshake
                awaitsHandshake = false;
            } catch (SSLException e) {
                shared.access().failedHandshakes().log(System.nanoTime(), "the TLS handshake with " + origin().network()
                    + " failed (" + e.getMessage() + "); the connection is closed. Check that client's TLS settings");
                lingerBeforeClose();
            }
        } catch (IOException | TimeoutException e) {
            // the client is gone or too slow
        } finally {
            loop.execute(awaitsHandshake ? this::end : this::returnToLoop);
        }
    }

    /**
     * Finishes the batch on a virtual thread, and then has the loop resume or end the connection. It awaits the
     * pipeline's answers, serves the batch's final blocking request if there is one, and writes the replies and the
     * pub/sub messages. The connection ends after a protocol error, which is reported, after any exception, or if
     * {@code endsAfterReply} is set.
     */
    private void serveOffLoop() {
        boolean goesOn = false;
        try {
            if (batch.broken() != null) {
                socket.beginEnding();
            }
            if (socket.isCongested()) {
                socket.flush();
                room.written();
            }
            if (!answered) {
                pipeline.run(batch.slots, batch::answer);
                countTimeouts();
            }
            if (batch.last() != null) {
                writer.flush(); // earlier replies need not wait for a slow last request
                final Response response = batch.last() instanceof Request.Plain(Call call)
                    ? Response.of(awaitKeys(call)) : blocking.answer(batch.last());
                room.cover(response instanceof Response.One(KvReply reply) ? reply.keptBytes() : 0);
                if (response instanceof Response.One(KvReply.Failure failure)) {
                    batch.noteRefusalOfLast(failure);
                }
                writer.protocol(profile().protocol);
                if (batch.isLastAnswered()) {
                    response.writeTo(writer);
                }
            }
            if (batch.broken() != null) {
                reportProtocolError();
                return;
            }
            subscriber.writeAll(writer);
            writer.flush();
            endsAfterReply |= batch.hasLostScript();
            if (endsAfterReply) {
                lingerBeforeClose();
            }
            goesOn = !endsAfterReply;
        } catch (EOFException e) {
            if (socket.isStopping()) {
                lingerAndEnd(); // replies may precede the blocking request that has given up
            }
        } catch (IOException e) {
            // the client is gone
        } finally {
            loop.execute(goesOn ? this::returnToLoop : this::end);
        }
    }

    /**
     * Serves a blocking pop or stream read, and returns its reply once a key has data or its timeout passes. The wait
     * also ends if the client leaves. The memory of the batch's earlier requests is released first. If the connection
     * still holds memory, the stall timer runs during the wait, so a budget that runs out may close the connection.
     *
     * @throws EOFException if the client leaves or loses its credential, or the node stops, between two attempts. The
     *                      request has taken nothing and gets no reply, so that a library sends it to another node
     */
    private KvReply awaitKeys(Call call) throws IOException {
        final Attempts attempts = new Attempts(shared.machine(), pipeline, conversation.reads());
        batch.keepOnlyLast();
        if (account.isHolding()) {
            socket.startStallTimer(System.nanoTime()); // a wait without end must not keep the memory from others
        }
        final BooleanSupplier givesUp = () -> socket.isStopping() || socket.clientHasLeft()
            || permissions.lacksCredential(shared.machine().users());
        final KvReply reply = call instanceof Call.Update pop ? new BlockingPop(shared, attempts, pop).await(givesUp)
            : new BlockingRead(shared, attempts, ((Call.Point) call).command()).await(givesUp);
        socket.stopStallTimer();
        return reply;
    }

    /**
     * Counts the batch if it timed out, and sets {@code endsAfterReply} after repeated timeouts without a leader. The
     * count restarts when the commit index has changed.
     */
    private void countTimeouts() {
        if (System.nanoTime() - activeNs >= shared.requestTimeoutNs()) {
            final RaftStatus status = shared.replica().status();
            timeouts = status.commitIndex() == timeoutsAtIndex ? timeouts + 1 : 1;
            timeoutsAtIndex = status.commitIndex();
            endsAfterReply = timeouts >= TIMEOUTS_WITHOUT_LEADER && status.leaderId() == Outcome.Rejected.NO_LEADER;
        }
    }

    /**
     * Sends the protocol error that ends the connection, closes the pipeline, and blocks in {@code lingerBeforeClose}.
     * For an HTTP request it only flushes the earlier replies and tells the operator.
     */
    private void reportProtocolError() throws IOException {
        if (batch.broken() instanceof HttpException) {
            writer.flush();
            shared.webPages().closed(socket.client());
            return;
        }
        final KvReply.Failure failure = KvReply.Failure.error(batch.broken().getMessage());
        shared.sizeRefusals().note(failure, List.of(), socket, shared.clock().nowNs());
        writer.reply(failure);
        writer.flush();
        pipeline.close(); // before the client can see the end, and come back for the session
        lingerBeforeClose();
    }

    /**
     * Shuts down the output, and discards the client's input for a while. Closing with unread input would reset the
     * connection, and the client could lose the last reply. For a stranger, or with {@code endsAfterReply}, it stops
     * after {@code LINGER_NS} or {@code LINGER_BYTES}. Otherwise it goes on until the input ends or pauses for
     * {@code LINGER_NS}, and for {@code ClientSocket.ENDING_NS} at most.
     */
    private void lingerBeforeClose() throws IOException {
        final long endNs = shared.clock().nowNs() + ClientSocket.ENDING_NS;
        socket.dropReadAhead();
        socket.shutdownOutput();
        final byte[] ignored = new byte[LINGER_BYTES >> 6];
        final boolean isStranger = isStranger();
        long untilNs = System.nanoTime() + LINGER_NS;
        int left = LINGER_BYTES;
        while (left > 0 && System.nanoTime() - untilNs < 0) {
            final int length = socket.read(ignored);
            if (length < 0) {
                return;
            }
            if (length == 0) {
                socket.awaitInput(untilNs);
            } else if (isStranger || endsAfterReply) {
                left -= length;
            } else { // the rest of a pipeline has any length
                untilNs = System.nanoTime() + Math.min(LINGER_NS, endNs - shared.clock().nowNs());
            }
        }
    }

    /** Closes the socket, releases all that the connection holds, and calls {@code onEnd}. Later calls do nothing. */
    private void end() {
        if (ended) {
            return;
        }
        ended = true;
        pipeline.close();
        if (loop.isCurrentThread()) { // elsewhere a write would wait
            socket.endTls();
        }
        closeSocket();
        socket.dropReadAhead();
        subscriber.close();
        blocking.close();
        batch.close();
        account.close();
        onEnd.accept(this);
    }

    /** Closes only the socket, and ignores a failure. All else stays held until {@code end}. */
    @Override
    public void closeSocket() {
        try {
            socket.close();
        } catch (IOException e) {
            // Nothing more can be done for a socket that fails to close.
        }
    }
}
