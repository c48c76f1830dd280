package io.balsa.benchmarks.rig;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClientKeys;
import io.balsa.aeron.ClusterKey;
import io.balsa.benchmarks.NodeLogs;
import io.balsa.benchmarks.Scratch;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClientPort;
import io.balsa.client.Query;
import io.balsa.node.BalsaNode;
import io.balsa.node.LocalGroup;
import io.balsa.raft.CommandStream;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import org.agrona.CloseHelper;

/**
 * Runs three members with client ports, and their clients, in this JVM. Each command and each query says how long the
 * machine is to take. The machine parks for that time, so three of them fit on two cores.
 */
final class SlowGroup implements AutoCloseable {
    private static final String NAME = "overload";
    private static final Query<Long, Long> WORK = new Query<>("work", Codec.LONG, Codec.LONG);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final boolean hasKeys;
    private final ClusterKey clusterKey = ClusterKey.generate();
    private final ClientKey clientKey = ClientKey.generate();
    private final List<String> addresses = IntStream.range(0, Subject.NODES)
        .mapToObj(id -> Ports.host(id) + ':' + (Ports.firstFor(ProcessHandle.current().pid()) + id)).toList();
    private final List<AtomicLong> applied = new ArrayList<>();
    private final AtomicLong queried = new AtomicLong();
    private final List<RaftNode<Long>> nodes = new ArrayList<>();
    private final List<ClientPort> ports = new ArrayList<>();
    private final List<BalsaClient> clients = new CopyOnWriteArrayList<>();
    private final Scratch scratch = new Scratch();
    private LocalGroup<RaftNode<Long>> members;

    /**
     * Holds what the group has done since its start.
     *
     * @param entries  the length of the longest log
     * @param commands how many the foremost member has applied
     * @param queries  how many all members have run
     */
    record Counts(long entries, long commands, long queries, long term) {
        Counts since(Counts before) {
            return new Counts(entries - before.entries, commands - before.commands, queries - before.queries,
                term - before.term);
        }
    }

    /** Starts the group, and waits until each member has had a command applied. */
    SlowGroup(boolean hasKeys) {
        this.hasKeys = hasKeys;
        NodeLogs.warningsOnly();
        try {
            members = LocalGroup.start(Subject.NODES, scratch.resolve("group"), this::start);
            nodes.forEach(node -> node.submit(Codec.LONG.encode(0L), TIMEOUT).orElseThrow());
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private RaftNode<Long> start(BalsaNode member) {
        final String address = addresses.get(nodes.size());
        final AtomicLong count = new AtomicLong();
        final StateMachine<Long> machine = (index, term, command, offset, length) -> {
            final byte[] bytes = new byte[length];
            command.getBytes(offset, bytes);
            return work(Codec.LONG.decode(bytes), count);
        };
        final RaftNode<Long> node = (hasKeys ? member.clusterKey(clusterKey) : member).cluster(NAME)
            .raft(raft -> raft.advertise(address).snapshotEveryBytes(0)).start(ExactlyOnce.of(machine, Codec.LONG));
        nodes.add(node);
        applied.add(count);
        final ClientPort.Builder port =
            ClientPort.on(address).serve(node, Codec.LONG, Codec.LONG).answer(node, WORK, ns -> work(ns, queried));
        ports.add((hasKeys ? port.keys(ClientKeys.parse("rig " + clientKey.text() + " submit,query")) : port).start());
        return node;
    }

    private static long work(long ns, AtomicLong count) {
        parkUntil(System.nanoTime() + ns);
        return count.incrementAndGet();
    }

    static void parkUntil(long dueNs) {
        for (long leftNs = dueNs - System.nanoTime(); leftNs > 0; leftNs = dueNs - System.nanoTime()) {
            LockSupport.parkNanos(leftNs);
        }
    }

    /** Returns a way in. A remote one has so many clients of its own, which end with the group. */
    Entrance entrance(Way way, int clientCount) {
        return switch (way) {
            case SUBMIT -> (number, callNs, timeout) -> pick(nodes, number)
                .submitAsync(Codec.LONG.encode(callNs), timeout).thenApply(Entrance.Ending::of);
            case STREAM -> {
                final List<CommandStream<Long, Long>> streams =
                    openClients(clientCount).stream().map(client -> openStream(client, TIMEOUT)).toList();
                yield (number, callNs, timeout) -> pick(streams, number).submitAsync(callNs, timeout)
                    .thenApply(Entrance.Ending::of);
            }
            case QUERY -> {
                final List<BalsaClient> askers = openClients(clientCount);
                yield (number, callNs, timeout) -> query(pick(askers, number), callNs, timeout);
            }
        };
    }

    /** A query fails with one kind of exception, so only its time tells a refusal from a timeout. */
    private static CompletableFuture<Entrance.Ending> query(BalsaClient client, long callNs, Duration timeout) {
        final long overNs = System.nanoTime() + timeout.toNanos();
        return client.queryAsync(WORK, callNs, Reading.LEADER, timeout)
            .handle((answer, thrown) -> thrown == null ? Entrance.Ending.ANSWERED
                : System.nanoTime() - overNs < 0 ? Entrance.Ending.REFUSED : Entrance.Ending.UNKNOWN);
    }

    /** Opens clients that have reached the group. */
    List<BalsaClient> openClients(int count) {
        final List<BalsaClient> opened = new ArrayList<>();
        while (opened.size() < count) {
            final BalsaClient.Builder client = BalsaClient.of(addresses).cluster(NAME);
            opened.add((hasKeys ? client.key(clientKey) : client).open());
            clients.add(opened.getLast());
            opened.getLast().query(WORK, 0L, Reading.LEADER, TIMEOUT);
        }
        return opened;
    }

    static CommandStream<Long, Long> openStream(BalsaClient client, Duration timeout) {
        return client.stream(Codec.LONG, Codec.LONG, timeout);
    }

    static <T> T pick(List<T> all, long number) {
        return all.get((int) (number % all.size()));
    }

    /** Returns the counts, or throws when a member has stopped. */
    Counts counts() {
        final List<RaftStatus> all = nodes.stream().map(RaftNode::status).toList();
        all.forEach(status -> status.failure().ifPresent(why -> {
            throw new RaftException("member " + status.nodeId() + " has stopped: " + why);
        }));
        return new Counts(all.stream().mapToLong(RaftStatus::lastIndex).max().orElseThrow(),
            applied.stream().mapToLong(AtomicLong::get).max().orElseThrow(), queried.get(),
            all.stream().mapToLong(RaftStatus::term).max().orElseThrow());
    }

    /** Closes the clients side by side, since each may wait for what it has under way. */
    @Override
    public void close() {
        clients.stream().map(client -> CompletableFuture.runAsync(client::close, Thread::startVirtualThread)).toList()
            .forEach(CompletableFuture::join);
        CloseHelper.closeAll(ports);
        CloseHelper.closeAll(members, scratch);
    }
}
