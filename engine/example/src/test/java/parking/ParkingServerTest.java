package parking;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.balsa.aeron.ClientKey;
import io.balsa.client.BalsaClient;
import io.balsa.node.BackupFile;
import io.balsa.node.BalsaNode;
import io.balsa.node.Restore;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import parking.Parking.Rent;

/** Runs timers, a state on disk, remote clients and the feed together, over a restart and a restore. */
@Timeout(300)
class ParkingServerTest {
    private final Duration timeout = Duration.ofMinutes(1);
    private final Map<Integer, String> members = Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2));
    private final String address = "127.0.0.1:" + FreePorts.neighbours(1);
    private final ClientKey key = ClientKey.generate();
    private final List<String> expired = new ArrayList<>();

    @TempDir
    private Path root;
    private Path keysFile;

    @BeforeEach
    void listTheKey() throws IOException {
        keysFile = Files.createTempFile(root, "keys", ""); // for its owner alone
        Files.writeString(keysFile, "driver " + key.text() + " query,submit,feed,backup");
    }

    @Test
    void aConsumerResumesAfterBothSidesHaveRestarted() throws IOException {
        try (ParkingServer server = found()) {
            final Expiries expiries = consumer();
            rent(server, "long", 3_600_000);
            rent(server, "first", 1);
            while (expired.isEmpty()) {
                assertTrue(expiries.poll(server.node(), timeout));
            }
            rent(server, "second", 1);
        }
        try (ParkingServer server = start(false); BalsaClient client = connect()) {
            final Expiries expiries = consumer();
            while (expired.size() < 2) {
                assertTrue(expiries.poll(client, timeout));
            }
            assertEquals(List.of("first", "second"), expired);
            assertEquals(Set.of("long"), server.node().read(() -> server.parking().state.ends().keySet(), timeout));
            assertEquals(Optional.of("long"), report(server.node().raft(), server.parking()));
        }
    }

    private Optional<String> report(RaftNode<?> node, Parking parking) {
        if (node.awaitReadable(Reading.ANYWHERE, timeout) instanceof ReadOutcome.Readable) {
            Parking.State state = parking.state; // volatile and immutable, so read it once
            return Optional.of(String.join(",", state.ends().keySet())); // commands go on meanwhile
        }
        return Optional.empty();
    }

    @Test
    void aRestoredGroupKeepsItsRentsAndItsConsumerReloads() throws IOException {
        final Path file = root.resolve("parking.backup");
        final Long end;
        try (ParkingServer server = found(); BalsaClient client = connect()) {
            key.write(root.resolve("driver.key"));
            Driver.main(new String[] {address, root.resolve("driver.key").toString()});
            end = client.query(ParkingServer.END, "A1", Reading.ANYWHERE, timeout);
            assertFalse(server.node().submit(new Rent("A1", 1), timeout).orElseThrow());
            assertTrue(consumer().poll(client, timeout));
            BackupFile.save(() -> client.admin().backup(timeout), file);
        }
        final Path dir = root.resolve("restored");
        Restore.Group group = Restore.of(file, members).into(Map.of(0, dir));
        BalsaNode member = BalsaNode.of(0, members, dir).cluster("parking").clusterId(group.clusterId());
        try (ParkingServer server = ParkingServer.start(member, root.resolve("restored-state"), address, keysFile);
             BalsaClient client = connect()) {
            assertEquals(end, client.query(ParkingServer.END, "A1", Reading.ANYWHERE, timeout));
            final Expiries expiries = consumer();
            assertFalse(expiries.poll(client, timeout), "the position is of the old group");
            expiries.reload(client, timeout);
            rent(server, "short", 1);
            while (expired.isEmpty()) {
                assertTrue(expiries.poll(client, timeout));
            }
            assertEquals(List.of("short"), expired);
        }
    }

    @Test
    void anOrderThatIsRepeatedAfterARestartGetsItsFirstReply() throws IOException {
        for (final boolean firstStart : List.of(true, false)) {
            try (ParkingServer server = start(firstStart); BalsaClient client = connect()) {
                final Rent rent = new Rent("A1", 3_600_000);
                assertTrue(Kiosk.rent(client, root.resolve("order"), rent, timeout).orElseThrow());
                assertFalse(server.node().submit(rent, timeout).orElseThrow());
            }
        }
    }

    private ParkingServer found() throws IOException {
        final ParkingServer server = start(true);
        server.node().enableFeed(timeout).orElseThrow();
        return server;
    }

    private ParkingServer start(boolean firstStart) throws IOException {
        final BalsaNode member = BalsaNode.of(0, members, root.resolve("node")).cluster("parking");
        return ParkingServer.start(member.bootstrap(firstStart), root.resolve("state"), address, keysFile);
    }

    private BalsaClient connect() {
        return BalsaClient.of(List.of(address)).cluster("parking").key(key).open();
    }

    private Expiries consumer() throws IOException {
        return new Expiries(new Parking(root.resolve("copy")), expired::add);
    }

    private void rent(ParkingServer server, String space, int millis) {
        assertTrue(server.node().submit(new Rent(space, millis), timeout).orElseThrow());
    }
}
