package io.balsa.benchmarks.drill;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

import io.balsa.aeron.ClientKey;
import io.balsa.client.BalsaClient;
import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.Feed;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.RaftException;

/**
 * Sends commands, asks queries and reads the feed, all through one client, in a process that {@link ThrottledLoad}
 * starves. It prints the kind of each answered call as a line.
 */
final class ThrottledClient {
    static final String COMMANDS = "commands";
    static final String QUERIES = "queries";
    static final String FEED = "feed";
    static final List<String> KINDS = List.of(COMMANDS, QUERIES, FEED);

    private static final Duration PAUSE = Duration.ofMillis(100);

    private final BalsaClient client;
    /** Is null until the consumer has read a state, and again once the feed is gone. */
    private Feed.Position position;

    private ThrottledClient(BalsaClient client) {
        this.client = client;
    }

    /** Takes the key's file, the folder of its buffers, the number of shards, and the ports' addresses. */
    public static void main(String[] args) {
        Run.whenInputEnds(() -> Runtime.getRuntime().halt(ExitStatus.OK));
        final int shards = Integer.parseInt(args[2]);
        final BalsaClient client = BalsaClient.of(List.of(args).subList(3, args.length)).cluster(Shard.name(0, shards))
            .key(ClientKey.read(Path.of(args[0]))).bufferDirectory(Path.of(args[1])).open();
        final Shard shard = new Shard(0, shards, client);
        repeat(COMMANDS, () -> {
            shard.pad(1);
            return true;
        });
        repeat(QUERIES, () -> client.query(Ledger.SLOW, 0L, Reading.LEADER, Program.TIMEOUT) != null);
        repeat(FEED, new ThrottledClient(client)::advanceFeed);
    }

    private boolean advanceFeed() {
        final Feed.Position from = position != null ? position
            : Feed.Position.after(client.look(Ledger.SLOW, 0L, Reading.ANYWHERE, Program.TIMEOUT).index());
        position = client.feed(from, 1 << 20, Program.TIMEOUT) instanceof Feed.Batch<?> batch ? batch.next() : null;
        return position != null && position.index() > from.index();
    }

    private static void repeat(String kind, BooleanSupplier call) {
        Thread.ofPlatform().name(kind).start(() -> {
            try {
                while (true) {
                    attempt(kind, call);
                    Thread.sleep(PAUSE);
                }
            } catch (InterruptedException | RuntimeException | Error e) {
                e.printStackTrace();
                Runtime.getRuntime().halt(ExitStatus.FAILED);
            }
        });
    }

    private static void attempt(String kind, BooleanSupplier call) {
        try {
            if (call.getAsBoolean()) {
                System.out.println(kind);
            }
        } catch (RaftException e) {
            System.out.println(kind + ": " + e);
        }
    }
}
