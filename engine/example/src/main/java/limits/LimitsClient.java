package limits;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.aeron.ClientKey;
import io.balsa.client.BalsaClient;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.RaftException;
import limits.Command.Operation;

/** Changes and reads a limit from another process. Unlike a local call, its command is retried and applied once. */
final class LimitsClient {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Applies the command, if there is one, and prints the account's limit. */
    public static void main(String[] args) {
        if (args.length < 3 || !args[0].matches("\\d{1,5}") || !String.join(" ", List.of(args).subList(2, args.length))
            .matches("-?\\d{1,18}( (GRANT|SPEND) \\d{1,18}| CLOSE)?")) {
            System.err.println("usage: LimitsClient FIRST_PORT KEY_FILE ACCOUNT [GRANT AMOUNT | SPEND AMOUNT | CLOSE]");
            System.exit(2);
        }
        try {
            call(args);
        } catch (IllegalArgumentException | UncheckedIOException | RaftException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private static void call(String[] args) {
        final int first = Integer.parseInt(args[0]);
        final List<String> ports = Stream.of(0, 1, 2).map(id -> LimitsServer.address(id, first + id)).toList();
        final ClientKey key = ClientKey.read(Path.of(args[1]));
        final long account = Long.parseLong(args[2]);
        try (BalsaClient client = BalsaClient.of(ports).cluster("limits").key(key).open()) {
            if (args.length > 3) {
                final long amount = args.length > 4 ? Long.parseLong(args[4]) : 0;
                System.out.println(submit(client, Command.encode(Operation.valueOf(args[3]), account, amount)));
            }
            final long limit = limit(client, account);
            System.out.println(limit == CopyOnWriteTable.MISSING ? "no such account" : "limit " + limit);
        }
    }

    static Reply submit(BalsaClient client, byte[] command) {
        // A program with many commands keeps its stream open.
        try (CommandStream<byte[], Reply> stream = client.stream(Command.CODEC, Reply.CODEC, TIMEOUT)) {
            return stream.submitAsync(command, TIMEOUT).join().orElseThrow();
        }
    }

    static long limit(BalsaClient client, long account) {
        return client.query(LimitsServer.LIMIT, account, Reading.ANYWHERE, TIMEOUT);
    }
}
