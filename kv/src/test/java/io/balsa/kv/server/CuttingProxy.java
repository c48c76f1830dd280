package io.balsa.kv.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Stands before a node and loses replies: what was asked is executed, and the connection cut instead of the answer. It
 * can also forget its connections as a firewall does, and be a narrow link.
 */
public final class CuttingProxy implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final int target;
    /** How many bytes of replies a connection carries before it is cut. */
    private final long replyBytes;
    /** How many replies to a {@code BALSA.DO} are still to be lost. */
    public final AtomicInteger repliesToLose = new AtomicInteger();
    /** Has a permit for each reply that was lost. */
    public final Semaphore lost = new Semaphore(0);
    /** Runs when a reply is lost, while its client still waits on the open connection. */
    public volatile Runnable beforeCut = () -> {};
    /** Has a permit for each connection that was accepted. */
    public final Semaphore accepted = new Semaphore(0);
    public final AtomicInteger receiptsAsked = new AtomicInteger();
    /** Gets each piece that passes in either direction, with one character for each byte. */
    public volatile Consumer<String> onBytes = text -> {};
    /** How long a byte takes, in either direction. */
    public volatile long nanosPerByte;
    /** How long each piece of a reply is held back, as by a node with too little processor time. */
    public volatile long replyDelayNs;
    /** Whether each new connection is closed at once, as by a proxy that cannot reach its node. */
    public volatile boolean closesAtOnce;
    private final Set<Socket> forgotten = ConcurrentHashMap.newKeySet();
    private final Set<Socket> droppedFrom = ConcurrentHashMap.newKeySet();

    public CuttingProxy(int target) throws IOException {
        this(target, Long.MAX_VALUE);
    }

    public CuttingProxy(int target, long replyBytes) throws IOException {
        this.target = target;
        this.replyBytes = replyBytes;
        Thread.ofVirtual().start(this::accept);
    }

    public String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    /** Drops all further replies on the present connections in silence, and the requests too unless they arrive. */
    public void forget(boolean requestsArrive) {
        open.stream().filter(socket -> !requestsArrive || socket.getPort() == target).forEach(forgotten::add);
    }

    /** Counts the forgotten connections on which bytes were dropped. */
    public int forgottenInUse() {
        return droppedFrom.size();
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                final Socket client = server.accept();
                if (closesAtOnce) {
                    accepted.release();
                    client.close();
                    continue;
                }
                final Socket node = new Socket(InetAddress.getLoopbackAddress(), target);
                open.add(client);
                open.add(node);
                accepted.release();
                final AtomicInteger unanswered = new AtomicInteger();
                final Semaphore receipts = new Semaphore(0);
                Thread.ofVirtual().start(() -> pass(client, node, unanswered, receipts, true));
                Thread.ofVirtual().start(() -> pass(node, client, unanswered, receipts, false));
            } catch (IOException e) {
                // closed
            }
        }
    }

    private void pass(Socket from, Socket to, AtomicInteger unanswered, Semaphore receipts, boolean request) {
        final byte[] bytes = new byte[64 << 10];
        long passed = 0;
        try (from; to) {
            final InputStream in = from.getInputStream();
            final OutputStream out = to.getOutputStream();
            for (int length = in.read(bytes); length > 0; length = in.read(bytes)) {
                if (forgotten.contains(from)) {
                    droppedFrom.add(from);
                    continue;
                }
                LockSupport.parkNanos(length * nanosPerByte + (request ? 0 : replyDelayNs));
                final String text = new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
                onBytes.accept(text);
                if (request && text.contains("BALSA.DIRECT\r\n")) {
                    receipts.release();
                    receiptsAsked.incrementAndGet();
                }
                final boolean isReceipt = !request && receipts.tryAcquire() && text.equals("+OK\r\n");
                if (request && text.contains("BALSA.DO\r\n")) {
                    unanswered.incrementAndGet();
                } else if (!request && !isReceipt && unanswered.getAndSet(0) > 0
                    && repliesToLose.getAndUpdate(CuttingProxy::less) > 0) {
                    beforeCut.run();
                    lost.release();
                    return;
                }
                passed += length;
                if (!request && passed > replyBytes) {
                    return;
                }
                out.write(bytes, 0, length);
            }
        } catch (IOException e) {
            // one side is gone, so the other goes too
        }
    }

    private static int less(int count) {
        return Math.max(0, count - 1);
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (final Socket socket : open) {
            socket.close();
        }
    }
}
