package io.balsa.benchmarks.rig.peers;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.Function;

import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClientKeys;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.client.ClientPort;
import io.balsa.mmap.MmapConfig;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftNode;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Codec;
import org.HdrHistogram.Histogram;
import org.agrona.CloseHelper;

/**
 * Runs a member of Balsa with a client port. On request it times its own {@code submit}, so that a remote client is
 * compared with a caller in the same group, a moment later.
 *
 * <pre>
 *   request, one a TCP connection: int bytes of a command | long nanoseconds
 *   answer: the histogram of the latencies; nothing from a follower
 * </pre>
 */
final class ClientNode implements Closeable {
    static final ClientKey KEY = ClientKey.parse(BalsaMember.KEY_OF_ZEROS);
    static final Codec<byte[]> COMMANDS = Codec.of(Function.identity(), Function.identity());
    static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final RaftNode<Long> node;
    private final ClientPort port;
    private final ServerSocket control;

    ClientNode(int id, Setting setting) throws IOException {
        node = BalsaMember.described(id, setting, false, MmapConfig.defaults(),
            raft -> raft.snapshotEveryBytes(0).advertise(address(id)))
            .start(ExactlyOnce.of(new BalsaMember.Replica(new SmallMap(setting.counter(id))), Codec.LONG));
        port = ClientPort.on(address(id)).keys(ClientKeys.parse("rig " + KEY.text() + " submit"))
            .serve(node, COMMANDS, Codec.LONG).start();
        control = new ServerSocket(Ports.of(id, Ports.CONTROL), 1, InetAddress.getByName(Ports.host(id)));
        Thread.ofPlatform().daemon().name("control").start(this::serve);
        SnapshotRequests.follow(id, setting, () -> node.takeSnapshot().join());
    }

    /** Returns where clients find node {@code id}. */
    static String address(int id) {
        return Ports.address(id, 2);
    }

    private void serve() {
        while (!control.isClosed()) {
            try (Socket caller = control.accept()) {
                final DataInputStream request = new DataInputStream(caller.getInputStream());
                final int bytes = request.readInt();
                final long ns = request.readLong();
                if (node.status().role() == Role.LEADER) {
                    final Histogram latencies = submits(Command.all(bytes), ns);
                    final ByteBuffer answer = ByteBuffer.allocate(latencies.getNeededByteBufferCapacity());
                    caller.getOutputStream().write(answer.array(), 0, latencies.encodeIntoByteBuffer(answer));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private Histogram submits(Command[] commands, long ns) {
        final Histogram latencies = new Histogram(3);
        final long untilNs = System.nanoTime() + ns;
        for (int next = 0; System.nanoTime() - untilNs < 0; next++) {
            final long startNs = System.nanoTime();
            node.submit(commands[next % commands.length].bytes(), TIMEOUT).orElseThrow();
            latencies.recordValue(System.nanoTime() - startNs);
        }
        return latencies;
    }

    @Override
    public void close() {
        CloseHelper.closeAll(control, port, node);
    }
}
