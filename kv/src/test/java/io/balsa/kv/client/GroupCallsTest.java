package io.balsa.kv.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

import io.balsa.harness.Poll;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Connector;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.server.FakeNodes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("system")
class GroupCallsTest {
    private static final String OK = "+OK\r\n";
    private static final int SILENT_ATTEMPTS = 2;
    private static final Duration FIRST_ATTEMPT = Duration.ofSeconds(1);

    /** Only silent attempts take time, and together more than a group may be without a leader. */
    private final AtomicLong clockNs = new AtomicLong();

    @Test
    void aNodeThatIsSlowToAnswerIsAskedForAsLongAsTheCallerWaits() throws IOException {
        try (ServerSocket port = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            Thread.ofPlatform().daemon().start(() -> answerLate(port));
            final GroupCalls calls = new GroupCalls(List.of(new HostPort("127.0.0.1", port.getLocalPort())),
                Poll.PATIENCE, Connector.PLAIN, FIRST_ATTEMPT, clockNs::get);

            assertEquals(KvReply.Ok.OK, calls.ask(List.of("WORK".getBytes(US_ASCII)), true, KvReply.Ok.class));
        }
    }

    @ParameterizedTest
    @CsvSource({"-NOAUTH log in, 1", "-NOPERM no right, 1", "-ERR unknown command, 1", "{}, 1",
        "-UNAVAILABLE later, 2", "-OVERLOADED later, 2", "{\"clusterId\":\"2\"}, 2"})
    void aHintedNodeGetsTheRequestOnceItShowsTheSameIdOrCanTellNone(String first, int checks) throws IOException {
        final List<String> heard = new CopyOnWriteArrayList<>();
        try (ServerSocket port = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
             FakeNodes nodes = new FakeNodes(2, Poll.NEVER)) {
            nodes.cluster.advertise(0, "127.0.0.1:" + port.getLocalPort());
            Thread.ofPlatform().daemon().start(() -> serve(port, request -> {
                if (request.contains("STATUS")) {
                    final String told = heard.isEmpty() ? first : "{\"clusterId\":\"ba15a\"}";
                    heard.add(request);
                    return (told.startsWith("-") ? "" : "$" + told.length() + "\r\n") + told + "\r\n";
                }
                return request.contains("DBSIZE") ? ":" + heard.size() + "\r\n" : OK;
            }));
            final GroupCalls calls =
                new GroupCalls(List.of(HostPort.parse(nodes.address(1))), Poll.PATIENCE, Connector.PLAIN);

            assertEquals(checks, calls.ask(List.of("DBSIZE".getBytes(US_ASCII)), false, KvReply.Int.class).value());
        }
    }

    /** Greets every connection, and leaves the first requests unanswered until their senders hang up. */
    private void answerLate(ServerSocket port) {
        final AtomicLong requests = new AtomicLong();
        serve(port, request -> {
            if (!request.contains("WORK") || requests.incrementAndGet() > SILENT_ATTEMPTS) {
                return OK;
            }
            clockNs.addAndGet(FIRST_ATTEMPT.toNanos());
            return "";
        });
    }

    private static void serve(ServerSocket port, UnaryOperator<String> replies) {
        while (!port.isClosed()) {
            try (Socket client = port.accept()) {
                final byte[] bytes = new byte[1_024];
                for (int length; (length = client.getInputStream().read(bytes)) > 0;) {
                    final String reply = replies.apply(new String(bytes, 0, length, US_ASCII));
                    client.getOutputStream().write(reply.getBytes(US_ASCII));
                }
            } catch (IOException hungUp) {
                // the next connection follows, or the test has ended
            }
        }
    }
}
