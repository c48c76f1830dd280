package io.balsa.kv.server;

import static io.balsa.kv.server.GuardedNodes.CHEAP;
import static io.balsa.kv.server.GuardedNodes.FOLLOWER;
import static io.balsa.kv.server.GuardedNodes.KEY;
import static io.balsa.kv.server.GuardedNodes.LEADER;
import static io.balsa.kv.server.GuardedNodes.TIMEOUT;
import static io.balsa.kv.server.GuardedNodes.ask;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;

import io.balsa.aeron.ClusterKey;
import io.balsa.kv.Certificates;
import io.balsa.kv.Credentials;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvException;
import io.balsa.kv.KvGroup;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.TlsContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks nodes that speak TLS and ask for client certificates. */
@Tag("system")
class TlsTest {
    private static final byte[] K = {'k'};
    private static final byte[] INCR = "INCR k\r\n".getBytes(US_ASCII);

    @TempDir
    private Path dir;
    private Certificates authority;
    private TlsContext.Identity ofNode;
    private TlsContext ofClient;
    private Credentials trusted;
    private GuardedNodes nodes;

    @BeforeEach
    void start() throws Exception {
        authority = new Certificates(dir, "ca");
        ofNode = authority.issue("node");
        final TlsContext.Identity client = authority.issue("client");
        ofClient = context(client);
        trusted = showing(client);
        nodes = new GuardedNodes(new Protection(Optional.of(context(ofNode)), true, Optional.of(KEY), false, 0, CHEAP));
    }

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    @Test
    void longPipelinesOfAUserPassThroughAFollower() throws IOException {
        KvGroup.of(List.of(nodes.address(FOLLOWER)), TIMEOUT, trusted).users().set("default", ">secret");
        final String value = "0123456".repeat(140_000);
        try (RespSocket client = new RespSocket(secured(plain(FOLLOWER)))) {
            client.add("AUTH", "secret").add("SET", "long", value);
            for (int i = 0; i < 3_000; i++) {
                client.add("INCR", "k");
            }
            client.add("MGET", "long", "long", "long", "long", "long").send();
            assertEquals(3_000L, client.read(3_002).getLast());
            assertTrue(Collections.nCopies(5, value).equals(client.read()));
        }
    }

    @Test
    void aClientIsToldWhatItLacks() throws Exception {
        final Certificates foreign = new Certificates(dir, "foreign");
        final String leader = nodes.address(LEADER);
        assertDenied("speaks TLS only", leader, Credentials.NONE);
        assertDenied("refused the TLS handshake", leader, Credentials.NONE.withTls(authority.authority()));
        assertDenied("refused the TLS handshake", leader, showing(foreign.issue("other")));
        assertDenied("refused the TLS handshake", leader,
            showing(authority.issue("expired", Certificates.newKeys("EC"), "210101000000Z")));
        assertDenied("is not trusted", leader, trusted.withTls(foreign.authority()));
        assertDenied("invalid username-password", leader, trusted.withPassword("absent", "x"));
        assertDenied("cluster key", leader, trusted.withClusterKey(ClusterKey.generate()));
        try (Socket socket = plain(LEADER)) {
            assertThrows(SSLHandshakeException.class, () -> ofClient.secure(socket, new HostPort("127.0.0.2", 1)));
        }
        assertEquals(1, increment(leader, trusted));
    }

    @Test
    void anExpiredCertificateIsNamedToClientsAndProbesUntilItIsRenewed() throws Exception {
        final TlsContext.Identity old = authority.issue("old", Certificates.newKeys("EC"), "210101000000Z");
        final Protection protection =
            new Protection(Optional.of(context(old)), true, Optional.of(KEY), false, 0, CHEAP);
        try (RespServer server = RespServer.start(RespServer.bind(new HostPort("127.0.0.1", 0)),
            nodes.cluster.member(LEADER), nodes.cluster.machines.get(LEADER), RespServer.Settings.DEFAULT,
            protection)) {
            final String address = "127.0.0.1:" + server.port();
            assertDenied("it has expired: renew it", address, trusted);
            assertEquals(Optional.of("the certificate has expired or is not valid yet"), server.unreadiness());

            authority.issue("old");
            assertEquals(1, increment(address, trusted));
            assertEquals(Optional.empty(), server.unreadiness());
        }
    }

    @Test
    void changedFilesAreUsedOnceTheyFitTogether() throws Exception {
        try (RespSocket before = new RespSocket(secured(plain(LEADER)))) {
            final TlsContext.Identity renewed = authority.issue("renewed");
            Files.move(renewed.certificate(), ofNode.certificate(), StandardCopyOption.ATOMIC_MOVE);
            assertEquals("CN=node", shownSubject());
            Files.delete(ofNode.key());
            assertEquals("CN=node", shownSubject());
            Files.move(renewed.key(), ofNode.key());
            assertEquals("CN=renewed", shownSubject());
            assertEquals(1L, ask(before, "INCR k"));
        }
    }

    @Test
    void aRecordedConversationIsUselessWholeOrCut() throws IOException {
        final byte[] recorded;
        try (Tap tap = new Tap(nodes.port(LEADER)); RespSocket client = new RespSocket(secured(tap))) {
            assertEquals(1L, ask(client, "INCR k"));
            recorded = tap.written.toByteArray();
        }
        for (int length = recorded.length; length > 0; length -= 199) {
            try (Socket replay = plain(LEADER)) {
                sendAndAwaitEnd(replay, Arrays.copyOf(recorded, length));
            }
        }
        assertEquals(2, increment(nodes.address(LEADER), trusted));
    }

    @Test
    void aRecordCountsOnceAndOnlyAsItWasWritten() throws IOException {
        for (final UnaryOperator<byte[]> fault : List.<UnaryOperator<byte[]>>of(
            bytes -> Arrays.copyOf(bytes, bytes.length - 1),
            bytes -> ByteBuffer.wrap(bytes).put(9, (byte) ~bytes[9]).array(),
            bytes -> INCR)) {
            try (Tap tap = new Tap(nodes.port(LEADER))) {
                final SSLSocket client = secured(tap);
                tap.written.reset();
                tap.passes = false;
                client.getOutputStream().write(INCR);
                tap.passes = true;
                sendAndAwaitEnd(tap, fault.apply(tap.written.toByteArray()));
            }
        }
        try (Tap tap = new Tap(nodes.port(LEADER))) {
            final RespSocket client = new RespSocket(secured(tap));
            tap.written.reset();
            assertEquals(1L, ask(client, "INCR k"));
            sendAndAwaitEnd(tap, tap.written.toByteArray());
        }
        assertEquals(2, increment(nodes.address(LEADER), trusted));
    }

    @Test
    void unfinishedHandshakesGiveWayAndKeysCanBeUpdated() throws IOException {
        final SSLSocket socket = secured(plain(LEADER));
        try (RespSocket client = new RespSocket(socket)) {
            assertEquals(1L, ask(client, "INCR k"));
            for (int i = 0; i < GuardedNodes.PLACES + 8; i++) {
                nodes.client(LEADER).raw("\026\003").send();
            }
            assertEquals(2, increment(nodes.address(LEADER), trusted));
            socket.startHandshake(); // in TLS 1.3 a request for new keys
            assertEquals(3L, ask(client, "INCR k"));
        }
    }

    @ParameterizedTest
    @CsvSource({"RSA, 26", "EC, 28"})
    void keysInTheOlderFormsAreRead(String algorithm, int bytesOfPkcs8Header) throws Exception {
        final KeyPair keys = Certificates.newKeys(algorithm);
        final TlsContext.Identity files = authority.issue("older", keys, "491231235959Z");
        final byte[] pkcs8 = keys.getPrivate().getEncoded();
        Certificates.write(files.key(), algorithm + " PRIVATE KEY",
            Arrays.copyOfRange(pkcs8, bytesOfPkcs8Header, pkcs8.length));
        assertEquals(1, increment(nodes.address(LEADER), showing(files)));
    }

    @Test
    void unusableFilesAreRefusedInOneLine() throws Exception {
        final TlsContext.Identity other = authority.issue("other");
        assertUnusable("no such file", dir.resolve("absent"), other.key());
        assertUnusable("holds no certificate", other.key(), other.key());
        assertUnusable("holds no private key", other.certificate(), other.certificate());
        assertUnusable("belong together", other.certificate(), ofNode.key());
        Files.setPosixFilePermissions(other.key(), PosixFilePermissions.fromString("rw-r--r--"));
        assertUnusable("chmod 600", other.certificate(), other.key());
    }

    private static void assertUnusable(String why, Path certificate, Path key) {
        final String message = assertThrows(IllegalArgumentException.class,
            () -> Credentials.NONE.withCertificate(certificate, key)).getMessage();
        assertTrue(message.contains(why) && message.lines().count() == 1, message);
    }

    private static void assertDenied(String why, String node, Credentials credentials) {
        final String message = assertThrows(KvException.Refused.class, () -> increment(node, credentials)).getMessage();
        assertTrue(message.contains(why) && message.lines().count() == 1, message);
    }

    private static long increment(String node, Credentials credentials) {
        try (KvClient client = KvClient.connect(List.of(node), TIMEOUT, credentials)) {
            return client.increment(K, 1);
        }
    }

    private static void sendAndAwaitEnd(Socket socket, byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        try {
            socket.shutdownOutput();
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (SocketException reset) {
            // an end as well
        }
    }

    private String shownSubject() throws IOException {
        try (SSLSocket socket = secured(plain(LEADER))) {
            return socket.getSession().getPeerPrincipal().getName();
        }
    }

    private TlsContext context(TlsContext.Identity identity) {
        return new TlsContext(Optional.of(identity), Optional.of(authority.authority()));
    }

    private Credentials showing(TlsContext.Identity identity) {
        return Credentials.NONE.withTls(authority.authority()).withCertificate(identity.certificate(), identity.key());
    }

    private Socket plain(int node) throws IOException {
        return new Tap(nodes.port(node));
    }

    private SSLSocket secured(Socket socket) throws IOException {
        return ofClient.secure(socket, new HostPort("127.0.0.1", socket.getPort()));
    }

    /** Records what is written to it, and can hold that back. */
    private static final class Tap extends Socket {
        final ByteArrayOutputStream written = new ByteArrayOutputStream();
        boolean passes = true;

        Tap(int port) throws IOException {
            super(InetAddress.getLoopbackAddress(), port);
            setSoTimeout((int) TIMEOUT.toMillis());
            setTcpNoDelay(true);
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            return new FilterOutputStream(super.getOutputStream()) {
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    written.write(bytes, offset, length);
                    if (passes) {
                        out.write(bytes, offset, length);
                    }
                }
            };
        }
    }
}
