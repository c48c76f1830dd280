package outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientPort;
import io.balsa.client.EventQuery;
import io.balsa.node.BalsaNode;
import io.balsa.raft.Events;
import io.balsa.raft.Events.Cursor;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import outbox.Tickets.Command;
import outbox.Tickets.Confirm;
import outbox.Tickets.Sell;

/** Runs the manual's consumer of events. The group is new, so it begins at version 1. */
@Timeout(300)
class RemoteConsumerTest {
    static final EventQuery<String> SOLD = new EventQuery<>("sold", Codec.STRING);

    private final Duration timeout = Duration.ofMinutes(1);
    private final Database database = new Database();

    private static final class Database {
        private final List<String> buyers = new ArrayList<>();
        private Cursor cursor = Cursor.START;

        void store(List<Events.Event<String>> events, Cursor next) {
            events.forEach(event -> buyers.add(event.value()));
            cursor = next;
        }
    }

    private void poll(BalsaClient client) {
        switch (client.events(SOLD, database.cursor, timeout)) {
            case Events.Batch<String> batch -> database.store(batch.events(), batch.next()); // in one transaction
            case Events.Gone<String> gone -> throw new IllegalStateException(gone.reason());
        }
    }

    @Test
    void aConsumerResumesAtItsCursorAndStopsAtAGap(@TempDir Path dir) {
        final String address = "127.0.0.1:" + FreePorts.neighbours(1);
        final Tickets tickets = new Tickets();
        try (TypedNode<Command, Boolean> node = TypedNode.start(BalsaNode.development(dir).cluster("sale"), tickets)) {
            final ClientPort.Builder builder = ClientPort.on(address);
            builder.events(node, SOLD, tickets.outbox);
            try (ClientPort port = builder.start();
                 BalsaClient client = BalsaClient.of(List.of(address)).cluster("sale").open()) {
                for (String buyer : List.of("ada", "bob")) {
                    assertTrue(node.submit(new Sell(buyer), timeout).orElseThrow());
                    poll(client);
                }
                assertEquals(List.of("ada", "bob"), database.buyers);

                assertTrue(node.submit(new Confirm(database.cursor), timeout).orElseThrow());
                database.cursor = Cursor.START;
                assertThrows(IllegalStateException.class, () -> poll(client));
            }
        }
    }
}
