package io.balsa.benchmarks.rig.peers;

import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.balsa.benchmarks.rig.load.Answers;
import io.balsa.benchmarks.rig.load.Await;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.Load;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.client.BalsaClient;
import io.balsa.raft.CommandStream;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import org.HdrHistogram.Histogram;
import org.agrona.CloseHelper;

/** Writes to three {@link ClientNode}s through one ordered stream of a {@link BalsaClient} with a key. */
final class ClientSubject implements Subject {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final List<Integer> IDS = IntStream.range(0, NODES).boxed().toList();

    private final Nodes nodes;
    private Answers answers;
    private BalsaClient client;
    private CommandStream<byte[], Long> stream;

    ClientSubject(Nodes nodes) {
        this.nodes = nodes;
    }

    @Override
    public void start(Answers answers) throws Exception {
        this.answers = answers;
        nodes.start();
        client = BalsaClient.of(IDS.stream().map(ClientNode::address).toList()).key(ClientNode.KEY).open();
        stream = client.stream(ClientNode.COMMANDS, Codec.LONG, TIMEOUT);
    }

    @Override
    public boolean propose(int slot, Command command) {
        tell(answers, slot, stream.submitAsync(command.bytes(), ClientNode.TIMEOUT));
        return true;
    }

    /** Passes on what becomes of a command of a stream. */
    @SuppressWarnings("FutureReturnValueIgnored") // it never completes exceptionally
    static void tell(Answers answers, int slot, CompletableFuture<SubmitOutcome<Long>> submitted) {
        submitted.thenAccept(outcome -> {
            if (outcome instanceof SubmitOutcome.Applied<Long>) {
                answers.done(slot);
            } else {
                answers.failed(slot, outcome.toString());
            }
        });
    }

    @Override
    public Optional<Load> writesAtLeader(int bytes) {
        return Optional.of(ns -> {
            final byte[] answer = time(leader(), bytes, ns);
            if (answer.length == 0) {
                throw new IllegalStateException("the leader has changed, or its submit has failed");
            }
            return Histogram.decodeFromByteBuffer(ByteBuffer.wrap(answer), 0);
        });
    }

    /** Also waits for a node that is starting: a kill before that would leave no majority. */
    @Override
    public int leader() throws InterruptedException {
        return Await.first(IDS, id -> {
            try {
                boolean leads = false;
                for (int node : IDS) {
                    leads |= time(node, Long.BYTES, 0).length > 0 && node == id;
                }
                return leads;
            } catch (IOException down) {
                return false;
            }
        }, "three nodes and their leader", PAUSE);
    }

    /** Returns the answer of a {@link ClientNode}. */
    private static byte[] time(int id, int bytes, long ns) throws IOException {
        try (Socket node = new Socket(Ports.host(id), Ports.of(id, Ports.CONTROL))) {
            node.setSoTimeout((int) TIMEOUT.plusNanos(ns).toMillis());
            node.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + Long.BYTES).putInt(bytes).putLong(ns).array());
            return node.getInputStream().readAllBytes();
        }
    }

    @Override
    public long otherCpuNs() {
        return nodes.otherCpuNs();
    }

    @Override
    public void close() throws IOException {
        CloseHelper.closeAll(stream, client);
        nodes.close();
    }
}
