package io.balsa.aeron;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.balsa.raft.spi.Transport;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/** Runs two members as on two hosts, on a clock that each turn advances. Member 0 sends through a {@link Relay}. */
final class RelayedPair implements AutoCloseable {
    static final int MTU = 576;
    static final long TURN_NS = 100_000;

    final Relay relay;
    final List<AeronTransport> nodes = new ArrayList<>();
    /** The frames that either member has received. */
    final List<byte[]> received = new ArrayList<>();
    long nowNs = System.nanoTime();

    RelayedPair(Path directory, boolean isSealed) throws IOException {
        final Map<Integer, Endpoint> members = Loopback.members(2);
        relay = new Relay(members.get(1));
        final Map<Integer, Endpoint> relayed = new TreeMap<>(members);
        relayed.put(1, Endpoint.parse(relay.address()));
        final ClusterKey key = ClusterKey.generate();
        for (int id = 0; id < 2; id++) {
            final AeronConfig.Builder config = Loopback.config(id, id == 0 ? relayed : members, directory).toBuilder()
                .directoryBase(directory).profile(Profile.SMALL).mtu(MTU);
            nodes.add(AeronTransport.open((isSealed ? config.clusterKey(key) : config).build(), InetAddress::getByName,
                new Stepped()));
        }
    }

    void offer(int from, int stream, byte[] frame) {
        Group.turnUntil("the frame is taken", () -> Transport.ACCEPTED == nodes.get(from).offer(1 - from, stream,
            new UnsafeBuffer(frame), 0, frame.length), this::turn);
    }

    /** Sends one frame, and returns the next that arrives. */
    byte[] transfer(int from, int stream, byte[] frame) {
        offer(from, stream, frame);
        return next();
    }

    byte[] next() {
        Group.turnUntil("a frame arrives", () -> !received.isEmpty(), this::turn);
        return received.removeFirst();
    }

    void turn() {
        nowNs += TURN_NS;
        for (final AeronTransport node : nodes) {
            node.doWork();
            relay.turn();
            node.poll((buffer, offset, length) -> {
                received.add(new byte[length]);
                buffer.getBytes(offset, received.getLast());
            }, Integer.MAX_VALUE);
        }
    }

    @Override
    public void close() throws IOException {
        CloseHelper.closeAll(nodes);
        relay.close();
    }

    private final class Stepped extends BetweenHosts {
        @Override
        public void apply(MediaDriver.Context driver, Aeron.Context client) {
            driver.nanoClock(() -> nowNs);
            client.nanoClock(() -> nowNs);
        }
    }
}
