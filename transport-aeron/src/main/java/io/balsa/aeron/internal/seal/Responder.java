package io.balsa.aeron.internal.seal;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import org.agrona.collections.Int2ObjectHashMap;

/**
 * Decrypts what a listening port receives, and encrypts its replies. It keeps state only for a sender that has answered
 * a fresh challenge with the key, so neither strangers nor replayed datagrams take memory.
 */
final class Responder implements Gate {
    static final long CHALLENGE_LIFE_NS = TimeUnit.SECONDS.toNanos(5);
    /**
     * The silence after which a session is forgotten. A session must outlive its challenge: otherwise a repeated
     * CONFIRM would open it again, with counters at zero.
     */
    static final long IDLE_NS = 2 * CHALLENGE_LIFE_NS;
    private static final long SWEEP_NS = TimeUnit.SECONDS.toNanos(1);

    private final SealContext context;
    private final Wire wire;
    /** Sends challenges without reporting failures, because a replayed {@code HELLO} can name any source. */
    private final Wire quietWire;
    private final PortName name;
    private final boolean acceptsUnsealed;
    /**
     * A random value of this gate. Each challenge carries it, bound to the sender's address, so that a {@code CONFIRM}
     * is valid only at this gate and from that address.
     */
    private final Handshake.Nonce incarnation;
    private final long openedNs;
    private final Int2ObjectHashMap<Sender> bySession = new Int2ObjectHashMap<>();
    /** The newest session of each socket, which carries the replies. */
    private final Map<InetSocketAddress, Sender> byAddress = new HashMap<>();
    private long sweptNs;

    private static final class Sender {
        final Session session;
        final InetSocketAddress address;
        long heardNs;

        Sender(Session session, InetSocketAddress address, long heardNs) {
            this.session = session;
            this.address = address;
            this.heardNs = heardNs;
        }
    }

    Responder(SealContext context, Wire wire, Wire quietWire, PortName name, boolean acceptsUnsealed) {
        this.context = context;
        this.wire = wire;
        this.quietWire = quietWire;
        this.name = name;
        this.acceptsUnsealed = acceptsUnsealed;
        incarnation = Handshake.Nonce.draw(context.random());
        openedNs = context.clock().nanoTime();
    }

    /**
     * Encrypts and sends {@code datagram} in the session of {@code to}, and returns what {@code reply} does. It drops
     * the datagram if the session's key is revoked or may not use the stream. Without a session the datagram goes
     * unencrypted if {@code acceptsUnsealed}, and is otherwise dropped. A dropped datagram is reported as sent.
     */
    @Override
    public int send(ByteBuffer datagram, InetSocketAddress to) {
        final Sender sender = byAddress.get(to);
        if (sender != null) {
            // A NAT may have given this address to the holder of another key.
            return sender.session.mayCarry(datagram) ? reply(sender, datagram) : datagram.remaining();
        }
        return acceptsUnsealed ? wire.write(datagram, to) : datagram.remaining();
    }

    /**
     * Returns true for data that it has decrypted in place, and for an unencrypted datagram if {@code acceptsUnsealed}.
     * It answers handshakes itself. At most once in {@code SWEEP_NS}, it first forgets the sessions that have been
     * silent for over {@code IDLE_NS}.
     */
    @Override
    public boolean admit(ByteBuffer received, InetSocketAddress from) {
        final long nowNs = context.clock().nanoTime() - openedNs;
        if (nowNs - sweptNs >= SWEEP_NS) {
            sweptNs = nowNs;
            bySession.values().removeIf(sender -> nowNs - sender.heardNs > IDLE_NS);
            byAddress.values().removeIf(sender -> nowNs - sender.heardNs > IDLE_NS);
        }
        switch (Envelope.kind(received)) {
            case Envelope.DATA -> {
                return onData(received, from, nowNs);
            }
            case Envelope.UNSEALED -> {
                if (acceptsUnsealed) {
                    return true;
                }
                context.drops().add(DropReason.UNSEALED, from);
            }
            case Envelope.HELLO, Envelope.CONFIRM -> onHandshake(received, from, nowNs);
            default -> context.drops().add(DropReason.DAMAGED, from);
        }
        return false;
    }

    /** Returns whether this gate still holds a session for {@code address}, even one whose key has been revoked. */
    @Override
    public boolean hasProved(InetSocketAddress address) {
        return byAddress.containsKey(address);
    }

    /** Returns the number of sessions held, including silent ones that are not yet forgotten. */
    int sessions() {
        return bySession.size();
    }

    /**
     * Decrypts a data datagram in place and returns true, or counts it as dropped and returns false. The datagram must
     * come from the address that made its session. Success restarts the session's idle time.
     */
    private boolean onData(ByteBuffer received, InetSocketAddress from, long nowNs) {
        final Sender sender = bySession.get(Envelope.session(received));
        if (sender == null || !sender.address.equals(from)) {
            context.drops().add(DropReason.STALE, from);
            return false;
        }
        if (!context.open(sender.session, received, from)) {
            return false;
        }
        sender.heardNs = nowNs;
        return true;
    }

    /**
     * Answers a {@code HELLO} with a challenge, or handles a {@code CONFIRM}. A datagram that no known key has signed
     * counts as dropped. Like all times here, {@code nowNs} counts from {@code openedNs}.
     */
    private void onHandshake(ByteBuffer received, InetSocketAddress from, long nowNs) {
        for (final HandshakeKey key : context.keys()) {
            if (key.hasSigned(received)) {
                final Handshake handshake = Handshake.read(received);
                if (Envelope.kind(received) == Envelope.HELLO) {
                    final Handshake challenge = new Handshake(handshake.session(), handshake.initiator(),
                        incarnation.boundTo(from), nowNs, name);
                    quietWire.write(key.sign(challenge, Envelope.CHALLENGE), from);
                } else {
                    onConfirm(key, handshake, from, nowNs);
                }
                return;
            }
        }
        context.drops().add(received.position() == Handshake.LENGTH ? DropReason.WRONG_KEY : DropReason.DAMAGED, from);
    }

    /**
     * Creates the session that a valid {@code CONFIRM} asks for, unless it exists, and sends an empty reply. A new
     * session takes over the replies to {@code from}. The message is dropped as stale if this gate did not issue its
     * challenge to {@code from} within {@code CHALLENGE_LIFE_NS}, or if another handshake has its session id.
     */
    private void onConfirm(HandshakeKey key, Handshake handshake, InetSocketAddress from, long nowNs) {
        if (!handshake.responder().equals(incarnation.boundTo(from))
            || nowNs - handshake.issuedNs() > CHALLENGE_LIFE_NS) {
            context.drops().add(DropReason.STALE, from);
            return;
        }
        if (!bySession.containsKey(handshake.session())) {
            final Sender added = new Sender(context.newSession(key, handshake, Envelope.REPLY), from, nowNs);
            bySession.put(handshake.session(), added);
            byAddress.put(from, added);
        }
        final Sender sender = bySession.get(handshake.session());
        if (sender.address.equals(from) && sender.session.handshake().equals(handshake)) {
            reply(sender, ByteBuffer.allocate(0)); // also a second time: the first reply may be lost
        } else { // two senders drew one id, and the later one will draw again
            context.drops().add(DropReason.STALE, from);
        }
    }

    /**
     * Encrypts and sends {@code datagram}, and returns its length. Returns 0 if the socket is full or
     * {@code Session.canSeal} is false. In the latter case the silence makes the initiator begin another session.
     */
    private int reply(Sender sender, ByteBuffer datagram) {
        final int length = datagram.remaining();
        return sender.session.canSeal() && wire.write(sender.session.seal(datagram), sender.address) > 0 ? length : 0;
    }
}
