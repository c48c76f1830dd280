package io.balsa.benchmarks.drill;

import java.time.Duration;

import io.balsa.client.BalsaClient;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Feed;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.Reading;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Membership;

/** Reaches one group of the service. A service without hosts has a single shard. */
final class Shard {
    /** Stays below the longest command of a hosted member. */
    private static final int HOSTED_PAD_BYTES = 128 << 10;

    private final int number;
    private final int count;
    private final BalsaClient client;
    private CommandStream<Ledger.Order, String> padding;

    Shard(int number, int count, BalsaClient client) {
        this.number = number;
        this.count = count;
        this.client = client;
    }

    static String name(int number, int count) {
        return count == 1 ? "service" : "shard-" + number;
    }

    String name() {
        return name(number, count);
    }

    BalsaClient client() {
        return client;
    }

    /** Returns one of this shard's keys: those whose number, divided by the count of shards, leaves the shard's. */
    String key(int index) {
        return "text-" + (index * count + number);
    }

    Program.Status status(Node node) {
        final RaftStatus status = client.admin().status(node.place().clientAddress(), Duration.ofSeconds(1));
        final Membership members = status.members().membership();
        return new Program.Status(name(), status.role() == Role.LEADER,
            status.voter() && members.find(node.id()).filter(Membership.Member::votes).isPresent(), members.level(),
            status.commitIndex(), status.appliedIndex(), status.durableIndex());
    }

    /** Makes a read and a write, and returns whether the feed then goes beyond that read. */
    boolean feedsAWrite() {
        final long index = client.look(Ledger.SLOW, 0L, Reading.LEADER, Program.TIMEOUT).index();
        pad(1);
        return client.feed(Feed.Position.after(index), 1 << 20, Program.TIMEOUT) instanceof Feed.Batch<?> batch
            && batch.next().index() > index;
    }

    /** Adds so many bytes to the log. */
    synchronized void pad(int bytes) {
        if (padding == null || padding.failure().isPresent()) {
            padding = client.stream(Ledger.ORDERS, Ledger.REPLIES, Program.TIMEOUT);
        }
        final int piece = count == 1 ? bytes : HOSTED_PAD_BYTES;
        for (int left = bytes; left > 0; left -= piece) {
            padding.submitAsync(new Ledger.Pad(new byte[Math.min(left, piece)]), Program.TIMEOUT).join().orElseThrow();
        }
    }
}
