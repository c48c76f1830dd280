package io.balsa.kv.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import io.balsa.harness.Poll;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Connector;
import io.balsa.kv.resp.HostPort;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class GroupCallsTest {
    private static final byte[] OK = "+OK\r\n".getBytes(US_ASCII);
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

    /** Greets every connection, and leaves the first requests unanswered until their senders hang up. */
    private void answerLate(ServerSocket port) {
        int requests = 0;
        while (!port.isClosed()) {
            try (Socket client = port.accept()) {
                final byte[] bytes = new byte[1_024];
                for (int length; (length = client.getInputStream().read(bytes)) > 0;) {
                    if (!new String(bytes, 0, length, US_ASCII).contains("WORK") || ++requests > SILENT_ATTEMPTS) {
                        client.getOutputStream().write(OK);
                    } else {
                        clockNs.addAndGet(FIRST_ATTEMPT.toNanos());
                    }
                }
            } catch (IOException hungUp) {
                // the next connection follows, or the test has ended
            }
        }
    }
}
