package io.balsa.client;

import static io.balsa.harness.Poll.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import com.sun.management.ThreadMXBean;
import io.balsa.harness.Child;
import io.balsa.harness.Jvm;
import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandStream;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.FreePorts;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints and bounds what the processes of a client, a leader and a follower allocate for a command of a remote stream.
 * The bounds are loose, since the sizes of the batches depend on timing.
 */
@Tag("soak")
class RemoteAllocationSoakIT {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final Codec<byte[]> BYTES = Codec.of(bytes -> bytes, bytes -> bytes);
    private static final int COMMAND_BYTES = 24;
    /** Each of the three members takes two UDP ports, and the client port follows them. */
    private static final int CLIENT_PORT_OFFSET = 6;

    private final int firstPort = FreePorts.neighbours(CLIENT_PORT_OFFSET + 1);
    @TempDir
    private Path dir;

    private enum Load {
        BATCHED(1024, 500_000, 1_000), SINGLE(1, 10_000, 10_000);

        private final int inFlight;
        private final int commands;
        private final long maxBytes;

        Load(int inFlight, int commands, long maxBytes) {
            this.inFlight = inFlight;
            this.commands = commands;
            this.maxBytes = maxBytes;
        }
    }

    @Test
    void aCommandStaysWithinItsBoundInEachProcess() throws IOException, InterruptedException {
        try (Child leader = start(Member.class, 0, dir.resolve("0"));
             Child follower = start(Member.class, 1, dir.resolve("1"));
             Child other = start(Member.class, 2, dir.resolve("2"));
             Child client = start(Caller.class)) {
            final List<Child> all = List.of(client, leader, follower, other);
            for (final Load load : Load.values()) {
                final long[] warm = allocatedAfter(load, all);
                final long[] bytes = allocatedAfter(load, all);
                for (int place = 0; place < bytes.length; place++) {
                    bytes[place] = (bytes[place] - warm[place]) / load.commands;
                }
                final String line = load.inFlight + " in flight, bytes for a command: client " + bytes[0] + ", leader "
                    + bytes[1] + ", followers " + bytes[2] + " and " + bytes[3];
                System.out.println(line);
                for (final long each : bytes) {
                    assertTrue(each <= load.maxBytes, line);
                }
            }
            for (final Child child : all) { // a killed process would leave its buffers in /dev/shm
                child.endInput();
                assertEquals(0, child.awaitExit());
            }
        }
    }

    /** Starts a JVM with the optimising compiler, whose escape analysis a service has too. */
    private Child start(Class<?> main, Object... arguments) throws IOException {
        return Jvm.withFlags(main, "-XX:TieredStopAtLevel=4", "-XX:+UseG1GC", "-Xmx256m").with(firstPort)
            .with(arguments).errorsTo(Redirect.INHERIT).start();
    }

    /** Has the first process send the load, and then returns the bytes that each has allocated since its start. */
    private static long[] allocatedAfter(Load load, List<Child> processes) throws IOException {
        final long[] bytes = new long[processes.size()];
        for (int place = 0; place < bytes.length; place++) {
            processes.get(place).send(load.name());
            final String line = processes.get(place).output().readLine();
            assertNotNull(line, "process " + place + " has ended; see its stderr");
            bytes[place] = Long.parseLong(line);
        }
        return bytes;
    }

    /** Runs the step for each load that stdin names, and then prints the bytes that this process has allocated. */
    private static void reportAfter(Consumer<Load> step) throws IOException {
        try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                step.accept(Load.valueOf(line));
                System.out.println(THREADS.getTotalThreadAllocatedBytes());
            }
        }
    }

    private static String address(String[] args, int offset) {
        return "127.0.0.1:" + (Integer.parseInt(args[0]) + offset);
    }

    /** Counts commands in a reused reply. Member 0 leads, and has the client port. */
    static final class Member {
        @SuppressWarnings("try") // the port only has to be open
        public static void main(String[] args) throws IOException {
            final int id = Integer.parseInt(args[1]);
            final Map<Integer, String> members = Map.of(0, address(args, 0), 1, address(args, 2), 2, address(args, 4));
            final UnsafeBuffer count = new UnsafeBuffer(new byte[Long.BYTES]);
            final StateMachine<byte[]> machine = (index, term, command, offset, length) -> {
                count.putLong(0, count.getLong(0) + 1);
                return count.byteArray();
            };
            final BalsaNode member = BalsaNode.of(id, members, Path.of(args[2])).bootstrap(true)
                .raft(raft -> keepLeader(id, raft));
            try (RaftNode<byte[]> node = member.start(ExactlyOnce.of(machine, BYTES));
                 ClientPort port = id != 0 ? null
                     : ClientPort.on(address(args, CLIENT_PORT_OFFSET)).serve(node, BYTES, BYTES).start()) {
                // The read waits until this member has applied the load.
                reportAfter(load -> assertEquals(id == 0, node.read(() -> node.leadership().leads(), PATIENCE)));
            }
        }

        private static void keepLeader(int id, RaftConfig.Builder raft) {
            if (id == 0) {
                raft.checkQuorum(false);
            } else {
                raft.heartbeatInterval(raft.build().heartbeatInterval()).electionTimeout(Duration.ofSeconds(15));
            }
        }
    }

    /** Sends loads, and checks each reply. It reuses its command, so that the count is the client's own. */
    static final class Caller {
        private static final UnsafeBuffer REPLY = new UnsafeBuffer();

        private static long answered;

        public static void main(String[] args) throws IOException {
            try (BalsaClient client = BalsaClient.of(List.of(address(args, CLIENT_PORT_OFFSET))).open();
                 CommandStream<byte[], byte[]> stream = client.stream(BYTES, BYTES, PATIENCE)) {
                reportAfter(load -> send(load, stream));
            }
        }

        private static void send(Load load, CommandStream<byte[], byte[]> stream) {
            final byte[] command = new byte[COMMAND_BYTES];
            final Queue<CompletableFuture<SubmitOutcome<byte[]>>> inFlight = new ArrayDeque<>(load.inFlight);
            for (int sent = 0; sent < load.commands; sent++) {
                if (inFlight.size() == load.inFlight) {
                    check(inFlight.remove());
                }
                inFlight.add(stream.submitAsync(command, PATIENCE));
            }
            inFlight.forEach(Caller::check);
        }

        private static void check(CompletableFuture<SubmitOutcome<byte[]>> outcome) {
            answered++;
            REPLY.wrap(outcome.join().orElseThrow());
            assertEquals(answered, REPLY.getLong(0));
        }
    }
}
