package io.balsa.kv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

import io.balsa.harness.OwnThread;
import io.balsa.harness.Poll;
import io.balsa.kv.ManualClock;
import io.balsa.kv.server.net.ClientSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends whole pipelines before it reads a reply, as Jedis and redis-py do. */
@OwnThread
@Tag("system")
class LongPipelineTest {
    private static final String VALUE = "v".repeat(200_000);
    /** More than the kernel's buffers hold in both directions. */
    private static final int PAIRS = 250;

    private final FakeCluster cluster = new FakeCluster(1);
    /** No client stalls until a test moves this clock. */
    private final AtomicLong stallClockNs = new AtomicLong(System.nanoTime());
    private final AtomicBoolean isStallClockRead = new AtomicBoolean();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aPipelineWithinTheBoundIsServedAndItsMemoryIsFreed() throws IOException {
        try (RespServer server = start(Poll.NEVER, 25 << 20);
             RespSocket client = new RespSocket(server.port())) {
            for (long round = 0; round < 2; round++) {
                send(client);
                for (int i = 1; i <= PAIRS; i++) {
                    assertEquals(List.of(VALUE, round * PAIRS + i), client.read(2));
                }
            }
        }
    }

    @Test
    void aLongerPipelineEndsWithTheReasonAndOnlyTheAnsweredRequestsWereExecuted() throws IOException {
        try (RespServer server = start(Duration.ofSeconds(1), 2 << 20);
             RespSocket client = new RespSocket(server.port());
             RespSocket other = new RespSocket(server.port())) {
            send(client);
            long counted = 0;
            Object reply = client.read();
            for (; reply instanceof Long || reply.equals(VALUE); reply = client.read()) {
                counted += reply instanceof Long ? 1 : 0;
            }
            GuardedNodes.assertStarts("-ERR the pipeline is too long: this node keeps 4 MiB", reply);
            assertEquals("closed", client.read());
            assertEquals(counted + 1, other.ask("INCR", "n"));
        }
    }

    @Test
    @Tag("slow")
    void aClientThatLeavesTooLongAPipelineBehindABlockedRequestLosesItsPlace() throws IOException {
        try (RespServer server = start(Duration.ofSeconds(1), 2 << 20);
             RespSocket other = new RespSocket(server.port())) {
            try (RespSocket client = new RespSocket(server.port())) {
                send(client.add("WAIT", "9", "0"));
            }
            Poll.await("the place is free", () -> other.ask("CLIENT", "LIST").toString().lines().count() == 1);
            assertEquals(1L, other.ask("INCR", "n"));
        }
    }

    @Test
    void aClientThatNeverReadsIsCutOffOnceItsPipelineIsTooLong() throws IOException {
        try (RespServer server = start(Duration.ofMillis(100), 2 << 20);
             RespSocket client = new RespSocket(server.port())) {
            send(client);
            stallClockNs.addAndGet(Poll.NEVER.toNanos());
            client.sendUntilCutOff("PING");
        }
    }

    @Test
    void aClientThatNeverReadsIsCutOffWhenAProtocolErrorWaitsBehindItsReplies() throws IOException {
        try (RespServer server = start(Poll.NEVER, 64 << 20);
             RespSocket client = new RespSocket(server.port())) {
            assertEquals("+OK", client.ask("SET", "k", VALUE.repeat(5)));
            client.raw("MGET" + " k".repeat(15) + "\r\n*1\r\n$abc\r\n").send();
            stallClockNs.addAndGet(Poll.NEVER.toNanos());
            client.sendUntilCutOff("PING");
        }
    }

    @Test
    void aClientThatStillReadsGetsAllRepliesLongAfterAProtocolError() throws IOException {
        final List<String> third = Collections.nCopies(75, VALUE); // the kernel's buffers hold less
        try (RespServer server = start(Poll.NEVER, 128 << 20);
             Socket socket = new Socket()) {
            socket.setReceiveBufferSize(64 << 10);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()));
            final RespSocket client = new RespSocket(socket);
            assertEquals("+OK", client.ask("SET", "k", VALUE));
            client.raw(("MGET" + " k".repeat(third.size()) + "\r\n").repeat(3) + "*1\r\n$abc\r\n").send();

            assertTrue(third.equals(client.read()));
            final long afterErrorNs = System.nanoTime();
            assertTrue(third.equals(client.read()));
            // By this clock the error is older than the limit, and the node's last write is younger.
            stallClockNs.set(afterErrorNs + ClientSocket.ENDING_NS);
            isStallClockRead.set(false);
            Poll.await("the blocked write looks at the clock", isStallClockRead::get);

            assertTrue(third.equals(client.read()), "the client was cut off");
            GuardedNodes.assertStarts("-ERR Protocol error", client.read());
            assertEquals("closed", client.read());
        }
    }

    private RespServer start(Duration timeout, long budget) {
        return FakeNodes.serve(cluster, 0, new RespServer.Settings(timeout, 4, budget), new ManualClock(),
            () -> {
                isStallClockRead.set(true);
                return stallClockNs.get();
            });
    }

    private static void send(RespSocket client) throws IOException {
        for (int i = 0; i < PAIRS; i++) {
            client.add("ECHO", VALUE).add("INCR", "n").send();
        }
    }
}
