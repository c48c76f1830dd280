package io.balsa.aeron.internal.seal;

import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.Consumer;

import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.SealStatus;
import org.agrona.concurrent.NanoClock;

/** Makes the gate of each socket of one media driver, as the cluster key or its absence demands. */
public final class Gates {
    private final PortName.Directory ports;
    private final boolean sendsSealed;
    private final boolean acceptsUnsealed;
    private final Drops drops;
    private final Optional<SealContext> context;
    private NanoClock clock = System::nanoTime;

    /** @param operator takes warnings, on the driver's thread */
    public Gates(Optional<ClusterKey> key, PortName.Directory ports, Consumer<String> operator) {
        this.ports = ports;
        sendsSealed = key.map(ClusterKey::sendsSealed).orElse(false);
        acceptsUnsealed = key.map(ClusterKey::acceptsUnsealed).orElse(true);
        drops = new Drops(key.map(ClusterKey::fingerprints).orElse(SealStatus.NONE.key()), operator);
        context = key.map(present -> new SealContext(HandshakeKey.of(present), drops, () -> clock.nanoTime(),
            new SecureRandom(), new Session.Scratch(), Session.KEY_BUDGET));
        context.ifPresent(SealContext::warmUp);
    }

    /** Makes the gates read the driver's clock; called before the first gate is made. */
    public void follow(NanoClock driverClock) {
        clock = driverClock;
    }

    public Gate sendingTo(InetSocketAddress address, Gate.Wire wire) {
        return sendsSealed ? new Initiator(context.orElseThrow(), wire, name -> ports.expects(name, address),
            () -> ports.uses(address))
            : new Gate.Unsealed(wire, drops);
    }

    public Gate listeningAt(InetSocketAddress bound, Gate.Wire wire, Gate.Wire quietWire) {
        return context.isPresent() ? new Responder(context.get(), wire, quietWire, ports.own(bound), acceptsUnsealed)
            : new Gate.Unsealed(wire, drops);
    }

    /** Returns the bytes that a gate adds to each datagram that it sends. */
    public int overhead() {
        return sendsSealed ? Envelope.OVERHEAD : 0;
    }

    /** Any thread may call this. */
    public SealStatus status() {
        return drops.status();
    }

    /** Returns a warning where other hosts can use this port without a key. */
    public Optional<String> exposure(InetSocketAddress bound) {
        if (!acceptsUnsealed || bound.getAddress().isLoopbackAddress()) {
            return Optional.empty();
        }
        return Optional.of("UDP " + new Endpoint(bound.getAddress().getHostAddress(), bound.getPort())
            + " listens beyond loopback and demands no cluster key: every host that reaches it is trusted. "
            + (context.isPresent() ? "Remove 'none' from the key once all processes send with the key"
                : "Give all processes a cluster key; see SECURITY.md"));
    }
}
