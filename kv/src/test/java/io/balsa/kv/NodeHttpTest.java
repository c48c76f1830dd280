package io.balsa.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

import io.balsa.aeron.ClusterKey;
import io.balsa.harness.Poll;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.TlsContext;
import io.balsa.monitor.HttpSettings;
import io.balsa.raft.Change;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class NodeHttpTest {
    private static final Duration PATIENCE = Poll.PATIENCE.multipliedBy(2);

    @TempDir
    private Path dir;
    private final int port = FreePorts.neighbours(3);

    @Test
    @Tag("slow")
    void thePortHasTheCertificatesAndUsersOfTheStoreAndProbesNeedNeither() throws Exception {
        final Certificates authority = new Certificates(dir, "ca");
        final TlsContext.Identity own = authority.issue("node");
        final NodeTls tls = new NodeTls(own.certificate(), own.key(), authority.authority(), true);
        final TlsContext probe = new TlsContext(Optional.empty(), Optional.of(authority.authority()));
        final TlsContext client = new TlsContext(Optional.of(authority.issue("ops")), Optional.of(tls.authorities()));
        final ClusterKey key = ClusterKey.generate();
        try (KvNode node = KvNode.start(options().tls(tls).clusterKey(key).requestDeadline(PATIENCE).build())) {
            final KvGroup group = KvGroup.of(List.of(node.respAddress()), PATIENCE,
                Credentials.ofNode(Optional.of(tls), Optional.of(key)));
            group.apply(Change.upgrade());
            assertEquals(200, status(client, "/metrics", ""));
            assertEquals(403, status(probe, "/metrics", ""));

            group.users().set("prometheus", "on", ">señal");
            group.users().set("default", "off");
            assertEquals(200, status(probe, "/live", ""));
            assertEquals(401, status(client, "/state", ""));
            assertEquals(200, status(client, "/metrics", "prometheus:señal"));
            group.users().delete("prometheus");
            assertEquals(401, status(client, "/metrics", "prometheus:señal"));

            final Certificates next = new Certificates(dir, "next");
            next.issue("node");
            assertEquals(200, status(new TlsContext(Optional.empty(), Optional.of(next.authority())), "/live", ""));
        }
    }

    @Test
    void aTakenPortFailsTheStartBeforeTheDirectoryIsMadeAndAFailedStartFreesThePort() throws IOException {
        final KvNode.Options stranger = options().id(5).build();
        assertThrows(IllegalArgumentException.class, () -> KvNode.start(stranger));

        try (ServerSocket taken = new ServerSocket(port + 2, 1, InetAddress.getLoopbackAddress())) {
            final KvNode.Options options = options().build();
            assertTrue(assertThrows(RaftException.class, () -> KvNode.start(options)).getMessage()
                .contains("HTTP on 127.0.0.1:" + taken.getLocalPort()));
            assertFalse(Files.exists(options.dir()));
        }
    }

    @Test
    void aNodeWithoutItsKeyShowsNothingUntilItKnowsItsUsers() throws IOException {
        final ClusterKey key = ClusterKey.generate();
        try (KvNode first = KvNode.start(options().clusterKey(key).requestDeadline(PATIENCE).build())) {
            final KvGroup group = KvGroup.of(List.of(first.respAddress()), PATIENCE,
                Credentials.ofNode(Optional.empty(), Optional.of(key)));
            group.apply(Change.upgrade());
            group.users().set("default", "off");
            final KvNode.Options other = KvNode.Options
                .builder(1, Map.of(1, "127.0.0.1:" + FreePorts.neighbours(2)), 0, dir.resolve("other")).clusterKey(key)
                .build();
            try (KvNode second = KvNode.start(group.joining(other, OptionalInt.empty()))) {
                group.apply(Change.add(1, second.raftAddress()));
            }
        }
        Files.delete(dir.resolve("data/.committed")); // as after a crash, so the log is not applied without a leader
        try (KvNode alone = KvNode.start(options().build()); Socket socket = new Socket("127.0.0.1", port + 2)) {
            assertEquals(0, alone.status().appliedIndex());
            socket.getOutputStream().write("GET /state HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n".getBytes(UTF_8));
            assertEquals("HTTP/1.1 503", new String(socket.getInputStream().readNBytes(12), UTF_8));
        }
    }

    private OptionsBuilder options() {
        return KvNode.Options.builder(0, Map.of(0, "127.0.0.1:" + port), 0, dir.resolve("data")).bootstrap(true)
            .http(HttpSettings.onPort(port + 2));
    }

    private int status(TlsContext tls, String path, String login) throws IOException {
        final String header = login.isEmpty() ? ""
            : "Authorization: Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)) + "\r\n";
        try (Socket socket = tls.secure(new Socket("127.0.0.1", port + 2), new HostPort("127.0.0.1", port + 2))) {
            socket.getOutputStream()
                .write(("GET " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\n" + header + "\r\n").getBytes(UTF_8));
            return Integer.parseInt(new String(socket.getInputStream().readNBytes(12), UTF_8).split(" ")[1]);
        }
    }
}
