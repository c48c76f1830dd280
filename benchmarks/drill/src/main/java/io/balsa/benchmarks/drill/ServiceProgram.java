package io.balsa.benchmarks.drill;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClusterKey;
import io.balsa.client.BalsaClient;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.RaftException;

/** Runs the typed service as {@link LedgerNode}s, and reaches it with a remote client. */
final class ServiceProgram implements Program {
    private static final int HOSTED_SEGMENT_BYTES = 2 << 20;
    private static final int HOSTED_TAIL_BYTES = 2 << 20;

    private final List<String> addresses;
    private final BalsaClient.Builder clients;
    private final BalsaClient client;
    /** Counts down, since the streams of the usual load count up. */
    private final AtomicInteger floodStreams = new AtomicInteger();
    private final List<Shard> shards;
    private final Path work;
    private final List<String> jvmOptions;
    private final Bug bug;
    private volatile int target;

    /** Writes its keys into {@code work}. The clients of all shards share one link. */
    ServiceProgram(List<Site.Place> places, Path work, List<String> jvmOptions, Bug bug, int count) {
        final ClientKey key = ClientKey.generate();
        key.write(work.resolve(LedgerNode.CLIENT_KEY));
        ClusterKey.generate().write(work.resolve(LedgerNode.CLUSTER_KEY));
        this.addresses = places.stream().map(Site.Place::clientAddress).toList();
        this.clients = BalsaClient.of(addresses).key(key);
        this.client = clients.cluster(Shard.name(0, count)).open();
        this.shards = IntStream.range(0, count).mapToObj(
            number -> new Shard(number, count, number == 0 ? client : client.group(Shard.name(number, count))))
            .toList();
        this.work = work;
        this.jvmOptions = jvmOptions;
        this.bug = bug;
    }

    List<Shard> shards() {
        return shards;
    }

    /** Returns the command line of a {@link ThrottledClient}. */
    List<String> throttledClient(List<String> options, Path buffers) {
        final List<String> command = Drill.java(ThrottledClient.class, options);
        command.addAll(List.of(work.resolve(LedgerNode.CLIENT_KEY).toString(), buffers.toString(), "" + shards.size()));
        command.addAll(addresses);
        return command;
    }

    void close() {
        client.close();
    }

    @Override
    public List<String> command(Node node, Start start, List<Node> members) {
        final List<String> command = Drill.java(LedgerNode.class, jvmOptions);
        command.add(1, "-Djava.util.logging.SimpleFormatter.format=%5$s%6$s%n");
        command.addAll(List.of("" + node.id(), start.name(), Program.peers(members), node.place().clientAddress(),
            node.place().data().toString(), node.place().buffers().toString(), work.toString(), bug.name(),
            "" + shards.size()));
        return command;
    }

    @Override
    public void aimAt(int choice) {
        target = choice % shards.size();
    }

    @Override
    public Optional<String> target() {
        return shards.size() == 1 ? Optional.empty() : Optional.of(shards.get(target).name());
    }

    @Override
    public Status status(Node node) {
        return shards.get(target).status(node);
    }

    @Override
    public List<Status> statuses(Node node) {
        final List<Shard> targetFirst = new ArrayList<>(shards);
        Collections.swap(targetFirst, 0, target);
        return Parallel.map(targetFirst, shard -> shard.status(node));
    }

    @Override
    public void handOver(Node to) {
        shards.get(target).client().admin().handOver(OptionalInt.of(to.id()), TIMEOUT).ifPresent(refusal -> {
            throw new RaftException(refusal);
        });
    }

    @Override
    public boolean replace(Node leaving, Node newcomer) {
        final Change change = Change.replace(leaving.id(), newcomer.id(), newcomer.place().peerAddress());
        return Parallel.map(shards, shard -> shard.client().admin().change(change, TIMEOUT)).stream()
            .allMatch(ChangeOutcome.Done.class::isInstance);
    }

    @Override
    public void pad(int bytes) {
        shards.get(target).pad(bytes);
    }

    @Override
    public int logBytes() {
        return shards.size() == 1 ? Program.super.logBytes()
            : HOSTED_SEGMENT_BYTES + (SNAPSHOT_EVERY_BYTES + KEEP_LOG_BYTES) / shards.size();
    }

    @Override
    public int tailBytes() {
        return shards.size() == 1 ? Program.super.tailBytes() : HOSTED_TAIL_BYTES;
    }

    @Override
    public FloodCount flood(List<Node> members, Duration length, Journal journal) throws InterruptedException {
        final BalsaClient own = clients.cluster(shards.get(target).name()).open();
        return new ServiceFlood(own, floodStreams::decrementAndGet).run(length);
    }

    @Override
    public void probe() {
        pad(1);
        shards.get(target).client().query(Ledger.SLOW, 0L, Reading.LEADER, TIMEOUT);
    }

    /** Uses the client of the load, since a new one would have new sockets. */
    @Override
    public void probeAll(List<Node> members, Journal journal) {
        final int silent = Parallel.map(shards, Shard::feedsAWrite).indexOf(false);
        if (silent >= 0) {
            throw new RaftException("the feed of " + shards.get(silent).name() + " does not advance");
        }
    }
}
