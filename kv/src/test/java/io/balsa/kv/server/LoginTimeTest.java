package io.balsa.kv.server;

import static io.balsa.kv.server.GuardedNodes.CHEAP;
import static io.balsa.kv.server.GuardedNodes.FOLLOWER;
import static io.balsa.kv.server.GuardedNodes.TIMEOUT;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;

import io.balsa.kv.Credentials;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvGroup;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.RespConnection;
import io.balsa.kv.store.Caller;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a login spends a call's time only on what it needs. */
@Tag("system")
class LoginTimeTest {
    @Test
    void onlyTheLeaderChecksThePasswordOfACallForTheLeader() throws IOException {
        try (GuardedNodes nodes = new GuardedNodes(GuardedNodes.keyed(CHEAP))) {
            final RespSocket admin = nodes.lock();
            nodes.holdFollowerBack(); // a login there would fail
            assertEquals("+OK", GuardedNodes.ask(admin, "ACL SETUSER late on >secret ~* +@all"));
            final Credentials late = Credentials.NONE.withPassword("late", "secret");
            final List<String> follower = List.of(nodes.address(FOLLOWER));
            try (KvClient client = KvClient.connect(follower, TIMEOUT, late)) {
                assertEquals(1, client.increment(new byte[] {1}, 1));
            }
            assertTrue(KvGroup.of(follower, TIMEOUT, late).users().delete("shop"));
        }
    }

    @Test
    void aDistantNodeIsNotTakenForASilentOne() throws Exception {
        final Duration timeout = Duration.ofSeconds(5);
        final Duration roundTrip = Duration.ofMillis(1_700);
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            final FutureTask<Void> distant = new FutureTask<>(() -> {
                try (Socket client = port.accept()) {
                    for (final String reply : List.of("+OK\r\n", "$1\r\nc\r\n", "+OK\r\n")) {
                        assertTrue(client.getInputStream().read(new byte[1_024]) > 0);
                        Thread.sleep(roundTrip);
                        client.getOutputStream().write(reply.getBytes(US_ASCII));
                    }
                }
                return null;
            });
            Thread.startVirtualThread(distant);
            try (RespConnection connection = GuardedNodes.FIRST_ROUND.connector().open(
                new HostPort("127.0.0.1", port.getLocalPort()), System.nanoTime() + timeout.toNanos(),
                System.nanoTime() + TIMEOUT.toNanos())) {
                assertTrue(connection.canActFor(Caller.KEY_HOLDER));
            }
            distant.get();
        }
    }
}
