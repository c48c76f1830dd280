package io.balsa.kv;

import static io.balsa.harness.Poll.PATIENCE;
import static io.balsa.kv.store.Commands.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import io.balsa.harness.Poll;
import io.balsa.kv.server.RespSocket;
import io.balsa.raft.testkit.linearizability.LinearizabilityChecker;
import io.balsa.raft.testkit.linearizability.Recorder;
import io.balsa.raft.testkit.linearizability.Register;
import io.balsa.raft.testkit.linearizability.Verdict;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the reads that each of five processes serves from its own state, while leaders are paused and cut off
 * ({@code -Drounds} of three faults). Stale reads beside the same writes must fail the same check.
 */
@Tag("processes")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class FollowerReadsIT {
    private static final int ROUNDS = Integer.getInteger("rounds", 5);
    /** With five, a leader that is cut off can keep a follower that goes on asking it. */
    private static final int NODES = 5;
    private static final long PACE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int CALLS_PER_STEP = 20;
    private static final String KEY = "register";

    @TempDir
    private Path dir;

    private final Readers anywhere = new Readers("ANYWHERE");
    private final Readers stale = new Readers("STALE");
    private final AtomicLong written = new AtomicLong();
    private final List<Future<?>> clients = new ArrayList<>();
    private volatile boolean stop;

    @Test
    void readsAnywhereAreLinearizableAndStaleReadsAreNot() throws Exception {
        try (ExecutorService threads = Executors.newCachedThreadPool();
             ProcessCluster cluster = new ProcessCluster(NODES, dir);
             PartitionedNetwork network = new PartitionedNetwork(cluster.raftAddresses())) {
            for (int node = 0; node < NODES; node++) {
                cluster.start(node, "--bind", network.bindAddress(node));
            }
            cluster.awaitNewestLevel(PATIENCE);
            clients.add(threads.submit(() -> write(cluster)));
            for (int node = 0; node < NODES; node++) {
                final int at = node;
                clients.add(threads.submit(() -> anywhere.readOn(cluster, at)));
                clients.add(threads.submit(() -> stale.readOn(cluster, at)));
            }
            try {
                for (int round = 0; round < ROUNDS; round++) {
                    pauseLeader(cluster);
                    cutOffLeader(cluster, network, false);
                    cutOffLeader(cluster, network, true);
                }
                awaitHealth(cluster);
            } finally {
                stop = true;
            }
            for (final Future<?> client : clients) {
                client.get();
            }
        }
        anywhere.verdict().require();
        assertInstanceOf(Verdict.NotLinearizable.class, stale.verdict());
        System.out.println(3 * ROUNDS + " faults, " + written + " writes; reads by node: " + anywhere.served
            + " linearizable, " + stale.served + " stale and not linearizable");
    }

    /** The paused leader finds a read in its socket when it wakes, at which time it still believes that it leads. */
    private void pauseLeader(ProcessCluster cluster) throws IOException, InterruptedException {
        final int leader = awaitHealth(cluster);
        try (RespSocket socket = anywhere.connect(cluster, leader)) {
            cluster.signal(leader, "STOP");
            awaitWrites();
            final int read = anywhere.send(socket, leader);
            cluster.signal(leader, "CONT");
            anywhere.receive(socket, leader, read);
        }
    }

    private void cutOffLeader(ProcessCluster cluster, PartitionedNetwork network, boolean withFollower)
        throws IOException {
        final int leader = awaitHealth(cluster);
        final int asked = withFollower ? (leader + 1) % NODES : leader;
        network.cutOff(Set.copyOf(List.of(leader, asked)));
        awaitWrites();
        assertTrue(stale.readOnce(cluster, asked), "a stale read needs no majority");
        assertFalse(anywhere.readOnce(cluster, asked), "a linearizable read does");
        network.heal();
    }

    /** Waits until every node serves linearizable reads, and returns the leader. */
    private int awaitHealth(ProcessCluster cluster) throws IOException {
        for (int node = 0; node < NODES; node++) {
            final int at = node;
            final long goal = anywhere.served.get(at) + CALLS_PER_STEP;
            await("reads at node " + at, () -> anywhere.served.get(at) >= goal);
        }
        return cluster.awaitLeader(PATIENCE).node();
    }

    private void awaitWrites() {
        final long goal = written.get() + CALLS_PER_STEP;
        await("writes at another leader", () -> written.get() >= goal);
    }

    private void await(String what, BooleanSupplier condition) {
        Poll.await(what, () -> {
            clients.stream().filter(Future::isDone).findAny().ifPresent(client -> {
                throw new AssertionError("a client failed", client.exceptionNow());
            });
            return condition.getAsBoolean();
        });
    }

    private void write(ProcessCluster cluster) {
        try (KvClient client = KvClient.connect(cluster.respAddresses(), PATIENCE)) {
            while (!stop) {
                final Register.Write<String> write = new Register.Write<>(Long.toString(written.get()));
                final int besideAnywhere = anywhere.recorder.invoked(NODES, write);
                final int besideStale = stale.recorder.invoked(NODES, write);
                client.set(bytes(KEY), bytes(write.value()));
                anywhere.recorder.returned(besideAnywhere, new Register.Written<>());
                stale.recorder.returned(besideStale, new Register.Written<>());
                written.incrementAndGet();
                LockSupport.parkNanos(PACE_NS);
            }
        }
    }

    /** The reads of one kind, and their history with all writes. */
    private final class Readers {
        private final String reading;
        private final Recorder<Register.Request<String>, Register.Reply<String>> recorder =
            new Recorder<>(System::nanoTime);
        private final AtomicLongArray served = new AtomicLongArray(NODES);

        Readers(String reading) {
            this.reading = reading;
        }

        /** Opens a direct connection: the node cannot pass its reads on. */
        RespSocket connect(ProcessCluster cluster, int node) throws IOException {
            final RespSocket socket = new RespSocket(cluster.respPort(node));
            assertEquals("+OK", socket.ask("BALSA.DIRECT"));
            assertEquals("+OK", socket.ask("BALSA.READS", reading));
            return socket;
        }

        Void readOn(ProcessCluster cluster, int node) throws IOException {
            try (RespSocket socket = connect(cluster, node)) {
                while (!stop) {
                    receive(socket, node, send(socket, node));
                    LockSupport.parkNanos(PACE_NS);
                }
            }
            return null;
        }

        boolean readOnce(ProcessCluster cluster, int node) throws IOException {
            try (RespSocket socket = connect(cluster, node)) {
                return receive(socket, node, send(socket, node));
            }
        }

        int send(RespSocket socket, int node) throws IOException {
            final int read = recorder.invoked(node, new Register.Read<>());
            socket.add("GET", KEY).send();
            return read;
        }

        /** Returns whether the read was served. */
        boolean receive(RespSocket socket, int node, int read) throws IOException {
            final String reply = socket.read(1).getFirst().toString();
            if (reply.startsWith("-NOTLEADER") || reply.startsWith("-UNAVAILABLE")) {
                recorder.failed(read);
                return false;
            }
            assertTrue(reply.matches("absent|\\d+"), reply);
            recorder.returned(read, new Register.Value<>(Optional.of(reply).filter(value -> !value.equals("absent"))));
            served.incrementAndGet(node);
            return true;
        }

        Verdict verdict() {
            return LinearizabilityChecker.of(new Register<String>()).check(recorder.history());
        }
    }
}
