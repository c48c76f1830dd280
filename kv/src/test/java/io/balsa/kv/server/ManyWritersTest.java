package io.balsa.kv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Drives enough clients without a pause for the leader to hold their writes back. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ManyWritersTest {
    private static final int CLIENTS = 24;
    private static final int ROUNDS = 300;

    @Test
    void eachWriteRunsOnceAndBeforeTheRequestBehindItWhileClientsLeave() throws IOException {
        final List<RespSocket> clients = new ArrayList<>();
        try (FakeNodes nodes = new FakeNodes(1, Duration.ofSeconds(20))) {
            for (int id = 0; id < CLIENTS; id++) {
                clients.add(nodes.client(0));
            }
            for (long round = 1; round <= ROUNDS; round++) {
                for (int id = 0; id < clients.size(); id++) {
                    clients.get(id).add("INCR", "n" + id).send();
                }
                clients.getFirst().add("GET", "n0").send();
                if (round % 30 == 0) {
                    clients.removeLast().close();
                }
                for (final RespSocket client : clients) {
                    assertEquals(round, client.read());
                }
                assertEquals(String.valueOf(round), clients.getFirst().read());
            }
        } finally {
            for (final RespSocket client : clients) {
                client.close();
            }
        }
    }
}
