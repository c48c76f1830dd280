package io.balsa.kv.server.net;

import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLEngine;

import io.balsa.kv.resp.HostPort;
import jdk.net.ExtendedSocketOptions;

/**
 * Reads and writes a client's socket, which a {@link SocketLoop} watches. On the loop's thread no read or write blocks:
 * bytes that the kernel does not take are buffered, see {@link #isCongested}. On any other thread a write blocks until
 * all bytes are sent. Meanwhile it reads ahead, since many clients send a whole pipeline before they read a reply. One
 * thread at a time <i>has</i> the connection: the loop's, or the thread on which the connection continues to block.
 */
public final class ClientSocket extends OutputStream implements TlsLayer.Wire, ClientBudget.Holder {
    /** After this silence the kernel probes the client, and closes the socket when the probes go unanswered. */
    public static final int KEEPALIVE_SECONDS = 60;
    /**
     * How long a connection whose input is discarded waits for its client. A client that never reads learns of the end
     * only when a send fails.
     */
    public static final long ENDING_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int PROBE_SECONDS = 10;
    private static final int PROBES = 3;
    /** A client that takes some of its replies within this time is only slow, and TCP holds it back. */
    private static final long STALL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** A writer yields after this many bytes, since a virtual thread otherwise keeps its carrier. */
    private static final int TURN_BYTES = 1 << 20;
    /** Writers that yield stay parked during the first {@link #REST_NS} of each period of this length. */
    private static final long REST_PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long BUSY = Long.MIN_VALUE;
    private static final int NO_BYTE = -1;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final SocketChannel channel;
    private final SocketLoop loop;
    private final ReadAhead ahead;
    private final ClientBudget pipelines;
    private final long timeoutNs;
    private boolean mayReadAhead;
    /** Whether the requests behind a blocked one have used up the budget; {@code backedUpNs} says since when. */
    private boolean backedUp;
    private long backedUpNs;
    /** Whether no further request will be served; {@code endingSinceNs} says since when. */
    private boolean isEnding;
    private long endingSinceNs;
    private volatile boolean isStopping;
    private SelectionKey key;
    private SocketLoop.Handler handler;
    /** The time from which the client counts as stalled, or {@link #BUSY} while the client waits for the node. */
    private volatile long stalledAtNs = BUSY;
    private Runnable onStall = () -> {};
    /** Null without TLS, and until the handshake is complete. */
    private TlsLayer tls;
    /** The byte that {@link #peek} has taken from the socket and that is yet to be read, or {@code NO_BYTE}. */
    private int peeked = NO_BYTE;
    /** The output that the kernel did not take from the loop's thread. */
    private ByteBuffer kept = NOTHING;
    /** The bytes written off the loop since the writer last waited. */
    private long bytesOfTurn;
    /** The thread that is parked until the socket is ready, or null. */
    private volatile Thread waiter;

    /**
     * Wraps {@code channel}, and charges input that is read ahead to {@code pipelines}. If that budget is used up and
     * the client has read no reply for {@code timeoutNs}, the input <i>overflows</i>: what was read ahead and all later
     * input are discarded.
     */
    public ClientSocket(SocketChannel channel, SocketLoop loop, ClientBudget pipelines, long timeoutNs) {
        this.ahead = new ReadAhead(pipelines.open(this));
        this.pipelines = pipelines;
        this.timeoutNs = timeoutNs;
        this.channel = channel;
        this.loop = loop;
    }

    /**
     * Sets the socket's options and registers it with the selector for reading. For the loop's thread.
     *
     * @throws IOException if the socket is closed or the loop has ended
     */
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
        try {
            key = channel.register(loop.selector(), SelectionKey.OP_READ, connection);
        } catch (ClosedSelectorException e) {
            throw new IOException("the socket loop has ended", e);
        }
    }

    /** Sets the action that a blocked write runs periodically while the client is stalled. */
    public void onStall(Runnable action) {
        onStall = action;
    }

    /**
     * Records that the node has waited for the client since {@code sinceNs}. The stall counts from
     * {@code ClientBudget.STALL_NS} before the timeout ends, but not before {@code sinceNs}. So a silent client usually
     * gets the whole timeout; a budget that is overdrawn by a quarter may evict it sooner.
     */
    public void startStallTimer(long sinceNs) {
        stalledAtNs = sinceNs + Math.max(0, timeoutNs - ClientBudget.STALL_NS);
    }

    /** Records that the client waits for the node, so that it does not count as stalled. */
    public void stopStallTimer() {
        stalledAtNs = BUSY;
    }

    /**
     * Returns how long the client has counted as stalled. It is negative while the client waits for the node, and
     * during the grace that {@code startStallTimer} gives.
     */
    @Override
    public long stalledNs(long nowNs) {
        final long sinceNs = stalledAtNs;
        return sinceNs == BUSY ? -1 : nowNs - sinceNs;
    }

    /** Has the loop close this connection, since a budget has evicted it. */
    @Override
    public void giveWay() {
        loop.execute(handler::abandon);
    }

    /** Returns the client's IP address and port. */
    @Override
    public String name() {
        return remoteAddress().toString();
    }

    /**
     * Looks at the first byte of the connection without consuming it, and tells whether it has come. Does not block.
     * Call it before any other read, and not again once it has returned true.
     */
    public boolean peek() throws IOException {
        final ByteBuffer first = ByteBuffer.allocate(1);
        final int length = channel.read(first);
        if (length < 0) {
            throw new EOFException();
        }
        peeked = length == 0 ? NO_BYTE : first.get(0) & 0xFF;
        return length > 0;
    }

    /** Tells whether the byte that {@link #peek} has seen begins a TLS handshake, and is no RESP. */
    public boolean beginsWithHandshake() {
        return peeked == TlsLayer.HANDSHAKE_RECORD;
    }

    /** Tells whether the TLS handshake is complete. */
    public boolean isEncrypted() {
        return tls != null;
    }

    /** Performs the TLS handshake. It blocks, so the loop's thread must not call it. */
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

    /**
     * Turns the selector's interest in input from this socket on or off. For the loop's thread. Either way it drops any
     * interest in writing.
     */
    public void listen(boolean listens) {
        final int wanted = listens ? SelectionKey.OP_READ : 0;
        try {
            if (key.interestOps() != wanted) {
                key.interestOps(wanted);
            }
        } catch (CancelledKeyException closed) {
            // The server has closed the socket, and ends this connection.
        }
    }

    /** Unparks the thread that waits for this socket, if there is one. */
    public void wake() {
        final Thread waiting = waiter;
        waiter = null;
        LockSupport.unpark(waiting);
    }

    /** Reads and decrypts available input without blocking. Returns the byte count, or -1 at the end of input. */
    public int read(byte[] into) throws IOException {
        return tls == null ? receive(ByteBuffer.wrap(into)) : tls.read(into);
    }

    /**
     * Reads raw bytes below TLS, beginning with those that were read ahead. Returns -1 at the end of input. It does not
     * block, and clears {@code backedUp}. It throws {@code ProtocolException} if the input that was read ahead has
     * overflowed.
     */
    @Override
    public int receive(ByteBuffer into) throws IOException {
        backedUp = false;
        if (peeked != NO_BYTE) {
            into.put((byte) peeked);
            peeked = NO_BYTE;
            return 1 + Math.max(0, channel.read(into)); // the next read reports an end
        }
        return ahead.hasInput() ? ahead.take(into) : channel.read(into);
    }

    /**
     * Tells whether input was read ahead and is unconsumed. The selector does not report such input. It is also true
     * after an overflow, which reading reports.
     */
    public boolean hasReadAhead() {
        return ahead.hasInput();
    }

    /** Sets whether a blocked write may read the client's next requests into memory. At first it may not. */
    public void allowReadAhead(boolean allowed) {
        mayReadAhead = allowed;
    }

    /**
     * Drops the requests that were read ahead, and keeps blocked writes from reading ahead. For the thread that has the
     * connection.
     */
    public void dropReadAhead() {
        mayReadAhead = false;
        ahead.clear();
    }

    /**
     * Records that no further request will be served. From now on a blocked write throws once the client has read
     * nothing for {@link #ENDING_NS}. For the thread that has the connection.
     */
    public void beginEnding() {
        if (!isEnding) {
            isEnding = true;
            endingSinceNs = System.nanoTime();
        }
    }

    /** Records that the node stops, so that no further request is read and no request waits without end. */
    public void beginStopping() {
        isStopping = true;
    }

    /** Tells whether the node stops. For any thread. */
    public boolean isStopping() {
        return isStopping;
    }

    private void overflow() {
        ahead.overflow();
        beginEnding();
    }

    /**
     * Tells, without blocking, whether the client has closed the connection. The close shows only after all input, so
     * this method reads ahead. That input stays readable, unless it exceeds the budget for the whole timeout. While
     * that input takes memory from the budget, the stall timer runs. An I/O failure or a local close gives true as
     * well.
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
                overflow();
            }
            return ahead.hasEnded() || !channel.isOpen();
        } catch (IOException reset) {
            return true;
        }
    }

    /**
     * Parks until input comes, the socket closes, the deadline passes or an interrupt comes. The loop's thread must not
     * call it.
     */
    @Override
    public void awaitInput(long deadlineNs) {
        await(SelectionKey.OP_READ, deadlineNs);
    }

    /** Tells whether output is buffered because the kernel did not take it. */
    @Override
    public boolean isCongested() {
        return kept.hasRemaining();
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    /** Writes the bytes as {@code send} does, after encrypting them if the socket uses TLS. */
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

    /** Writes raw bytes below TLS. The loop's thread buffers what does not fit; any other thread blocks. */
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

    /** Blocks until the kernel has taken all buffered output. Does nothing on the loop's thread. */
    @Override
    public void flush() throws IOException {
        if (!loop.isCurrentThread()) {
            drain(kept);
            kept = NOTHING;
        }
    }

    /**
     * Appends {@code data} to {@code kept}, which grows with spare capacity since a long reply comes in many pieces.
     * The position of {@code data} stays as it is.
     */
    private void keep(ByteBuffer data) {
        final int length = data.remaining();
        if (kept.capacity() - kept.limit() < length) {
            kept = ByteBuffer.allocate(kept.remaining() + Math.max(length, kept.remaining() / 4)).put(kept).flip();
        }
        final int end = kept.limit();
        kept.limit(end + length).put(end, data, data.position(), length);
    }

    /**
     * Blocks until the kernel has taken all of {@code data}, and tracks since when the client is stalled. It stops the
     * stall timer first, even for empty {@code data}, and yields after {@code TURN_BYTES}. A stall counts from the last
     * written byte, without grace. Input from the client restarts it, for up to {@code timeoutNs} after that byte.
     */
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
                    stalledAtNs = System.nanoTime(); // the client is still sending its pipeline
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

    /**
     * Waits a while for the socket to become writable. With {@code mayReadAhead}, it first reads ahead if the client
     * has read nothing for {@code STALL_NS}. It runs {@code onStall} when that is due. If the budget is used up and the
     * client has read nothing for {@code timeoutNs}, all requests that were read ahead and all later ones are
     * discarded. It throws as {@link #beginEnding} says.
     */
    private void awaitRoom(long unreadSinceNs) throws IOException {
        if (isEnding && Math.min(pipelines.sinceNs(endingSinceNs), pipelines.sinceNs(unreadSinceNs)) > ENDING_NS) {
            throw new IOException("the client does not read the last replies of its connection");
        }
        final long nowNs = System.nanoTime();
        final long unreadNs = nowNs - unreadSinceNs;
        final long checkAtNs = reportStall(nowNs);
        final long before = ahead.received();
        if (!mayReadAhead || ahead.hasEnded()) {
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
            overflow();
        }
    }

    /**
     * Runs {@code onStall} if the client has been stalled for longer than {@code ClientBudget.HURRIED_STALL_NS}, and
     * returns the time of the next check.
     */
    private long reportStall(long nowNs) {
        final long stalledNs = stalledNs(nowNs);
        if (stalledNs <= ClientBudget.HURRIED_STALL_NS) {
            return nowNs + ClientBudget.HURRIED_STALL_NS - stalledNs + 1;
        }
        onStall.run();
        return nowNs + ClientBudget.STALL_NS - stalledNs % ClientBudget.STALL_NS + 1;
    }

    /**
     * Parks until the socket is ready for {@code operation} or closed, the deadline passes, or an interrupt comes.
     * {@code Long.MAX_VALUE} means no deadline. The call replaces the selector's interest with {@code operation}, and
     * resets {@code bytesOfTurn}.
     */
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

    /** Sends TLS's {@code close_notify} if the socket uses TLS. For the thread that has the connection. */
    public void endTls() {
        if (tls != null) {
            tls.close();
        }
    }

    /**
     * Ends TLS, if it is in use, and closes the sending side. Output that is still buffered should be flushed first.
     */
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

    /** Returns the client's address. Unlike {@code remoteAddress}, it throws once the socket is closed. */
    public SocketAddress client() throws IOException {
        return channel.getRemoteAddress();
    }

    /** Closes the channel and wakes a waiting thread. It neither flushes, ends TLS nor releases what was read ahead. */
    @Override
    public void close() throws IOException {
        channel.close();
        wake();
    }
}
