package io.balsa.benchmarks.drill;

import java.io.IOException;
import java.util.Optional;

import io.balsa.client.BalsaClient;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Reading;

/** Judges one shard of the service: the history of its keys, the order of its streams, and its feed. */
final class ShardChecks implements Rounds.Access {
    private final Shard shard;
    private final BalsaClient client;
    private final Group service;
    private final Journal journal;
    private final Rounds rounds;
    private final FeedCopy feedCopy;
    private CommandStream<Ledger.Order, String> stream;
    private boolean hasShownText;

    ShardChecks(Shard shard, Group service, Journal journal) {
        this.shard = shard;
        this.client = shard.client();
        this.service = service;
        this.journal = journal;
        rounds = new Rounds(shard.name(), journal);
        feedCopy = new FeedCopy(shard.name(), journal);
    }

    Shard shard() {
        return shard;
    }

    Rounds rounds() {
        return rounds;
    }

    FeedCopy feedCopy() {
        return feedCopy;
    }

    boolean compareFeed() {
        return feedCopy.compare(client.look(Ledger.STATE, "", Reading.ANYWHERE, Program.TIMEOUT),
            position -> client.feed(position, 1 << 20, Program.TIMEOUT).map(Ledger.ORDERS::decode));
    }

    /** Judges what is left, once the clients have stopped. A shard that took no write has shown nothing. */
    void judgeAll() throws IOException, InterruptedException {
        rounds.judgeAll(this);
        service.await("the feed of " + shard.name(), this::compareFeed);
        if (!hasShownText || feedCopy.comparisons() == 0) {
            journal.finding(shard.name() + ": its " + (hasShownText ? "feed" : "keys") + " never showed a write");
        }
    }

    @Override
    public String read(String key) throws IOException, InterruptedException {
        final String text = service.awaitValue("a read of " + key + " in " + shard.name(),
            () -> Optional.of(client.query(Ledger.TEXT, key, Reading.ANYWHERE, Program.TIMEOUT)));
        hasShownText |= !text.isEmpty();
        return text;
    }

    @Override
    public void remove(String key) throws IOException, InterruptedException {
        service.awaitValue("the removal of " + key + " in " + shard.name(), () -> {
            if (stream == null || stream.failure().isPresent()) {
                stream = client.stream(Ledger.ORDERS, Ledger.REPLIES, Program.TIMEOUT);
            }
            return Optional.of(stream.submitAsync(new Ledger.Remove(key), Program.TIMEOUT).join().orElseThrow());
        });
    }
}
