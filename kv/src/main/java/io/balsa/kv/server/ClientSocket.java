package io.balsa.kv.server;

import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLEngine;

/**
 * A client's socket, watched by a {@link SocketLoop}. On the loop's thread nothing waits: what the kernel does not take
 * is kept, see {@link #isCongested}. On any other thread a write waits until all is taken.
 */
final class ClientSocket extends OutputStream {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final SocketChannel channel;
    private final SocketLoop loop;
    private SelectionKey key;
    /** Null without TLS, and until the handshake is complete. */
    private TlsLayer tls;
    private ByteBuffer kept = NOTHING;
    /** Waits for the socket, on a thread of its own. */
    private volatile Thread waiter;

    ClientSocket(SocketChannel channel, SocketLoop loop) {
        this.channel = channel;
        this.loop = loop;
    }

    /** Begins to be watched for what the client sends. On the loop's thread. */
    void register(ClientConnection connection) throws IOException {
        channel.configureBlocking(false);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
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
        return channel.read(into);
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
        while (data.hasRemaining()) {
            if (channel.write(data) == 0) {
                await(SelectionKey.OP_WRITE, Long.MAX_VALUE);
            }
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

    SocketAddress client() throws IOException {
        return channel.getRemoteAddress();
    }

    @Override
    public void close() throws IOException {
        channel.close();
        wake();
    }
}
