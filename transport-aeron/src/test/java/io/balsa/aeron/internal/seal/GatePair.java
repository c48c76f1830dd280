package io.balsa.aeron.internal.seal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;

import io.balsa.aeron.ClusterKey;
import org.agrona.concurrent.CachedNanoClock;

/** Joins an initiator and a responder by a network in memory that records everything. No socket is opened. */
final class GatePair {
    static final String OLD = "A".repeat(43) + "=";
    static final String NEW = "Q".repeat(43) + "=";
    static final InetSocketAddress SENDER = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    static final InetSocketAddress PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 2);

    final CachedNanoClock clock = new CachedNanoClock();
    final List<String> log = new ArrayList<>();
    final Drops drops = new Drops("cluster", "test", log::add);
    /** All that either end has written, whether or not its socket took it. */
    final List<byte[]> recorded = new ArrayList<>();
    final List<String> delivered = new ArrayList<>();
    final ArrayDeque<byte[]> inFlight = new ArrayDeque<>();
    Predicate<byte[]> socketTakes = datagram -> true;
    Gate.Wire quietWire = this::write;
    Initiator initiator;
    Responder responder;
    private final SplittableRandom random = new SplittableRandom(1);
    private final ByteBuffer received = ByteBuffer.allocate(Envelope.MAX_LENGTH);
    private final long keyBudget;

    GatePair(long keyBudget) {
        this.keyBudget = keyBudget;
        restartInitiator(OLD);
        restartResponder(OLD, PortName.LINK);
    }

    void restartInitiator(String key) {
        initiator = new Initiator(context(key), this::write, PortName.LINK::equals, () -> true);
    }

    void restartResponder(String key, PortName name) {
        responder = new Responder(context(key), this::write, quietWire, name, false);
    }

    int send(String text) {
        return initiator.send(UTF_8.encode(text), PORT);
    }

    /** Sends a text and a reply, and lets all arrive. */
    void exchange(String text) {
        send(text);
        settle();
        responder.send(UTF_8.encode("re " + text), SENDER);
        settle();
    }

    void settle() {
        while (!inFlight.isEmpty()) {
            deliver(inFlight.remove());
        }
    }

    void deliver(byte[] datagram) {
        final boolean back = kind(datagram) == Envelope.CHALLENGE || kind(datagram) == Envelope.REPLY;
        inject(back ? initiator : responder, datagram, back ? PORT : SENDER);
    }

    void injectAtBothEnds(byte[] datagram) {
        inject(initiator, datagram, PORT);
        inject(responder, datagram, SENDER);
    }

    void inject(Gate gate, byte[] datagram, InetSocketAddress from) {
        if (gate.admit(received.clear().put(datagram), from)) {
            delivered.add(UTF_8.decode(received.flip()).toString());
        }
    }

    static int kind(byte[] datagram) {
        return datagram[Envelope.PREFIX - 1];
    }

    private int write(ByteBuffer datagram, InetSocketAddress to) {
        final byte[] bytes = new byte[datagram.remaining()];
        datagram.get(bytes);
        recorded.add(bytes);
        return socketTakes.test(bytes) && inFlight.add(bytes) ? bytes.length : 0;
    }

    private SealContext context(String key) {
        return new SealContext(HandshakeKey.of(ClusterKey.parse(key)), drops, clock, random, new Session.Scratch(),
            keyBudget);
    }
}
