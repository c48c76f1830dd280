package io.balsa.aeron.internal.seal;

import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.SealStatus;
import org.agrona.concurrent.NanoClock;

/** Makes the gate of each socket of one media driver, as its keys or their absence demand. */
public final class Gates {
    private final PortName.Directory ports;
    /** Whether the keys are client keys, each of which is valid for one stream only. */
    private final boolean sealsByStream;
    private final boolean sendsSealed;
    private final boolean acceptsUnsealed;
    private final Drops drops;
    private final Optional<SealContext> context;
    private NanoClock clock = System::nanoTime;

    /**
     * Describes the gates of a process in a cluster.
     *
     * @param operator takes warnings, on the driver's thread
     */
    public Gates(Optional<ClusterKey> key, PortName.Directory ports, Consumer<String> operator) {
        this(ports, key.map(HandshakeKey::of), false, key.map(ClusterKey::sendsSealed).orElse(false),
            key.map(ClusterKey::acceptsUnsealed).orElse(true),
            new Drops("cluster", key.map(ClusterKey::fingerprints).orElse(SealStatus.NONE.key()), operator));
    }

    private Gates(PortName.Directory ports, Optional<List<HandshakeKey>> keys, boolean sealsByStream,
                  boolean sendsSealed, boolean acceptsUnsealed, Drops drops) {
        this.ports = ports;
        this.sealsByStream = sealsByStream;
        this.sendsSealed = sendsSealed;
        this.acceptsUnsealed = acceptsUnsealed;
        this.drops = drops;
        context = keys.map(accepted -> new SealContext(accepted, drops, () -> clock.nanoTime(), new SecureRandom(),
            new Session.Scratch(), Session.KEY_BUDGET));
        context.ifPresent(SealContext::warmUp);
    }

    /**
     * Returns the gates of a client or a client port. With a {@code keyName}, they pass nothing until a key is
     * {@link #admit admitted}.
     *
     * @param keyName a public name of the keys; empty for gates that pass unsealed datagrams, and those only
     */
    public static Gates forClientKeys(Optional<String> keyName, PortName.Directory ports, Consumer<String> operator) {
        return new Gates(ports, keyName.map(name -> new ArrayList<>()), true, keyName.isPresent(), keyName.isEmpty(),
            new Drops("client", keyName.orElse(SealStatus.NONE.key()), operator));
    }

    /**
     * Adds the client key with {@code secret}, whose holders may use {@code stream} and no other. The gates must have
     * been made with a {@code keyName}. Only the driver's thread may call this.
     */
    public void admit(int stream, byte[] secret) {
        context.orElseThrow().keys().add(HandshakeKey.ofClient(stream, secret));
    }

    /**
     * Removes the client key of {@code stream}, and ends its sessions. Their ids stay taken until they are idle, so a
     * recorded handshake opens none of them again when the key returns. Only the driver's thread may call this.
     */
    public void revoke(int stream) {
        final List<HandshakeKey> keys = context.orElseThrow().keys();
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
        if (!sendsSealed) {
            return new Gate.Unsealed(wire, drops);
        }
        final Function<SealContext, Initiator> initiator =
            keys -> new Initiator(keys, wire, name -> ports.expects(name, address), () -> ports.uses(address));
        return sealsByStream ? new KeyedInitiators(context.orElseThrow(), initiator)
            : initiator.apply(context.orElseThrow());
    }

    /**
     * Returns a new gate for a socket that listens at {@code bound}: a {@code Responder} if these gates use keys, and
     * otherwise a gate that passes only unencrypted datagrams.
     *
     * @param quietWire writes to the same socket as {@code wire}, but reports no failures; it sends the challenges
     */
    public Gate listeningAt(InetSocketAddress bound, Gate.Wire wire, Gate.Wire quietWire) {
        return context.isPresent() ? new Responder(context.get(), wire, quietWire, ports.own(bound), acceptsUnsealed)
            : new Gate.Unsealed(wire, drops);
    }

    /** Returns the bytes that a gate adds to each datagram that it sends. */
    public int overhead() {
        return sendsSealed ? Envelope.OVERHEAD : 0;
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
        if (sealsByStream || !acceptsUnsealed || bound.getAddress().isLoopbackAddress()) {
            return Optional.empty();
        }
        return Optional.of("UDP " + new Endpoint(bound.getAddress().getHostAddress(), bound.getPort())
            + " listens beyond loopback and demands no cluster key: every host that reaches it is trusted. "
            + (context.isPresent() ? "Remove 'none' from the key once all processes send with the key"
                : "Give all processes a cluster key; see SECURITY.md"));
    }
}
