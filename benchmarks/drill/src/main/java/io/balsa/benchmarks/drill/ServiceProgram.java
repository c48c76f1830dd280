package io.balsa.benchmarks.drill;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;

import io.balsa.aeron.ClientKey;
import io.balsa.client.BalsaClient;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.CommandStream;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.Reading;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;

/** Runs the typed service as {@link LedgerNode}s, and reaches it with a remote client. */
final class ServiceProgram implements Program {
    private final BalsaClient.Builder clients;
    private final BalsaClient client;
    /** Counts down, since the streams of the usual load count up. */
    private final AtomicInteger floodStreams = new AtomicInteger();
    private final Path keyFile;
    private final List<String> jvmOptions;
    private final Bug bug;
    private CommandStream<Ledger.Order, String> padding;

    ServiceProgram(List<Site.Place> places, Path keyFile, List<String> jvmOptions, Bug bug) {
        final ClientKey key = ClientKey.generate();
        key.write(keyFile);
        this.clients = BalsaClient.of(places.stream().map(Site.Place::clientAddress).toList())
            .cluster(LedgerNode.CLUSTER).key(key);
        this.client = clients.open();
        this.keyFile = keyFile;
        this.jvmOptions = jvmOptions;
        this.bug = bug;
    }

    BalsaClient client() {
        return client;
    }

    @Override
    public List<String> command(Node node, Start start, List<Node> members) {
        final List<String> command = Drill.java(LedgerNode.class, jvmOptions);
        command.add(1, "-Djava.util.logging.SimpleFormatter.format=%5$s%6$s%n");
        command.addAll(List.of("" + node.id(), start.name(), Program.peers(members), node.place().clientAddress(),
            node.place().data().toString(), node.place().buffers().toString(), keyFile.toString(), bug.name()));
        return command;
    }

    @Override
    public Status status(Node node) {
        final RaftStatus status = client.admin().status(node.place().clientAddress(), Duration.ofSeconds(1));
        final Membership members = status.members().membership();
        return new Status(status.role() == Role.LEADER,
            status.voter() && members.find(node.id()).filter(Membership.Member::votes).isPresent(), members.level(),
            status.commitIndex(), status.appliedIndex());
    }

    @Override
    public void handOver(Node to) {
        client.admin().handOver(OptionalInt.of(to.id()), TIMEOUT).ifPresent(refusal -> {
            throw new RaftException(refusal);
        });
    }

    @Override
    public boolean replace(Node leaving, Node newcomer) {
        return client.admin().change(Change.replace(leaving.id(), newcomer.id(), newcomer.place().peerAddress()),
            TIMEOUT) instanceof ChangeOutcome.Done;
    }

    @Override
    public synchronized void pad(int bytes) {
        if (padding == null || padding.failure().isPresent()) {
            padding = client.stream(Ledger.ORDERS, Ledger.REPLIES, TIMEOUT);
        }
        padding.submitAsync(new Ledger.Pad(new byte[bytes]), TIMEOUT).join().orElseThrow();
    }

    @Override
    public FloodCount flood(List<Node> members, Duration length, Journal journal) throws InterruptedException {
        return new ServiceFlood(clients.open(), floodStreams::decrementAndGet).run(length);
    }

    @Override
    public void probe() {
        pad(1);
        client.query(Ledger.SLOW, 0L, Reading.LEADER, TIMEOUT);
    }
}
