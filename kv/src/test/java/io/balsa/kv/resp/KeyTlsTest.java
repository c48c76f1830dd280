package io.balsa.kv.resp;

import static io.balsa.kv.server.GuardedNodes.CHEAP;
import static io.balsa.kv.server.GuardedNodes.KEY;
import static io.balsa.kv.server.GuardedNodes.LEADER;
import static io.balsa.kv.server.GuardedNodes.TIMEOUT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;

import io.balsa.aeron.ClusterKey;
import io.balsa.kv.data.ErrorWords;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.server.GuardedNodes;
import io.balsa.kv.server.Protection;
import io.balsa.kv.store.Caller;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Has a holder of the cluster key connect to servers that lack the key. */
@Tag("system")
class KeyTlsTest {
    private static final KeyTls STRANGER = new KeyTls();
    private static final int HANDSHAKE_RECORD = 22;
    private static final String NEW = "N".repeat(42) + "A=";
    private static final Connector.Login FIRST_ROUND = new Connector.Login.Key(ClusterKey.parse("none," + NEW));

    private final ServerSocket port = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private final HostPort address = new HostPort("127.0.0.1", port.getLocalPort());
    private final Connector holder = new Connector(Optional.empty(), new Connector.Login.Key(KEY));

    private interface Script {
        KvReply answer(List<String> words) throws IOException;
    }

    KeyTlsTest() throws IOException {
    }

    @AfterEach
    void close() throws IOException {
        port.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"no challenge", "OK", "nil", "reflection", "the challenge"})
    void aServerWithoutTheKeyGetsNoRequest(String answer) throws Exception {
        final FutureTask<List<String>> heard = serve(words -> switch (words.size() == 3 ? answer : "") {
            case "OK" -> KvReply.Ok.OK;
            case "nil" -> KvReply.Bulk.ABSENT;
            case "reflection" -> bulk(words.get(1));
            case "the challenge" -> bulk(words.get(2));
            default -> words.size() == 2 ? new KvReply.Int(Levels.KEYED_LINKS)
                : answer.equals("no challenge") ? KvReply.Failure.error("this node has no cluster key") : bulk("c");
        });
        final DeniedException denied = assertThrows(DeniedException.class, () -> open(holder, address));
        assertTrue(denied.getMessage().contains("does not prove"), denied::getMessage);
        assertFalse(denied.isEverywhere());
        assertEquals(List.of("BALSA.DIRECT", "BALSA.KEY"), heard.get().stream().distinct().toList());
    }

    @Test
    void aProofThatIsPassedOnToARealNodeFails() throws Exception {
        try (GuardedNodes nodes = new GuardedNodes(GuardedNodes.keyed(CHEAP))) {
            nodes.lock();
            final HostPort real = new HostPort("127.0.0.1", nodes.port(LEADER));
            try (RespConnection relay =
                new RespConnection(real, real.resolved(), Optional.of(KeyTls::secure), deadlineNs())) {
                final FutureTask<List<String>> heard =
                    serve(words -> relay.ask(deadlineNs(), words.toArray(String[]::new)));
                assertEquals("the cluster key is not that of this node",
                    assertThrows(DeniedException.class, () -> open(holder, address)).getMessage());
                assertEquals(List.of("BALSA.DIRECT", "BALSA.KEY", "BALSA.KEY"), heard.get());
                assertEquals(KvReply.Code.NOAUTH, ((KvReply.Failure) relay.ask(deadlineNs(), "GET", "k")).code());
            }
        }
    }

    @Test
    void aNodesProofFitsOnlyItsOwnCertificateAndTheChallenge() {
        final byte[] challenge = {1};
        final byte[] serverKey = {2};
        final byte[] proof = KeyProof.inReturn(KEY, 0, challenge, serverKey);
        assertTrue(KeyProof.isReturn(proof, KEY, challenge, serverKey));
        assertFalse(KeyProof.isReturn(proof, KEY, challenge, new byte[] {3}));
        assertFalse(KeyProof.isReturn(proof, KEY, new byte[] {3}, serverKey));
        assertTrue(KeyProof.match(proof, KEY, challenge, serverKey).isEmpty());
    }

    /** Each answer is one that a party on the path can forge. */
    @ParameterizedTest
    @ValueSource(strings = {":9\r\n", "+OK\r\n", "-ERR this node has no cluster key\r\n", ""})
    void noAnswerLeadsToAConnectionInTheClear(String forged) throws Exception {
        final FutureTask<Integer> first = new FutureTask<>(() -> refuseHandshake(forged));
        Thread.startVirtualThread(first);
        assertThrows(IOException.class, () -> open(holder, address));
        assertEquals(HANDSHAKE_RECORD, first.get());
        port.setSoTimeout(1); // a second connection would wait in the backlog by now
        assertThrows(SocketTimeoutException.class, port::accept);
    }

    @ParameterizedTest
    @ValueSource(ints = {Levels.FIRST, Levels.FLOOR, Levels.KEYED_LINKS})
    void aNodeWithTheKeyGetsTlsAtEachLevel(int level) throws Exception {
        try (GuardedNodes nodes = new GuardedNodes(GuardedNodes.keyed(CHEAP))) {
            nodes.cluster.level = level;
            assertTrue(open(holder, new HostPort("127.0.0.1", nodes.port(LEADER))));
        }
    }

    @Test
    void aNodeWithoutAKeyIsNamedAndTakesOnlyAKeyThatBeginsWithNone() throws Exception {
        try (GuardedNodes nodes = new GuardedNodes(Protection.NONE)) {
            final HostPort keyless = new HostPort("127.0.0.1", nodes.port(LEADER));
            final DeniedException denied = assertThrows(DeniedException.class, () -> open(holder, keyless));
            assertTrue(denied.getMessage().startsWith("it answers without TLS, as a node without a cluster key does"),
                denied::getMessage);
            assertFalse(denied.isEverywhere());
            try (RespConnection plain = new Connector(Optional.empty(), FIRST_ROUND).open(keyless, deadlineNs())) {
                assertEquals(KvReply.Ok.OK, plain.ask(deadlineNs(), "SET", "k", "v"));
            }
        }
    }

    @Test
    void aKeyThatBeginsWithNoneTurnsToTlsAtANodeThatRequiresIt() throws Exception {
        try (GuardedNodes nodes = new GuardedNodes(
            new Protection(Optional.empty(), false, Optional.of(ClusterKey.parse(NEW)), false, 0, CHEAP))) {
            final Connector behind = new Connector(Optional.empty(), FIRST_ROUND);
            final HostPort node = new HostPort("127.0.0.1", nodes.port(LEADER));
            nodes.cluster.level = Levels.FLOOR;
            assertFalse(open(behind, node));
            nodes.cluster.level = Levels.KEYED_LINKS;
            assertTrue(open(behind, node));
        }
    }

    @Test
    void aFullNodeIsRecognisedWithoutAHandshake() throws Exception {
        final String full = ErrorWords.MAX_CLIENTS + " reached";
        final FutureTask<Integer> first = new FutureTask<>(() -> refuseHandshake("-ERR " + full + "\r\n"));
        Thread.startVirtualThread(first);
        assertEquals(full, assertThrows(IOException.class, () -> open(holder, address)).getMessage());
        assertEquals(HANDSHAKE_RECORD, first.get());
    }

    /** Logs in, and tells whether the connection has TLS. */
    private static boolean open(Connector connector, HostPort node) throws IOException {
        try (RespConnection connection = connector.open(node, deadlineNs())) {
            assertTrue(connection.canActFor(Caller.KEY_HOLDER));
            return connection.serverKey().length > 0;
        }
    }

    /** Answers the next connection with {@code plain}, and returns its first byte. */
    private int refuseHandshake(String plain) throws IOException {
        try (Socket client = port.accept()) {
            final int first = client.getInputStream().read();
            client.getOutputStream().write(plain.getBytes(ISO_8859_1));
            client.shutdownOutput();
            client.getInputStream().readAllBytes();
            return first;
        }
    }

    /** Answers the next connection by {@code script}, and gives the names of all requests that have come. */
    private FutureTask<List<String>> serve(Script script) {
        final FutureTask<List<String>> task = new FutureTask<>(() -> {
            final List<String> names = new ArrayList<>();
            try (Socket plain = port.accept()) {
                plain.setSoTimeout((int) TIMEOUT.toMillis());
                final Socket client = STRANGER.server().getSocketFactory().createSocket(plain, null, true);
                final ReplyReader requests = new ReplyReader(client.getInputStream(), ReplyReader.Sender.REDIS);
                final RespWriter replies = new RespWriter(client.getOutputStream());
                while (true) {
                    final List<String> words = ((KvReply.Many) requests.next()).items().stream()
                        .map(word -> new String(((KvReply.Bulk) word).value(), ISO_8859_1)).toList();
                    names.add(words.getFirst());
                    replies.reply(script.answer(words));
                    replies.flush();
                }
            } catch (EOFException end) {
                return names;
            }
        });
        Thread.startVirtualThread(task);
        return task;
    }

    private static KvReply bulk(String text) {
        return new KvReply.Bulk(text.getBytes(ISO_8859_1));
    }

    private static long deadlineNs() {
        return System.nanoTime() + TIMEOUT.toNanos();
    }
}
