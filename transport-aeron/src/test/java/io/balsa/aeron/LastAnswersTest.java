package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import io.balsa.aeron.internal.link.LinkLimits;
import io.balsa.aeron.internal.link.LinkRole;
import io.balsa.aeron.shared.ClientGrant;
import io.balsa.aeron.shared.ClientHandler;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class LastAnswersTest {
    private static final PatientLinks PATIENT = new PatientLinks();

    /** Answers the first request at once, and the second when the port closes. */
    private static final class Holding implements ClientHandler {
        final List<RequestHandler.Reply> replies = new CopyOnWriteArrayList<>();

        @Override
        public void onRequest(ClientGrant grant, byte[] request, RequestHandler.Reply reply) {
            if (replies.isEmpty()) {
                reply.send(request);
            }
            replies.add(reply);
        }

        @Override
        public void onClose() {
            replies.getLast().send(new byte[] {7});
        }
    }

    @Test
    void aClosingPortSendsWhatItsHandlerAnswersLast(@TempDir Path base) {
        final Holding handler = new Holding();
        try (RequestLink client = RequestLink.openAsClient("127.0.0.1", base, Optional.empty(), PATIENT)) {
            final CompletableFuture<byte[]> last;
            try (RequestLink port = RequestLink.open("127.0.0.1", RequestLink.ANY_PORT, base,
                LinkRole.port(Optional.empty(), LinkLimits.OF_CLIENTS, handler), InetAddress::getByName, PATIENT)) {
                client.ask(port.address(), new byte[1], Poll.PATIENCE).join();
                last = client.ask(port.address(), new byte[1], Poll.PATIENCE);
                Poll.await("the port holds the question", () -> handler.replies.size() == 2);
            }
            assertArrayEquals(new byte[] {7}, last.join());
        }
    }
}
