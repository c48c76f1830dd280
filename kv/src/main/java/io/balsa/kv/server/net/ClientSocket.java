package io.balsa.kv.server.net;

import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLEngine;

import io.balsa.kv.resp.HostPort;
import jdk.net.ExtendedSocketOptions;

/**
 * A client's socket, watched by a {@link SocketLoop}. On the loop's thread nothing waits: what the kernel does not take
 * is kept, see {@link #isCongested}. On any other thread a write waits until all is taken, and meanwhile reads
 * ahead: many clients send a whole pipeline before they read its first reply.
 */
public final class ClientSocket extends OutputStream implements TlsLayer.Wire, ClientBudget.Holder {
    /** After this silence the kernel probes the client, and closes the socket when the probes go unanswered. */
    public static final int KEEPALIVE_SECONDS = 60;
    private static final int PROBE_SECONDS = 10;
    private static final int PROBES = 3;
    /** A client that takes some of its replies within this time is only slow, and TCP holds it back. */
    private static final long STALL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** A virtual thread keeps its carrier until it waits, so it waits after so many bytes, also for a fast client. */
    private static final int TURN_BYTES = 1 << 20;
    /** No turn begins in the first {@link #REST_NS} of each such period. */
    private static final long REST_PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long BUSY = Long.MIN_VALUE;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final SocketChannel channel;
    private final SocketLoop loop;
    private final ReadAhead ahead;
    private final long timeoutNs;
    private boolean readsAhead;
    /** Whether the requests behind a blocked one have used up the budget, and since when. */
    private boolean backedUp;
    private long backedUpNs;
    private SelectionKey key;
    private SocketLoop.Handler handler;
    /** From when the client counts as stalled; {@link #BUSY} while the node is the one to act. */
    private volatile long stalledAtNs = BUSY;
    private Runnable onStall = () -> {};
    /** Null without TLS, and until the handshake is complete. */
    private TlsLayer tls;
    private ByteBuffer kept = NOTHING;
    /** What was written apart from the loop since the last wait. */
    private long bytesOfTurn;
    /** Waits for the socket, on a thread of its own. */
    private volatile Thread waiter;

    /** Gives a client {@code timeoutNs} to read replies before it loses the requests that exceed the budget. */
    public ClientSocket(SocketChannel channel, SocketLoop loop, ClientBudget pipelines, long timeoutNs) {
        this.ahead = new ReadAhead(pipelines.open(this));
        this.timeoutNs = timeoutNs;
        this.channel = channel;
        this.loop = loop;
    }

    /** Begins to be watched for what the client sends. On the loop's thread. */
    public void register(SocketLoop.Handler connection) throws IOException {
        handler = connection;
        channel.configureBlocking(false);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        if (channel.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
            channel.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEPALIVE_SECONDS);
            channel.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, PROBE_SECONDS);
            channel.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, PROBES);
        }
        key = channel.register(loop.selector(), SelectionKey.OP_READ, connection);
    }

    /** Sets what a write that waits does now and then while the client is stalled. */
    public void onStall(Runnable action) {
        onStall = action;
    }

    /** Notes that the next step is the client's. One that merely sends nothing has the whole timeout. */
    public void startStallTimer(long sinceNs) {
        stalledAtNs = sinceNs + Math.max(0, timeoutNs - ClientBudget.STALL_NS);
    }

    /** Notes that the next step is the node's. */
    public void stopStallTimer() {
        stalledAtNs = BUSY;
    }

    @Override
    public long stalledNs(long nowNs) {
        final long sinceNs = stalledAtNs;
        return sinceNs == BUSY ? -1 : nowNs - sinceNs;
    }

    @Override
    public void giveWay() {
        loop.execute(handler::abandon);
    }

    @Override
    public String name() {
        return remoteAddress().toString();
    }

    /** Makes the TLS handshake. Not on the loop's thread. */
    public void secure(SSLEngine engine, SlowWork computing, long deadlineNs) throws IOException, TimeoutException {
        final TlsLayer layer = new TlsLayer(engine, this);
        layer.handshake(computing, deadlineNs);
        tls = layer;
    }

    /** Returns the encoded public key that the client was shown; empty without TLS. */
    public byte[] serverKey() {
        return tls == null ? new byte[0] : tls.serverKey();
    }

    @Override
    public boolean isOpen() {
        return channel.isOpen();
    }

    /** Whether the client is to be heard. On the loop's thread. */
    public void listen(boolean listens) {
        final int wanted = listens ? SelectionKey.OP_READ : 0;
        try {
            if (key.interestOps() != wanted) {
                key.interestOps(wanted);
            }
        } catch (CancelledKeyException closed) {
            // by the server, which ends this connection
        }
    }

    /** Lets a thread go on that waits for the socket. On the loop's thread. */
    public void wake() {
        final Thread waiting = waiter;
        waiter = null;
        LockSupport.unpark(waiting);
    }

    /** Takes what has come: how much, or -1 at the end. Does not wait. */
    public int read(byte[] into) throws IOException {
        return tls == null ? receive(ByteBuffer.wrap(into)) : tls.read(into);
    }

    @Override
    public int receive(ByteBuffer into) throws IOException {
        backedUp = false;
        return ahead.hasInput() ? ahead.take(into) : channel.read(into);
    }

    /** Tells whether input waits of which the selector knows nothing. */
    public boolean hasReadAhead() {
        return ahead.hasInput();
    }

    /** Sets whether a write that waits may take memory for the client's next requests. */
    public void allowReadAhead(boolean allowed) {
        readsAhead = allowed;
    }

    /** Drops the requests that were read ahead, and reads no more ahead. For the thread that has the connection. */
    public void dropReadAhead() {
        readsAhead = false;
        ahead.clear();
    }

    /**
     * Tells without waiting whether the client has closed. What it has sent can still be read, within the bound on
     * pipelines: the close shows only after all input, so input that exceeds the bound for too long is dropped.
     */
    public boolean clientHasLeft() {
        try {
            final long before = ahead.received();
            final boolean fits = ahead.fill(channel);
            if (ahead.usesBudget() && (stalledAtNs == BUSY || ahead.received() != before)) {
                startStallTimer(System.nanoTime()); // a wait without end must not keep the memory from others
            }
            if (fits || !ahead.usesBudget()) {
                backedUp = false;
            } else if (!backedUp) {
                backedUp = true;
                backedUpNs = System.nanoTime();
            } else if (System.nanoTime() - backedUpNs >= timeoutNs) {
                ahead.overflow();
            }
            return ahead.hasEnded() || !channel.isOpen();
        } catch (IOException reset) {
            return true;
        }
    }

    @Override
    public void awaitInput(long deadlineNs) {
        await(SelectionKey.OP_READ, deadlineNs);
    }

    @Override
    public boolean isCongested() {
        return kept.hasRemaining();
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (length == 0) {
            return;
        }
        final ByteBuffer data = ByteBuffer.wrap(bytes, offset, length);
        if (tls == null) {
            send(data);
        } else {
            tls.write(data);
        }
    }

    @Override
    public void send(ByteBuffer data) throws IOException {
        if (loop.isCurrentThread()) {
            if (!isCongested()) {
                channel.write(data);
            }
            if (data.hasRemaining()) {
                keep(data);
            }
        } else {
            drain(kept);
            drain(data);
        }
    }

    /** Waits until the client has taken all that was written. Not on the loop's thread. */
    @Override
    public void flush() throws IOException {
        if (!loop.isCurrentThread()) {
            drain(kept);
            kept = NOTHING;
        }
    }

    /** Leaves room for more, since a long answer comes in many pieces. */
    private void keep(ByteBuffer data) {
        final int length = data.remaining();
        if (kept.capacity() - kept.limit() < length) {
            kept = ByteBuffer.allocate(kept.remaining() + Math.max(length, kept.remaining() / 4)).put(kept).flip();
        }
        final int end = kept.limit();
        kept.limit(end + length).put(end, data, data.position(), length);
    }

    private void drain(ByteBuffer data) throws IOException {
        long progressNs = System.nanoTime();
        stopStallTimer();
        while (data.hasRemaining()) {
            if (bytesOfTurn >= TURN_BYTES) {
                awaitNextTurn();
            }
            final int written = channel.write(data);
            if (written > 0) {
                bytesOfTurn += written;
                progressNs = System.nanoTime();
                stopStallTimer();
            } else {
                final long before = ahead.received();
                if (stalledAtNs == BUSY) {
                    stalledAtNs = progressNs;
                }
                awaitRoom(progressNs);
                if (ahead.received() != before && System.nanoTime() - progressNs < timeoutNs) {
                    stalledAtNs = System.nanoTime(); // it still sends its pipeline
                }
            }
        }
    }

    /**
     * Leaves the carrier to other virtual threads. A carrier serves one of the scheduler's queues until that is empty,
     * and writers that take turns would keep the loop's queue filled. So they all rest at the same moments, in which
     * the carriers reach the threads that a timer or the replica has woken.
     */
    private void awaitNextTurn() {
        await(SelectionKey.OP_WRITE, System.nanoTime() + STALL_NS);
        LockSupport.parkNanos(this, REST_NS - Math.floorMod(System.nanoTime(), REST_PERIOD_NS));
    }

    private void awaitRoom(long unreadSinceNs) throws IOException {
        final long nowNs = System.nanoTime();
        final long unreadNs = nowNs - unreadSinceNs;
        final long checkAtNs = reportStall(nowNs);
        final long before = ahead.received();
        if (!readsAhead || ahead.hasEnded()) {
            await(SelectionKey.OP_WRITE, checkAtNs);
        } else if (unreadNs < STALL_NS) {
            await(SelectionKey.OP_WRITE, unreadSinceNs + STALL_NS);
        } else if (ahead.fill(channel)) {
            if (ahead.received() == before) {
                await(SelectionKey.OP_WRITE | SelectionKey.OP_READ, checkAtNs);
            }
        } else if (unreadNs < timeoutNs) {
            await(SelectionKey.OP_WRITE, nowNs + Math.min(checkAtNs - nowNs, timeoutNs - unreadNs));
        } else {
            ahead.overflow();
        }
    }

    /** Returns when to do so again. */
    private long reportStall(long nowNs) {
        final long stalledNs = stalledNs(nowNs);
        if (stalledNs <= ClientBudget.HURRIED_STALL_NS) {
            return nowNs + ClientBudget.HURRIED_STALL_NS - stalledNs + 1;
        }
        onStall.run();
        return nowNs + ClientBudget.STALL_NS - stalledNs % ClientBudget.STALL_NS + 1;
    }

    private void await(int operation, long deadlineNs) {
        final Thread thread = Thread.currentThread();
        bytesOfTurn = 0;
        waiter = thread;
        loop.execute(() -> {
            try {
                key.interestOps(operation);
            } catch (CancelledKeyException closed) {
                wake();
            }
        });
        while (waiter == thread && channel.isOpen() && !thread.isInterrupted()) {
            if (deadlineNs == Long.MAX_VALUE) {
                LockSupport.park(this);
            } else if (deadlineNs - System.nanoTime() > 0) {
                LockSupport.parkNanos(this, deadlineNs - System.nanoTime());
            } else {
                return;
            }
        }
    }

    /** Tells a TLS client that the end is intended. For the thread that has the connection. */
    public void endTls() {
        if (tls != null) {
            tls.close();
        }
    }

    public void shutdownOutput() throws IOException {
        endTls();
        channel.shutdownOutput();
    }

    public HostPort remoteAddress() {
        return new HostPort(channel.socket().getInetAddress().getHostAddress(), channel.socket().getPort());
    }

    public HostPort localAddress() {
        return new HostPort(channel.socket().getLocalAddress().getHostAddress(), channel.socket().getLocalPort());
    }

    public SocketAddress client() throws IOException {
        return channel.getRemoteAddress();
    }

    @Override
    public void close() throws IOException {
        channel.close();
        wake();
    }
}
