package io.balsa.aeron.internal.seal;

import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.SealStatus;
import org.agrona.concurrent.NanoClock;

/** Makes the gate of each socket of one media driver, as its keys or their absence demand. */
public final class Gates {
    private final PortName.Directory ports;
    /** Whether the keys are client keys, each of which is valid for one stream only. */
    private final boolean sealsByStream;
    private final Drops drops;
    private final AtomicInteger switches = new AtomicInteger();
    private volatile Ring ring;
    /** The key of {@code ring}; empty also for client keys. */
    private Optional<ClusterKey> clusterKey = Optional.empty();
    private NanoClock clock = System::nanoTime;

    /** Holds the keys in use, if there are any, and whether unsealed datagrams are sent or accepted. */
    private record Ring(Optional<SealContext> context, boolean sendsSealed, boolean acceptsUnsealed) {
    }

    /**
     * Describes the gates of a process in a cluster.
     *
     * @param operator takes warnings, on the driver's thread
     */
    public Gates(Optional<ClusterKey> key, PortName.Directory ports, Consumer<String> operator) {
        this(ports, false, new Drops("cluster", nameOf(key), operator));
        clusterKey = key;
        ring = ringOf(key);
    }

    private Gates(PortName.Directory ports, boolean sealsByStream, Drops drops) {
        this.ports = ports;
        this.sealsByStream = sealsByStream;
        this.drops = drops;
    }

    private static String nameOf(Optional<ClusterKey> key) {
        return key.map(ClusterKey::fingerprints).orElse(SealStatus.NONE.key());
    }

    private Ring ringOf(Optional<ClusterKey> key) {
        return new Ring(key.map(HandshakeKey::of).map(this::contextOf), key.map(ClusterKey::sendsSealed).orElse(false),
            key.map(ClusterKey::acceptsUnsealed).orElse(true));
    }

    private SealContext contextOf(List<HandshakeKey> accepted) {
        final SealContext context = new SealContext(accepted, drops, () -> clock.nanoTime(), new SecureRandom(),
            new Session.Scratch(), Session.KEY_BUDGET);
        context.warmUp();
        return context;
    }

    /**
     * Returns the gates of a client or a client port. With a {@code keyName}, they pass nothing until a key is
     * {@link #admit admitted}.
     *
     * @param keyName a public name of the keys; empty for gates that pass unsealed datagrams, and those only
     */
    public static Gates forClientKeys(Optional<String> keyName, PortName.Directory ports, Consumer<String> operator) {
        final Gates gates =
            new Gates(ports, true, new Drops("client", keyName.orElse(SealStatus.NONE.key()), operator));
        gates.ring = new Ring(keyName.map(name -> gates.contextOf(new ArrayList<>())), keyName.isPresent(),
            keyName.isEmpty());
        return gates;
    }

    /**
     * Replaces the cluster key of all {@link #switchable} gates, from their next datagram on. The peers must be on
     * loopback, since other publications keep the size of datagrams that {@link #overhead} gave them. The key that is
     * in use changes nothing. One thread at a time may call this.
     */
    public void switchTo(Optional<ClusterKey> key) {
        if (key.equals(clusterKey)) {
            return;
        }
        clusterKey = key;
        ring = ringOf(key);
        switches.incrementAndGet();
        drops.rename(nameOf(key));
    }

    /** Returns a gate that takes a new one from {@code factory} after each {@link #switchTo}. */
    public Gate switchable(Supplier<Gate> factory) {
        return new SwitchedGate(switches::get, factory);
    }

    /**
     * Adds the client key with {@code secret}, whose holders may use {@code stream} and no other. The gates must have
     * been made with a {@code keyName}. Only the driver's thread may call this.
     */
    public void admit(int stream, byte[] secret) {
        ring.context.orElseThrow().keys().add(HandshakeKey.ofClient(stream, secret));
    }

    /**
     * Removes the client key of {@code stream}, and ends its sessions. Their ids stay taken until they are idle, so a
     * recorded handshake opens none of them again when the key returns. Only the driver's thread may call this.
     */
    public void revoke(int stream) {
        final List<HandshakeKey> keys = ring.context.orElseThrow().keys();
        keys.stream().filter(key -> key.stream() == stream).forEach(HandshakeKey::revoke);
        keys.removeIf(HandshakeKey::isRevoked);
    }

    /** Makes the gates read the driver's clock; called before the first gate is made. */
    public void follow(NanoClock driverClock) {
        clock = driverClock;
    }

    /**
     * Returns a new gate for a socket that sends to {@code address}. If {@code sendsSealed}, the gate initiates
     * handshakes and encrypts, under the first cluster key or under the client key of each stream. Otherwise it passes
     * only unencrypted datagrams.
     */
    public Gate sendingTo(InetSocketAddress address, Gate.Wire wire) {
        final Ring present = ring;
        if (!present.sendsSealed) {
            return new Gate.Unsealed(wire, drops);
        }
        final Function<SealContext, Initiator> initiator =
            keys -> new Initiator(keys, wire, name -> ports.expects(name, address), () -> ports.uses(address));
        return sealsByStream ? new KeyedInitiators(present.context.orElseThrow(), initiator)
            : initiator.apply(present.context.orElseThrow());
    }

    /**
     * Returns a new gate for a socket that listens at {@code bound}: a {@code Responder} if these gates use keys, and
     * otherwise a gate that passes only unencrypted datagrams.
     *
     * @param quietWire writes to the same socket as {@code wire}, but reports no failures; it sends the challenges
     */
    public Gate listeningAt(InetSocketAddress bound, Gate.Wire wire, Gate.Wire quietWire) {
        final Ring present = ring;
        return present.context.isPresent()
            ? new Responder(present.context.get(), wire, quietWire, ports.own(bound), present.acceptsUnsealed)
            : new Gate.Unsealed(wire, drops);
    }

    /** Returns the bytes that a gate adds to each datagram that it sends. */
    public int overhead() {
        return ring.sendsSealed ? Envelope.OVERHEAD : 0;
    }

    /** Returns the keys' public name and the drop counts of all gates. Any thread may call this. */
    public SealStatus status() {
        return drops.status();
    }

    /**
     * Returns a warning if {@code bound} is no loopback address and accepts unencrypted datagrams, and otherwise empty.
     * It is always empty for the gates of {@link #forClientKeys}.
     */
    public Optional<String> exposure(InetSocketAddress bound) {
        if (sealsByStream || !ring.acceptsUnsealed || bound.getAddress().isLoopbackAddress()) {
            return Optional.empty();
        }
        return Optional.of("UDP " + new Endpoint(bound.getAddress().getHostAddress(), bound.getPort())
            + " listens beyond loopback and demands no cluster key: every host that reaches it is trusted. "
            + (ring.context.isPresent() ? "Remove 'none' from the key once all processes send with the key"
                : "Give all processes a cluster key; see SECURITY.md"));
    }
}
