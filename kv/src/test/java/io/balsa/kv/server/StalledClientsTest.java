package io.balsa.kv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;

import io.balsa.harness.OwnThread;
import io.balsa.harness.Poll;
import io.balsa.kv.ManualClock;
import io.balsa.kv.server.net.ClientBudget;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients that hold memory and make no progress, beside one that needs it. */
@OwnThread
@Tag("system")
final class StalledClientsTest {
    private static final int BUDGET = 2 << 20;
    private static final String VALUE = "v".repeat(500_000);

    private final FakeCluster cluster = new FakeCluster(2);
    private final List<AutoCloseable> opened = new ArrayList<>();
    /** What the server under test adds to the length of every stall. At first no stall is long enough to count. */
    private volatile long addedStallNs = -Poll.NEVER.toNanos();

    @AfterEach
    void stop() throws Exception {
        for (final AutoCloseable one : opened.reversed()) {
            one.close();
        }
        cluster.close();
    }

    @Test
    void aReadWaitsUntilAClientThatDoesNotReadHasGivenWay() throws IOException {
        final RespServer server = start(0, Poll.NEVER);
        final RespSocket client = client(server);
        client.ask("SET", "k", VALUE);
        deafClient(server).add(tenTimes()).send();
        awaitMemory(client, BUDGET / 2);
        addedStallNs = ClientBudget.STALL_NS;
        assertEquals(Collections.nCopies(10, VALUE), client.ask(tenTimes()));
        assertEquals(1, info(client, "evicted_clients"));
    }

    @Test
    void aFollowerDoesLikewiseForRepliesThatItPassesOn() throws IOException {
        start(0, Poll.NEVER, () -> -Poll.NEVER.toNanos());
        final RespServer follower = start(1, Poll.NEVER);
        final RespSocket client = client(follower);
        client.ask("SET", "k", VALUE);
        deafClient(follower).add(tenTimes()).send();
        awaitMemory(client, BUDGET / 2);
        addedStallNs = ClientBudget.STALL_NS;
        assertEquals(Collections.nCopies(10, VALUE), client.ask(tenTimes()));
        assertEquals(1, info(client, "evicted_clients"));
    }

    @Test
    void aPipelineAsksTheLogForNoMoreVersionsOfAValueThanFit() throws IOException {
        final RespServer server = start(0, Poll.NEVER);
        final RespSocket client = client(server);
        client.ask("SET", "long", VALUE);
        final RespSocket late = deafClient(server).add("APPEND", "long", "x");
        for (int i = 0; i < 50; i++) {
            late.add("GET", "long").add("APPEND", "long", "x");
        }
        late.send();
        assertEquals(VALUE.length() + 1L, late.read());
        assertTrue((Long) client.ask("STRLEN", "long") < VALUE.length() + 25);
        assertEquals(VALUE.length() + 51L, late.read(100).getLast());
    }

    @Test
    void repliesThatNobodyExpectedCountWhenTheyCome() throws Exception {
        final RespServer server = start(0, Poll.NEVER);
        final RespSocket client = client(server);
        final RespSocket deaf = deafClient(server);
        assertEquals(List.of("+OK", "+OK"), List.of(client.ask("SET", "k", ""), deaf.ask("SET", "k", "")));
        cluster.shutGate();
        final int before = cluster.offered.get();
        client.add("SET", "k", VALUE).send();
        cluster.awaitOffered(before + 1);
        for (int i = 0; i < 20; i++) {
            deaf.add("GET", "k").add("APPEND", "k", "x");
        }
        deaf.send();
        cluster.awaitOffered(before + 41);
        cluster.openGate();
        assertEquals("+OK", client.read());
        cluster.awaitIdle();
        assertEquals(1, info(client, "evicted_clients"));
    }

    @Test
    void transactionsWithLongRepliesTakeTurnsBeforeTheLog() throws Exception {
        cluster.tellTime(AtLevel2.START);
        cluster.level = Levels.newest();
        final RespServer server = start(0, Poll.NEVER);
        final RespSocket client = client(server);
        for (int i = 0; i < 12; i++) {
            client.ask("RPUSH", "l", VALUE);
        }
        final List<RespSocket> readers = List.of(client(server), client(server), client(server));
        for (final RespSocket reader : readers) {
            reader.ask("DEL", "opens-its-session");
        }
        cluster.shutGate();
        for (final RespSocket reader : readers) {
            reader.add("MULTI").add("LRANGE", "l", "0", "-1").add("EXEC").send();
        }
        awaitMemory(client, BUDGET / 2);
        cluster.openGate();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (final Future<List<Object>> replies : readers.stream().map(one -> threads.submit(() -> one.read(3)))
                .toList()) {
                assertEquals(List.of(Collections.nCopies(12, VALUE)), replies.get().getLast());
            }
        }
        assertEquals(0, info(client, "evicted_clients"));
    }

    @Test
    void aFollowerTakesTheMemoryForTheReplyOfAWriteBeforeItReadsIt() throws IOException {
        cluster.tellTime(AtLevel2.START);
        start(0, Poll.NEVER, () -> -Poll.NEVER.toNanos());
        final RespServer follower = start(1, Poll.NEVER);
        final RespSocket client = client(follower);
        client.ask("SET", "k", VALUE);
        deafClient(follower).add(tenTimes()).send();
        awaitMemory(client, BUDGET / 2);
        addedStallNs = ClientBudget.STALL_NS;
        assertEquals(VALUE, client.ask("GETDEL", "k"));
        assertEquals(1, info(client, "evicted_clients"));
    }

    @Test
    void aBlockedClientHoldsNoRequestThatIsAnswered() throws IOException {
        cluster.tellTime(AtLevel2.START);
        final RespServer server = start(0, Poll.NEVER);
        final RespSocket blocked = client(server);
        blocked.add("RPUSH", "jobs", VALUE.substring(0, 20_000)).add("BLPOP", "answer", "0").send();
        assertEquals(1L, blocked.read());
        final RespSocket client = client(server);
        Poll.await("the memory is free", () -> info(client, "mem_clients_normal") == 0);
        client.ask("RPUSH", "answer", "a");
        assertEquals(List.of("answer", "a"), blocked.read());
    }

    @Test
    void sendingExcusesAClientThatDoesNotReadOnlyForAWhile() throws IOException {
        addedStallNs = 0;
        final RespServer server = start(0, Duration.ofMillis(200));
        final RespSocket client = client(server);
        client.ask("SET", "k", VALUE);
        final RespSocket deaf = deafClient(server);
        deaf.add(tenTimes()).send();
        awaitMemory(client, BUDGET / 2);
        do {
            deaf.add("PING").send();
        } while (client.ask(tenTimes()).toString().startsWith("-OVERLOADED"));
        assertEquals(1, info(client, "evicted_clients"));
    }

    @Test
    void aReadDoesNotWaitForTheMemoryOfItsOwnRequest() throws IOException {
        final RespSocket client = client(start(0, Poll.NEVER));
        client.ask("SET", "k", "v".repeat(100));
        assertEquals(20_000, ((List<?>) client.ask(("MGET" + " k".repeat(20_000)).split(" ", -1))).size());
    }

    @Test
    void halfSentRequestsGiveWay() throws IOException {
        final RespServer server = start(0, Poll.NEVER);
        final RespSocket client = client(server);
        for (int i = 0; i < 2; i++) {
            client(server).raw("*2\r\n$4\r\nECHO\r\n$1000000\r\nhalf").send();
        }
        awaitMemory(client, 2_000_000);
        AtLevel2.assertBegins("-OVERLOADED", client.ask("ECHO", VALUE));
        addedStallNs = Poll.NEVER.toNanos();
        assertEquals(VALUE, client.ask("ECHO", VALUE));
        assertTrue(info(client, "evicted_clients") > 0);
    }

    @Test
    @Tag("slow")
    void aHungPipelineGivesWayToOneWhoseClientWillRead() throws IOException {
        addedStallNs = 0;
        final RespServer server = start(0, Poll.NEVER);
        final RespSocket client = client(server);
        final RespSocket hung = deafClient(server);
        while (info(client, "mem_clients_normal") < BUDGET * 3L / 2) {
            hung.add("ECHO", VALUE.substring(0, 10_000)).send();
        }
        final RespSocket late = deafClient(server);
        int sent = 0;
        while (info(client, "evicted_clients") == 0 && info(client, "mem_clients_normal") < 2L * BUDGET) {
            late.add("ECHO", VALUE.substring(0, 10_000)).send();
            sent++;
        }
        for (int i = 0; i < 10; i++) { // more than the last piece of memory takes
            late.add("ECHO", VALUE.substring(0, 10_000)).send();
            sent++;
        }
        Poll.await("a client gives way", () -> info(client, "evicted_clients") > 0);
        assertEquals(Collections.nCopies(sent, VALUE.substring(0, 10_000)), late.read(sent));
    }

    private static String[] tenTimes() {
        return ("MGET" + " k".repeat(10)).split(" ", -1);
    }

    private RespServer start(int member, Duration timeout) {
        return start(member, timeout, () -> addedStallNs);
    }

    private RespServer start(int member, Duration timeout, LongSupplier addedNs) {
        final RespServer server = FakeNodes.serve(cluster, member, new RespServer.Settings(timeout, 16, BUDGET),
            new ManualClock(), () -> System.nanoTime() + addedNs.getAsLong());
        opened.add(server);
        return server;
    }

    private RespSocket client(RespServer server) throws IOException {
        final RespSocket client = new RespSocket(server.port());
        opened.add(client);
        return client;
    }

    /** Its small buffer leaves the replies at the node. */
    private RespSocket deafClient(RespServer server) throws IOException {
        final Socket socket = new Socket();
        opened.add(socket);
        socket.setReceiveBufferSize(16 << 10);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()));
        return new RespSocket(socket);
    }

    private static void awaitMemory(RespSocket client, long bytes) {
        Poll.await("clients hold " + bytes + " bytes", () -> info(client, "mem_clients_normal") >= bytes);
    }

    private static long info(RespSocket client, String field) throws IOException {
        return client.ask("INFO").toString().lines().filter(line -> line.startsWith(field + ":"))
            .mapToLong(line -> Long.parseLong(line.substring(field.length() + 1))).findFirst().orElseThrow();
    }
}
