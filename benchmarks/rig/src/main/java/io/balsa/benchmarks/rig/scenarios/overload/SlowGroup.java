package io.balsa.benchmarks.rig.scenarios.overload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClientKeys;
import io.balsa.aeron.ClusterKey;
import io.balsa.benchmarks.NodeLogs;
import io.balsa.benchmarks.Scratch;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.benchmarks.rig.peers.Ports;
import io.balsa.client.ClientPort;
import io.balsa.client.Query;
import io.balsa.node.BalsaNode;
import io.balsa.node.LocalGroup;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import org.agrona.CloseHelper;

/**
 * Runs three members with client ports, and their clients, in this JVM. Each command and each query says how long the
 * machine is to take. The machine parks for that time, so three of them fit on two cores.
 */
public final class SlowGroup implements LoadedGroup {
    static final String NAME = "overload";
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final boolean hasKeys;
    private final ClusterKey clusterKey = ClusterKey.generate();
    private final ClientKey clientKey = ClientKey.generate();
    private final List<String> addresses = IntStream.range(0, Subject.NODES)
        .mapToObj(id -> Ports.host(id) + ':' + (Ports.firstFor(ProcessHandle.current().pid()) + id)).toList();
    private final List<AtomicLong> applied = new ArrayList<>();
    private final AtomicLong queried = new AtomicLong();
    private final List<RaftNode<Long>> nodes = new ArrayList<>();
    private final List<ClientPort> ports = new ArrayList<>();
    private final Codec<Long> calls;
    private final RemoteCallers callers;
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
    public SlowGroup(boolean hasKeys, int callBytes) {
        this.hasKeys = hasKeys;
        calls = callsOf(callBytes);
        callers = new RemoteCallers(addresses, hasKeys ? Optional.of(clientKey) : Optional.empty(), callBytes);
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
            ClientPort.on(address).serve(node, calls, Codec.LONG).answer(node, queryOf(calls), ns -> work(ns, queried));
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

    /** Returns a codec that pads a call's time to this length, and reads calls of any length. */
    static Codec<Long> callsOf(int bytes) {
        return Codec.of(ns -> Arrays.copyOf(Codec.LONG.encode(ns), bytes), Codec.LONG::decode);
    }

    static Query<Long, Long> queryOf(Codec<Long> calls) {
        return new Query<>("work", calls, Codec.LONG);
    }

    @Override
    public Entrance entrance(Way way, int clientCount) {
        if (way != Way.SUBMIT) {
            return callers.entrance(way, clientCount);
        }
        return (number, callNs, timeout) -> pick(nodes, number).submitAsync(calls.encode(callNs), timeout)
            .thenApply(Entrance.Ending::of);
    }

    RemoteCallers callers() {
        return callers;
    }

    List<String> addresses() {
        return addresses;
    }

    ClientKey clientKey() {
        return clientKey;
    }

    static <T> T pick(List<T> all, long number) {
        return all.get((int) (number % all.size()));
    }

    @Override
    public Counts counts() {
        final List<RaftStatus> all = nodes.stream().map(RaftNode::status).toList();
        all.forEach(status -> status.failure().ifPresent(why -> {
            throw new RaftException("member " + status.nodeId() + " has stopped: " + why);
        }));
        return new Counts(all.stream().mapToLong(RaftStatus::lastIndex).max().orElseThrow(),
            applied.stream().mapToLong(AtomicLong::get).max().orElseThrow(), queried.get(),
            all.stream().mapToLong(RaftStatus::term).max().orElseThrow());
    }

    @Override
    public void close() {
        callers.close();
        CloseHelper.closeAll(ports);
        CloseHelper.closeAll(members, scratch);
    }
}
