package outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.balsa.raft.spi.StateMachine;
import io.balsa.typed.TypedNode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Opens what the outbox stored while it was a map. Each recorded line has a command and the snapshot after it. */
class FormerOutboxTest {
    private static final HexFormat HEX = HexFormat.of();

    private final List<String[]> recorded;

    FormerOutboxTest() throws IOException {
        recorded = Files.readAllLines(Path.of("src/test/resources/tickets-0.txt")).stream()
            .map(line -> line.split(" ")).toList();
    }

    private static String snapshotOf(StateMachine<Boolean> machine) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.freeze().orElseThrow().writeTo(bytes);
        return HEX.formatHex(bytes.toByteArray());
    }

    /** Starts from the snapshot after {@code skipped} commands, and applies the rest of the log. */
    private StateMachine<Boolean> replay(Tickets tickets, int skipped) throws IOException {
        final StateMachine<Boolean> machine = TypedNode.stateMachine(tickets);
        machine.versioned().orElseThrow().onVersion(0, 0);
        if (skipped > 0) {
            machine.restore(new ByteArrayInputStream(HEX.parseHex(recorded.get(skipped - 1)[1])));
        }
        for (int at = skipped; at < recorded.size(); at++) {
            final byte[] command = HEX.parseHex(recorded.get(at)[0]);
            assertEquals(true, machine.apply(at + 1, 1, new UnsafeBuffer(command), 0, command.length));
            assertEquals(recorded.get(at)[1], snapshotOf(machine), "the former release can still read it");
        }
        return machine;
    }

    @Test
    void membersFromDifferentSnapshotsAgreeOnceTheVersionHasRisen() throws IOException {
        final Set<Long> hashesBefore = new HashSet<>();
        final Set<String> snapshots = new HashSet<>();
        for (int skipped = 0; skipped <= recorded.size(); skipped++) {
            final Tickets tickets = new Tickets();
            final StateMachine<Boolean> machine = replay(tickets, skipped);
            hashesBefore.add(tickets.outbox.hash());
            machine.versioned().orElseThrow().onVersion(0, 1);
            assertEquals(Map.of(5L, "ed", 6L, "flo"), tickets.outbox.freeze().events());
            snapshots.add(snapshotOf(machine));
        }
        assertEquals(4, hashesBefore.size(), "the snapshots begin after 0, 1, 3 and 4 tickets");
        assertEquals(1, snapshots.size());
    }
}
