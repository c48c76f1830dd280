package io.balsa.kv.server.forward;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.balsa.harness.Poll;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.server.FakeNodes;
import io.balsa.kv.server.RespServer;
import io.balsa.kv.server.RespSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Long answers that pass through a node take turns, and all come. */
@Tag("system")
final class ForwardedRepliesTest {
    private static final int MIB = 1 << 20;

    @Test
    void manyClientsReadLongValuesFromAFollower() throws Exception {
        try (FakeNodes nodes = new FakeNodes(2, Poll.NEVER);
             RespServer narrow = RespServer.start(RespServer.bind(new HostPort("127.0.0.1", 0)),
                 nodes.cluster.member(1), nodes.cluster.machines.get(1),
                 new RespServer.Settings(Poll.NEVER, 64, 2 * MIB));
             ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            final String value = "v".repeat(MIB);
            try (RespSocket client = nodes.client(0)) {
                assertEquals("+OK", client.ask("SET", "k", value));
            }
            final Callable<Boolean> reader = () -> readsTwice(narrow.port(), value);
            final List<Callable<Boolean>> readers = new ArrayList<>();
            for (int i = 0; i < 16; i++) {
                readers.add(reader);
            }
            for (final Future<Boolean> done : clients.invokeAll(readers)) {
                assertTrue(done.get());
            }
        }
    }

    private static boolean readsTwice(int port, String value) throws IOException {
        try (RespSocket client = new RespSocket(port)) {
            client.add("GET", "k").add("MGET", "k", "x").send();
            return client.read().equals(value) && client.read().equals(List.of(value, "absent"));
        }
    }
}
