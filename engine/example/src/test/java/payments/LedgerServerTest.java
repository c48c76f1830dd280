package payments;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClientKeys;
import io.balsa.client.BalsaClient;
import io.balsa.node.BalsaNode;
import io.balsa.node.Rescue;
import io.balsa.node.Restore;
import io.balsa.raft.CommandStream;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import payments.Ledger.Book;
import payments.Ledger.Booking;
import payments.Ledger.Command;
import payments.Ledger.Transfer;

@Timeout(300)
class LedgerServerTest {
    private final Duration timeout = Duration.ofMinutes(1);
    private final Map<Integer, String> members = Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2));
    private final String address = "127.0.0.1:" + FreePorts.neighbours(1);
    private final ClientKey key = ClientKey.generate();
    private final List<String> booked = new ArrayList<>();

    @TempDir
    private Path root;

    @Test
    void eachBookingIsExportedOnceAcrossRestartsOfBothSides() throws IOException {
        for (int start = 0; start < 2; start++) {
            try (LedgerServer server = start(member("node").bootstrap(start == 0)); BalsaClient client = connect()) {
                book(server, new Transfer(1 + 10 * start, "bank", "ada", 5));
                assertFalse(server.node().submit(new Book(List.of(new Transfer(90, "ada", "bob", 1),
                    new Transfer(91, "bob", "cy", 99))), timeout).orElseThrow());
                book(server, new Transfer(2 + 10 * start, "ada", "bob", 1 + start));
                export(client);
                assertEquals(0, server.node().read(server.ledger().journal::size, timeout));
                assertEquals(start == 0 ? 6 : 13, server.turnover("ada", timeout));
            }
        }
        assertEquals(booked, exported());
    }

    @Test
    void anAuditNamesTheMistakeAndARestoreGoesBackBeforeIt() throws IOException {
        Path dir = root.resolve("node");
        Transfer deposit = new Transfer(1, "bank", "ada", 500);
        Transfer mistake = new Transfer(3, "ada", "bob", 499);
        long first;
        long index;
        try (LedgerServer server = start(member("node").bootstrap(true)); BalsaClient client = connect()) {
            first = book(server, deposit);
            book(server, new Transfer(2, "bank", "bob", 7));
            index = book(server, mistake);
            export(client);
        }
        List<String> lines = new ArrayList<>();
        new Audit().run(dir, "ada", lines::add);
        assertEquals(List.of(first + ": null -> 500 by " + new Book(List.of(deposit)),
            index + ": 500 -> 1 by " + new Book(List.of(mistake))), lines);

        Path file = root.resolve("before.backup");
        TypedNode.rescue(Rescue.of(dir).oldMembersAreStopped(true).upTo(index - 1), file, new Ledger());
        Restore.Group group = Restore.of(file, members).into(Map.of(0, root.resolve("restored")));
        try (LedgerServer server = start(member("restored").clusterId(group.clusterId()));
             BalsaClient client = connect()) {
            assertEquals(Map.of("bank", -507L, "ada", 500L, "bob", 7L),
                server.node().read(server.ledger().balances::freeze, timeout));
            book(server, new Transfer(3, "ada", "bob", 49));
            assertThrows(IllegalStateException.class, () -> export(client));
        }
    }

    private long book(LedgerServer server, Transfer transfer) {
        SubmitOutcome<Boolean> outcome = server.node().submit(new Book(List.of(transfer)), timeout);
        assertEquals(true, outcome.orElseThrow());
        long index = ((SubmitOutcome.Applied<Boolean>) outcome).index();
        booked.add(new Booking(booked.size() + 1, index, transfer).toString());
        return index;
    }

    private void export(BalsaClient client) throws IOException {
        try (CommandStream<Command, Boolean> commands = client.stream(RecordCodec.ofMachine(Ledger.class), timeout)) {
            new Exporter(root.resolve("export")).poll(client, commands, timeout);
        }
    }

    private List<String> exported() throws IOException {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> files = Files.list(root.resolve("export"))) {
            for (Path file : files.sorted().toList()) {
                lines.addAll(Files.readAllLines(file));
            }
        }
        return lines;
    }

    private BalsaNode member(String name) {
        return BalsaNode.of(0, members, root.resolve(name)).cluster("ledger");
    }

    private LedgerServer start(BalsaNode member) throws IOException {
        Path keys = Files.createTempFile(root, "keys", ""); // for its owner alone
        Files.writeString(keys, "exporter " + key.text() + " query,submit");
        return LedgerServer.start(member, address, ClientKeys.read(keys));
    }

    private BalsaClient connect() {
        return BalsaClient.of(List.of(address)).cluster("ledger").key(key).open();
    }
}
