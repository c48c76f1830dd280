package io.balsa.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

import io.balsa.harness.OwnThread;
import io.balsa.harness.Poll;
import io.balsa.kv.server.RespSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Shows which libraries send a command again: a proxy closes the connection in place of one reply. */
@Tag("clients")
@OwnThread
class LostReplyIT {
    /** The next reply that equals this one is lost. */
    private static final AtomicReference<String> DOOMED = new AtomicReference<>();
    private static ServerSocket proxy;
    private static ProcessCluster cluster;

    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        proxy = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        cluster = new ProcessCluster(1, dir, "--advertise", "127.0.0.1:" + proxy.getLocalPort());
        cluster.startAll();
        cluster.awaitNewestLevel(LockStore.PATIENCE);
        Thread.ofVirtual().start(LostReplyIT::accept);
    }

    @AfterAll
    static void stop() throws IOException {
        proxy.close();
        cluster.close();
    }

    @ParameterizedTest(name = "{0}, Sentinel {1}: runs {2} times by default")
    @CsvSource({"JEDIS,false,1", "JEDIS,true,1", "LETTUCE,false,2", "LETTUCE,true,2", "REDISSON,false,1",
        "REDISSON,true,1", "REDISSON_SCRIPT,false,2", "REDISSON_SCRIPT,true,2",
        "REDIS_PY,false,2", "REDIS_PY,true,1", "IOREDIS,false,2", "IOREDIS,true,2",
        "NODE_REDIS,false,1", "NODE_REDIS,true,2"})
    void theOptionsStopTheRepetition(ClientLibrary library, boolean sentinel, long byDefault) throws Exception {
        assertEquals(List.of(byDefault, 1L), List.of(runs(library, sentinel, false), runs(library, sentinel, true)));
    }

    private static long runs(ClientLibrary library, boolean sentinel, boolean once) throws Exception {
        final ClientLibrary.Setup setup = new ClientLibrary.Setup(List.of(proxy.getLocalPort()), sentinel, once);
        final String key = library + "-" + sentinel + "-" + once;
        try (ClientLibrary.Counter counter = library.connect(setup);
             RespSocket direct = new RespSocket(cluster.respPort(0))) {
            assertEquals(1, counter.increment(key));
            DOOMED.set(":2\r\n");
            try {
                assertEquals(3, counter.increment(key));
            } catch (RuntimeException reported) {
                System.out.println(key + " reports " + reported);
            }
            assertNull(DOOMED.get());
            awaitReconnection(counter);
            return Long.parseLong(direct.ask("GET", key).toString()) - 1;
        }
    }

    /** A library that still holds the command sends it before a later one. */
    private static void awaitReconnection(ClientLibrary.Counter counter) {
        Poll.await("the library connects again", () -> {
            try {
                counter.increment("other");
                return true;
            } catch (RuntimeException notYet) {
                return false;
            }
        });
    }

    private static void accept() {
        try {
            while (true) {
                final Socket client = proxy.accept();
                final Socket node = new Socket(InetAddress.getLoopbackAddress(), cluster.respPort(0));
                Thread.ofVirtual().start(() -> copy(client, node));
                Thread.ofVirtual().start(() -> copy(node, client));
            }
        } catch (IOException closed) {
            // the tests are over
        }
    }

    private static void copy(Socket from, Socket to) {
        final byte[] bytes = new byte[16 << 10];
        try (from; to) {
            for (int n = from.getInputStream().read(bytes); n > 0; n = from.getInputStream().read(bytes)) {
                if (new String(bytes, 0, n, ISO_8859_1).equals(DOOMED.get())) {
                    DOOMED.set(null);
                    return;
                }
                to.getOutputStream().write(bytes, 0, n);
            }
        } catch (IOException closed) {
            // by either side, and now by both
        }
    }
}
