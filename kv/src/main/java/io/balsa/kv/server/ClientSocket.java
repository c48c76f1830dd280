package io.balsa.kv.server;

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
final class ClientSocket extends OutputStream {
    /** After this silence the kernel probes the client, and closes the socket when the probes go unanswered. */
    static final int KEEPALIVE_SECONDS = 60;
    private static final int PROBE_SECONDS = 10;
    private static final int PROBES = 3;
    /** A client that takes some of its replies within this time is only slow, and TCP holds it back. */
    private static final long STALL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final SocketChannel channel;
    private final SocketLoop loop;
    private final ReadAhead ahead;
    private final long patienceNs;
    private boolean readsAhead;
    /** Whether the requests behind a blocked one have used up the budget, and since when. */
    private boolean backedUp;
    private long backedUpNs;
    private SelectionKey key;
    /** Null without TLS, and until the handshake is complete. */
    private TlsLayer tls;
    private ByteBuffer kept = NOTHING;
    /** Waits for the socket, on a thread of its own. */
    private volatile Thread waiter;

    /** Gives a client {@code patienceNs} to read replies before it loses the requests that exceed {@code ahead}. */
    ClientSocket(SocketChannel channel, SocketLoop loop, ReadAhead ahead, long patienceNs) {
        this.ahead = ahead;
        this.patienceNs = patienceNs;
        this.channel = channel;
        this.loop = loop;
    }

    /** Begins to be watched for what the client sends. On the loop's thread. */
    void register(ClientConnection connection) throws IOException {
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

    /** Makes the TLS handshake. Not on the loop's thread. */
    void secure(SSLEngine engine, SlowWork computing, long deadlineNs) throws IOException, TimeoutException {
        final TlsLayer layer = new TlsLayer(engine, this);
        layer.handshake(computing, deadlineNs);
        tls = layer;
    }

    /** Returns the encoded public key that the client was shown; empty without TLS. */
    byte[] serverKey() {
        return tls == null ? new byte[0] : tls.serverKey();
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    /** Whether the client is to be heard. On the loop's thread. */
    void listen(boolean listens) {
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
    void wake() {
        final Thread waiting = waiter;
        waiter = null;
        LockSupport.unpark(waiting);
    }

    /** Takes what has come: how much, or -1 at the end. Does not wait. */
    int read(byte[] into) throws IOException {
        return tls == null ? receive(ByteBuffer.wrap(into)) : tls.read(into);
    }

    /** Reads beneath TLS. */
    int receive(ByteBuffer into) throws IOException {
        backedUp = false;
        return ahead.hasInput() ? ahead.take(into) : channel.read(into);
    }

    /** Tells whether input waits of which the selector knows nothing. */
    boolean hasReadAhead() {
        return ahead.hasInput();
    }

    /** Sets whether a write that waits may take memory for the client's next requests. */
    void readsAhead(boolean allowed) {
        readsAhead = allowed;
    }

    /** Drops the requests that were read ahead, and reads no more ahead. For the thread that has the connection. */
    void dropReadAhead() {
        readsAhead = false;
        ahead.clear();
    }

    /**
     * Tells without waiting whether the client has closed. What it has sent can still be read, within the bound on
     * pipelines: the close shows only after all input, so input that exceeds the bound for too long is dropped.
     */
    boolean clientHasLeft() {
        try {
            if (ahead.fill(channel) || !ahead.usesBudget()) {
                backedUp = false;
            } else if (!backedUp) {
                backedUp = true;
                backedUpNs = System.nanoTime();
            } else if (System.nanoTime() - backedUpNs >= patienceNs) {
                ahead.overflow();
            }
            return ahead.hasEnded() || !channel.isOpen();
        } catch (IOException reset) {
            return true;
        }
    }

    /** Waits until there is something to read, the socket is closed, or the time is up. Not on the loop's thread. */
    void awaitInput(long deadlineNs) {
        await(SelectionKey.OP_READ, deadlineNs);
    }

    /** Whether the client must take something before more is written. */
    boolean isCongested() {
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

    /** Writes beneath TLS. */
    void send(ByteBuffer data) throws IOException {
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
        while (data.hasRemaining()) {
            if (channel.write(data) > 0) {
                progressNs = System.nanoTime();
            } else {
                awaitRoom(progressNs);
            }
        }
    }

    private void awaitRoom(long stalledSinceNs) throws IOException {
        final long stalledNs = System.nanoTime() - stalledSinceNs;
        if (!readsAhead || ahead.hasEnded()) {
            await(SelectionKey.OP_WRITE, Long.MAX_VALUE);
        } else if (stalledNs < STALL_NS) {
            await(SelectionKey.OP_WRITE, stalledSinceNs + STALL_NS);
        } else if (ahead.fill(channel)) {
            await(SelectionKey.OP_WRITE | SelectionKey.OP_READ, Long.MAX_VALUE);
        } else if (stalledNs < patienceNs) {
            await(SelectionKey.OP_WRITE, stalledSinceNs + patienceNs);
        } else {
            ahead.overflow();
        }
    }

    private void await(int operation, long deadlineNs) {
        final Thread thread = Thread.currentThread();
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
    void endTls() {
        if (tls != null) {
            tls.close();
        }
    }

    void shutdownOutput() throws IOException {
        endTls();
        channel.shutdownOutput();
    }

    HostPort remoteAddress() {
        return new HostPort(channel.socket().getInetAddress().getHostAddress(), channel.socket().getPort());
    }

    HostPort localAddress() {
        return new HostPort(channel.socket().getLocalAddress().getHostAddress(), channel.socket().getLocalPort());
    }

    SocketAddress client() throws IOException {
        return channel.getRemoteAddress();
    }

    @Override
    public void close() throws IOException {
        channel.close();
        wake();
    }
}
