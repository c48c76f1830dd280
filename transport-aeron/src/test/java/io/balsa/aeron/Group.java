package io.balsa.aeron;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

import io.balsa.aeron.internal.driver.EmbeddedAeron;
import io.balsa.harness.Poll;
import io.balsa.raft.spi.Transport;
import org.agrona.concurrent.UnsafeBuffer;

/** Nodes of one group in this JVM, all turned by the test's thread. */
final class Group implements AutoCloseable {
    /** The nodes work only while they are turned, so a wait parks after many turns. */
    private static final int TURNS_IN_A_ROW = 200;
    private static final int POLL_LIMIT = 16;
    /** For what was offered too often to arrive. */
    private static final long SETTLING_MS = 20;

    final Map<Integer, Endpoint> members;
    final List<AeronTransport> nodes = new ArrayList<>();
    private final Path directory;
    private final UnaryOperator<AeronConfig> options;
    private final EmbeddedAeron.Tuning tuning;
    long[] heard;

    private Group(Map<Integer, Endpoint> members, Path directory, UnaryOperator<AeronConfig> options,
                  EmbeddedAeron.Tuning tuning) {
        this.members = members;
        this.directory = directory;
        this.options = options;
        this.tuning = tuning;
        heard = new long[members.size()];
    }

    static Group start(int count, Path directory, UnaryOperator<AeronConfig> options) {
        return start(count, directory, options, new TestClock());
    }

    static Group start(int count, Path directory, UnaryOperator<AeronConfig> options, EmbeddedAeron.Tuning tuning) {
        final Group group = new Group(Loopback.members(count), directory, options, tuning);
        try {
            for (int id = 0; id < count; id++) {
                group.open(id);
            }
        } catch (RuntimeException e) {
            group.close();
            throw e;
        }
        return group;
    }

    private AeronTransport open(int id) {
        nodes.add(AeronTransport.open(options.apply(Loopback.config(id, members, directory)), InetAddress::getByName,
            tuning));
        return node(id);
    }

    /** Starts one more node, which knows all others; they do not know it. */
    AeronTransport join(String host) {
        final int id = nodes.size();
        members.put(id, new Endpoint(host, Loopback.members(1).get(0).port()));
        heard = Arrays.copyOf(heard, id + 1);
        return open(id);
    }

    AeronTransport node(int id) {
        return nodes.get(id);
    }

    void turn() {
        for (int id = 0; id < nodes.size(); id++) {
            nodes.get(id).doWork();
            heard[id] += nodes.get(id).poll((buffer, offset, length) -> {}, POLL_LIMIT);
        }
    }

    void turnUntil(String what, BooleanSupplier happened) {
        turnUntil(what, happened, this::turn);
    }

    /** Repeats a turn of some transports until the event has happened. */
    static void turnUntil(String what, BooleanSupplier happened, Runnable turn) {
        Poll.await(what, () -> {
            for (int i = 0; i < TURNS_IN_A_ROW; i++) {
                if (happened.getAsBoolean()) {
                    return true;
                }
                turn.run();
            }
            return false;
        });
    }

    /** Turns the nodes for so long on their clock, and many times however slow the machine is. */
    void turnFor(long milliseconds) {
        final TestClock clock = new TestClock();
        final long endNs = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(milliseconds);
        for (int turns = 0; clock.nanoTime() - endNs < 0 || turns < TURNS_IN_A_ROW; turns++) {
            turn();
        }
    }

    /** Offers frames to node 1 until it hears one, and returns how many that poll delivered. */
    static int awaitHeard(AeronTransport sender, AeronTransport receiver, int stream, Runnable eachTurn) {
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[64]);
        final int[] heard = {0};
        turnUntil("node 1 hears stream " + stream, () -> heard[0] > 0, () -> {
            sender.offer(1, stream, frame, 0, frame.capacity());
            eachTurn.run();
            sender.doWork();
            receiver.doWork();
            heard[0] = receiver.poll((buffer, offset, length) -> {}, POLL_LIMIT);
        });
        return heard[0];
    }

    void connect() {
        connect(Transport.STREAMS);
    }

    /**
     * Until every node has heard every other on the first {@code streams} streams. Offers again and again: a frame
     * accepted for a connection that is about to time out never comes.
     */
    void connect(int streams) {
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[64]);
        for (int from = 0; from < nodes.size(); from++) {
            for (int to = 0; to < nodes.size(); to++) {
                for (int stream = 0; stream < streams && from != to; stream++) {
                    final AeronTransport sender = node(from);
                    final int peer = to;
                    final int on = stream;
                    final long before = heard[to];
                    final boolean[] accepted = {false}; // else it may be a late frame of another stream that is heard
                    turnUntil(to + " hears " + from + " on stream " + stream, () -> {
                        accepted[0] |= sender.offer(peer, on, frame, 0, frame.capacity()) == Transport.ACCEPTED;
                        return accepted[0] && heard[peer] > before;
                    });
                }
            }
        }
        turnFor(SETTLING_MS);
    }

    @Override
    public void close() {
        nodes.forEach(AeronTransport::close);
    }
}
