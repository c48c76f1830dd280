package parking;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;

import io.balsa.client.BalsaClient;
import io.balsa.raft.CommandId;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.MachineCodecs;
import io.balsa.typed.RecordCodec;
import parking.Parking.Rent;

/** Rents a space once for each order, however often its process crashes and repeats the order. */
final class Kiosk {
    private static final MachineCodecs<Rent, Boolean> CODECS = RecordCodec.ofMachine(Parking.class);

    private Kiosk() {
    }

    static SubmitOutcome<Boolean> rent(BalsaClient client, Path order, Rent rent, Duration timeout) throws IOException {
        if (Files.notExists(order)) {
            store(order, client.openSession(timeout).orElseThrow());
        }
        CommandId id = new CommandId(Long.parseLong(Files.readString(order)), 1);
        return client.submit(id, rent, CODECS, timeout);
    }

    /** The file is whole and durable before the command leaves. */
    private static void store(Path order, long session) throws IOException {
        Path draft = Files.writeString(order.resolveSibling(order.getFileName() + ".new"), Long.toString(session));
        force(draft);
        Files.move(draft, order, StandardCopyOption.ATOMIC_MOVE);
        force(order.toAbsolutePath().getParent());
    }

    private static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }
}
