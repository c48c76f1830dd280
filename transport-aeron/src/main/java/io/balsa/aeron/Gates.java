package io.balsa.aeron;

import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.Optional;

import org.agrona.concurrent.NanoClock;

/** Makes the gate of each socket of one media driver, as the cluster key or its absence demands. */
final class Gates {
    private final PortName.Directory ports;
    private final boolean sendsSealed;
    private final boolean acceptsUnsealed;
    private final Drops drops;
    private final Optional<SealContext> context;
    private NanoClock clock = System::nanoTime;

    Gates(Optional<ClusterKey> key, PortName.Directory ports) {
        this.ports = ports;
        sendsSealed = key.map(ClusterKey::sendsSealed).orElse(false);
        acceptsUnsealed = key.map(ClusterKey::acceptsUnsealed).orElse(true);
        drops = new Drops(key.map(ClusterKey::fingerprints).orElse(SealStatus.NONE.key()), EmbeddedAeron::warn);
        context = key.map(present -> new SealContext(HandshakeKey.of(present), drops, () -> clock.nanoTime(),
            new SecureRandom(), new Session.Scratch(), Session.KEY_BUDGET));
        context.ifPresent(SealContext::warmUp);
    }

    /** Makes the gates read the driver's clock; called before the first gate is made. */
    void follow(NanoClock driverClock) {
        clock = driverClock;
    }

    Gate sendingTo(InetSocketAddress address, Gate.Wire wire) {
        return sendsSealed ? new Initiator(context.orElseThrow(), wire, name -> ports.expects(name, address),
            () -> ports.uses(address))
            : new Gate.Unsealed(wire, drops);
    }

    Gate listeningAt(InetSocketAddress bound, Gate.Wire wire, Gate.Wire quietWire) {
        return context.isPresent() ? new Responder(context.get(), wire, quietWire, ports.own(bound), acceptsUnsealed)
            : new Gate.Unsealed(wire, drops);
    }

    /** Returns the sizes that leave room for the envelope, where there is one. */
    BufferPlan fit(BufferPlan plan) {
        return sendsSealed ? plan.leavingRoomFor(Envelope.OVERHEAD) : plan;
    }

    /** Any thread may call this. */
    SealStatus status() {
        return drops.status();
    }

    /** Returns a warning where other hosts can use this port without a key. */
    Optional<String> exposure(InetSocketAddress bound) {
        if (!acceptsUnsealed || bound.getAddress().isLoopbackAddress()) {
            return Optional.empty();
        }
        return Optional.of("UDP " + new Endpoint(bound.getAddress().getHostAddress(), bound.getPort())
            + " listens beyond loopback and demands no cluster key: every host that reaches it is trusted. "
            + (context.isPresent() ? "Remove 'none' from the key once all processes send with the key"
                : "Give all processes a cluster key; see SECURITY.md"));
    }
}
