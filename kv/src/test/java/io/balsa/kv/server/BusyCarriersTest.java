package io.balsa.kv.server;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

import io.balsa.harness.Poll;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.server.net.ClientBudget;
import io.balsa.kv.server.net.ClientSocket;
import io.balsa.kv.server.net.SocketLoop;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** New clients are served while others have work for every carrier of virtual threads. */
@Tag("system")
class BusyCarriersTest {
    private static final int CARRIERS = Runtime.getRuntime().availableProcessors();
    private static final long NEVER_NS = Poll.NEVER.toNanos();

    private final FakeCluster cluster = new FakeCluster(1);
    private final RespServer server = RespServer.start(RespServer.bind(new HostPort("127.0.0.1", 0)),
        cluster.member(0), cluster.machines.get(0), RespServer.Settings.DEFAULT);
    private final AtomicBoolean over = new AtomicBoolean();
    private final List<Thread> threads = new ArrayList<>();
    private final Queue<IOException> failures = new ConcurrentLinkedQueue<>();

    @AfterEach
    void stop() throws InterruptedException {
        over.set(true);
        server.close();
        for (final Thread thread : threads) {
            thread.join();
        }
        cluster.close();
    }

    @Test
    void aClientIsAcceptedWhileNoCarrierIsFree() throws Exception {
        final CountDownLatch taken = new CountDownLatch(CARRIERS);
        for (int i = 0; i < CARRIERS; i++) {
            threads.add(Thread.ofVirtual().start(() -> {
                taken.countDown();
                while (!over.get()) {
                    Thread.onSpinWait();
                }
            }));
        }
        taken.await();
        try (RespSocket client = new RespSocket(server.port())) {
            assertEquals("+PONG", client.ask("PING"));
        }
    }

    /** Each writer takes its own bytes at once, so no write finds the socket full. */
    @Test
    void repliesWithoutEndLeaveTurnsForOtherVirtualThreads() throws Exception {
        final CountDownLatch writing = new CountDownLatch(4 * CARRIERS);
        try (SocketLoop loop = new SocketLoop("writers", () -> {}, Throwable::printStackTrace);
             ServerSocketChannel port = ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0))) {
            loop.start();
            for (int i = 0; i < 4 * CARRIERS; i++) {
                final SocketChannel client = SocketChannel.open(port.getLocalAddress());
                client.configureBlocking(false);
                final ClientSocket socket = watched(port.accept(), loop);
                threads.add(Thread.ofVirtual().start(() -> writeWithoutEnd(socket, client, writing)));
            }
            assertTrue(writing.await(PATIENCE.toSeconds(), TimeUnit.SECONDS), "some writers have had no turn");
            for (int i = 0; i < 20; i++) { // one thread may get its turn by chance
                assertTrue(Thread.ofVirtual().start(() -> LockSupport.parkNanos(1_000_000)).join(PATIENCE),
                    "a thread with a timer has had no turn");
            }
            over.set(true);
            for (final Thread thread : threads) {
                thread.join();
            }
        }
        assertEquals(List.of(), List.copyOf(failures));
    }

    private ClientSocket watched(SocketChannel channel, SocketLoop loop) {
        final ClientSocket socket =
            new ClientSocket(channel, loop, new ClientBudget(1 << 20, NEVER_NS, System::nanoTime), NEVER_NS);
        return CompletableFuture.supplyAsync(() -> {
            try {
                socket.register(new Waking(socket));
                return socket;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }, loop::execute).join();
    }

    private void writeWithoutEnd(ClientSocket socket, SocketChannel client, CountDownLatch writing) {
        final byte[] piece = new byte[8 << 10];
        final ByteBuffer taken = ByteBuffer.allocate(8 * piece.length);
        writing.countDown();
        try (socket; client) {
            while (!over.get()) {
                socket.write(piece);
                client.read(taken.clear());
            }
        } catch (IOException e) {
            failures.add(e);
        }
    }

    /** Does what a connection does while a virtual thread has it. */
    private record Waking(ClientSocket socket) implements SocketLoop.Handler {
        @Override
        public void ready() {
            socket.listen(false);
            socket.wake();
        }

        @Override
        public boolean checkOverdue(long nowNs) {
            return false;
        }

        @Override
        public void abandon() {
            socket.wake();
        }
    }
}
