package io.balsa.kv.server.connection;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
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
import io.balsa.raft.spi.GuardedLogger;

/**
 * One client's connection: reads what has come, has it answered in order, and again. It reads on only when all it read
 * before is answered and written, so the requests of a client that does not take its replies have to wait.
 *
 * <p>The loop's thread does this while it waits for the replica in this process or for a shared route. A virtual thread
 * does the rest of a batch that needs more, and then leaves the connection to the loop.
 */
public final class ClientConnection implements Client, SocketLoop.Handler {
    private static final System.Logger LOG = GuardedLogger.of("io.balsa.kv.server.ClientConnection");
    private static final int LINGER_BYTES = 1 << 20;
    private static final long LINGER_NS = TimeUnit.SECONDS.toNanos(1);
    /** An answer that takes longer is waited for on a virtual thread, which has the time of the request in view. */
    private static final long LEAVE_LOOP_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Libraries look for another node only after a lost connection, so a node without a leader closes it at last. */
    private static final int TIMEOUTS_WITHOUT_LEADER = 3;

    private final ClientSocket socket;
    private final SocketLoop loop;
    private final Shared shared;
    private final Consumer<Client> onEnd;
    private final Runnable proceed = this::proceed;
    private final Runnable onAnswer;
    private final Pipeline pipeline;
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
    private volatile long activeNs = acceptedNs;
    /** How many batches ran out of time while the commit index of this node stood still, and at which. */
    private int timeouts;
    private long timeoutsAtIndex;
    private boolean endsAfterReply;
    /** The loop has this batch, and waits for answers. */
    private boolean pending;
    /** A virtual thread has this batch, and all of the connection. */
    private volatile boolean isOffLoop;
    private boolean answered;
    private boolean ended;
    private volatile boolean awaitsHandshake;

    /** Calls {@code onEnd} once, when the socket is closed. */
    public ClientConnection(ClientSocket socket, Origin origin, SocketLoop loop, SharedReads reads, Shared shared,
                            Consumer<Client> onEnd) {
        this.socket = socket;
        this.loop = loop;
        this.shared = shared;
        this.onEnd = onEnd;
        this.onAnswer = () -> loop.execute(proceed);
        this.writer = new RespWriter(socket);
        this.conversation = new Conversation(shared.connections().incrementAndGet());
        this.permissions = new Permissions(origin);
        this.awaitsHandshake = shared.access().protection().tls().isPresent();
        this.subscriber = new Subscriber(shared.node().channels(), permissions, this::deliverSoon, this::evict);
        this.account = shared.budget().open(socket);
        this.room = new ReplyRoom(account, () -> !loop.isCurrentThread());
        conversation.reads().buildIn(room);
        this.batch =
            new RequestBatch(socket, loop, shared, conversation, permissions, writer, subscriber, account, room);
        this.blocking = new BlockingRequests(shared, permissions,
            new LoginCommands(shared, permissions, conversation, socket), new NodeCommands(shared, this, room));
        this.pipeline = new Pipeline(shared.router(), conversation.reads(), reads, shared.sessions(),
            shared.requestDeadlineNs(), shared.clock());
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

    @Override
    public long idleNs(long nowNs) {
        return isOffLoop ? 0 : nowNs - activeNs;
    }

    @Override
    public void endAfterReply() {
        endsAfterReply = true;
    }

    /** A connection that is busy looks for messages at the end of its batch. */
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

    @Override
    public boolean isStranger() {
        return awaitsHandshake || permissions.isStranger(shared.machine().users());
    }

    @Override
    public void evict() {
        loop.execute(this::abandon);
    }

    /** Begins to listen to the client. On the loop's thread, like the methods that follow. */
    public void start() {
        try {
            socket.onStall(room::stalled);
            socket.register(this);
        } catch (IOException e) {
            end(); // the client is gone already
        }
    }

    @Override
    public void ready() {
        if (isOffLoop || pending) {
            socket.listen(false);
            socket.wake();
        } else if (awaitsHandshake) {
            isOffLoop = true;
            Thread.ofVirtual().name("resp-" + conversation.id()).start(this::handshake);
        } else {
            batch.onReadable();
            proceed();
        }
    }

    @Override
    public boolean checkOverdue(long nowNs) {
        if (pending && !ended && nowNs - activeNs > LEAVE_LOOP_NS) {
            leaveLoop();
        }
        return pending;
    }

    @Override
    public void abandon() {
        if (isOffLoop) {
            closeSocket(); // its thread notices, and ends the connection
        } else {
            end();
        }
    }

    /** Serves one batch as far as nothing is to be waited for. */
    private void proceed() {
        if (isOffLoop || ended) {
            return; // woken once too often
        }
        try {
            if (!pending && !beginBatch()) {
                return;
            }
            switch (pipeline.advance(batch.slots, batch::answer, onAnswer)) {
                case PENDING -> awaitAnswers();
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
        } catch (RuntimeException e) { // the other connections of the loop have nothing to do with it
            LOG.log(System.Logger.Level.ERROR, "a request failed unexpectedly; its connection is closed", e);
            end();
        } catch (Error e) {
            end();
            throw e;
        }
    }

    /** @return false when there is nothing to do here */
    private boolean beginBatch() throws IOException {
        pipeline.actFor(permissions.caller()); // first: the last request of a batch may change the caller
        batch.collect();
        activeNs = System.nanoTime();
        if (batch.isEmpty() && !subscriber.hasMessages()) {
            socket.startStallTimer(activeNs);
            if (batch.endsConnection()) {
                end();
            } else if (batch.hasMoreInput()) {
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

    private void awaitAnswers() {
        if (!pending) {
            pending = true;
            loop.expectAnswers();
        }
    }

    private void endBatch() {
        if (batch.becomesDirect()) {
            pipeline.direct();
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
        if (batch.hasMoreInput()) {
            loop.execute(proceed); // after the others
        } else if (subscriber.hasMessages()) {
            deliverSoon();
        }
    }

    /** Has the rest of this batch served where waiting is allowed. */
    private void leaveLoop() {
        pending = false;
        isOffLoop = true;
        socket.allowReadAhead(!isStranger());
        Thread.ofVirtual().name("resp-" + conversation.id()).start(this::serveOffLoop);
    }

    private void returnToLoop() {
        activeNs = System.nanoTime();
        isOffLoop = false;
        if (socket.isOpen()) {
            endBatch();
        } else {
            end();
        }
    }

    private void handshake() {
        final Protection protection = shared.access().protection();
        try {
            try {
                socket.secure(protection.tls().orElseThrow().serverEngine(protection.requiresCertificates()),
                    shared.access().handshakes(), System.nanoTime() + protection.costs().loginTime().toNanos());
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

    private void serveOffLoop() {
        boolean goesOn = false;
        try {
            if (socket.isCongested()) {
                socket.flush();
                room.written();
            }
            if (!answered) {
                pipeline.run(batch.slots, batch::answer);
                countTimeouts();
            }
            if (batch.last() != null) {
                writer.flush(); // what was before need not wait for a snapshot
                final Response response = batch.last() instanceof Request.Plain(Call call)
                    ? Response.of(awaitKeys(call)) : blocking.answer(batch.last());
                room.cover(response instanceof Response.One(KvReply reply) ? reply.keptBytes() : 0);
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
            if (endsAfterReply) {
                lingerBeforeClose();
            }
            goesOn = !endsAfterReply;
        } catch (IOException e) {
            // the client is gone
        } finally {
            loop.execute(goesOn ? this::returnToLoop : this::end);
        }
    }

    private KvReply awaitKeys(Call call) throws IOException {
        final Attempts attempts = new Attempts(shared.machine(), pipeline, conversation.reads());
        batch.keepOnlyLast();
        if (account.isHolding()) {
            socket.startStallTimer(System.nanoTime()); // a wait without end must not keep the memory from others
        }
        final KvReply reply =
            call instanceof Call.Update pop ? new BlockingPop(shared, attempts, pop).await(socket::clientHasLeft)
                : new BlockingRead(shared, attempts, ((Call.Point) call).command()).await(socket::clientHasLeft);
        socket.stopStallTimer();
        return reply;
    }

    private void countTimeouts() {
        if (System.nanoTime() - activeNs >= shared.requestDeadlineNs()) {
            final RaftStatus status = shared.replica().status();
            timeouts = status.commitIndex() == timeoutsAtIndex ? timeouts + 1 : 1;
            timeoutsAtIndex = status.commitIndex();
            endsAfterReply = timeouts >= TIMEOUTS_WITHOUT_LEADER && status.leaderId() == Outcome.Rejected.NO_LEADER;
        }
    }

    private void reportProtocolError() throws IOException {
        if (batch.broken() instanceof HttpException) {
            writer.flush();
            shared.webPages().closed(socket.client());
            return;
        }
        writer.reply(KvReply.Failure.error(batch.broken().getMessage()));
        writer.flush();
        pipeline.close(); // before the client can see the end, and come back for the session
        lingerBeforeClose();
    }

    /** Takes what a client still sends: closing before that would cut the connection, and the error with it. */
    private void lingerBeforeClose() throws IOException {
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
            } else {
                untilNs = System.nanoTime() + LINGER_NS; // the rest of a pipeline has any length
            }
        }
    }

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

    @Override
    public void closeSocket() {
        try {
            socket.close();
        } catch (IOException e) {
            // closed is what it should be
        }
    }
}
