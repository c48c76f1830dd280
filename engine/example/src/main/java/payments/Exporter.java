package payments;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.client.BalsaClient;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Events;
import payments.Ledger.Booking;
import payments.Ledger.Command;
import payments.Ledger.Confirm;

/** Writes each booking to a directory exactly once. A batch becomes one file, whose name is the next cursor. */
public final class Exporter {
    private final Path dir;
    private Events.Cursor cursor;

    /** Goes on after the last file in {@code dir}. */
    public Exporter(Path dir) throws IOException {
        this.dir = Files.createDirectories(dir);
        try (Stream<Path> files = Files.list(dir)) {
            cursor = files.map(file -> file.getFileName().toString().split("_")).filter(name -> name.length == 2)
                .map(name -> new Events.Cursor(Long.parseLong(name[0]), Long.parseLong(name[1])))
                .max(Comparator.comparingLong(Events.Cursor::number)).orElse(Events.Cursor.START);
        }
    }

    /** Exports the next batch, if one comes within the timeout, and lets the ledger drop what is exported. */
    public void poll(BalsaClient client, CommandStream<Command, Boolean> commands, Duration timeout) throws IOException {
        switch (client.events(LedgerServer.JOURNAL, cursor, timeout)) {
            case Events.Batch<Booking> batch -> {
                if (!batch.events().isEmpty()) {
                    store(batch.events().stream().map(event -> event.value().toString()).toList(), batch.next());
                    cursor = batch.next();
                }
                commands.submitAsync(new Confirm(cursor), timeout).join().orElseThrow();
            }
            case Events.Gone<Booking> gone -> throw new IllegalStateException(gone.reason());
        }
    }

    /** One rename makes the lines and their cursor durable together. */
    private void store(List<String> lines, Events.Cursor next) throws IOException {
        Path draft = Files.write(dir.resolve("draft"), lines);
        force(draft);
        Files.move(draft, dir.resolve(next.number() + "_" + next.digest()), StandardCopyOption.ATOMIC_MOVE);
        force(dir);
    }

    private static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }
}
