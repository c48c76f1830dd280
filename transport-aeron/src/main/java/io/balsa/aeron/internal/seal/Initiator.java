package io.balsa.aeron.internal.seal;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Encrypts what a socket sends to one listening port. It begins a {@link Handshake} when it has no session, when the
 * port is silent, and when a session key has used half of its budget; the former session serves until the next one is
 * answered. Aeron's heartbeats drive it, so it has no timer. A handshake consists of this end's {@code HELLO}, the
 * port's challenge, this end's {@code CONFIRM} and the port's empty reply.
 */
final class Initiator implements Gate {
    /**
     * The minimum time before a handshake message is repeated. It is below the 100 ms between Aeron's heartbeats, so
     * each heartbeat repeats an unanswered message.
     */
    static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** A live port answers sooner. One that is silent for this long may have lost the session in a restart. */
    static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(200);
    /** How long a {@code CONFIRM} is repeated before the handshake starts over. Aeron waits as long for an answer. */
    static final long CONFIRM_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    /** The capacity of {@code held}: one datagram for each stream that shares a socket. */
    private static final int MAX_HELD = 2;

    private final SealContext context;
    private final HandshakeKey key;
    private final Wire wire;
    private final Predicate<PortName> isExpected;
    /**
     * Tells whether the peer is still at this address. Aeron keeps a socket for a while after its peer has gone. The
     * answer only decides whether an unexpected port's challenge counts as misdirected or as stale.
     */
    private final BooleanSupplier isInUse;
    /** The last datagrams that found no session: Aeron would repeat them only after 100 ms. */
    private final ArrayDeque<ByteBuffer> held = new ArrayDeque<>();
    /** The handshake whose {@code HELLO} awaits its challenge, or null. */
    private Handshake hello;
    /** The session whose {@code CONFIRM} awaits its first reply, or null. */
    private Session next;
    /** The session in use, or null until this socket's first handshake is complete. */
    private Session current;
    /** When the first {@code CONFIRM} for {@code next} was sent. */
    private long confirmedNs;
    /** The earliest time at which {@code send} may send another handshake message. */
    private long retryNs;
    /** Whether {@code send} was called since the last authentic reply, first at {@code awaitedSinceNs}. */
    private boolean awaitsReply;
    private long awaitedSinceNs;
    /** Whether a challenge was accepted since the last {@code takeProgress}. */
    private boolean hasProgress;

    /**
     * Makes a gate that uses only the first key of {@code context}. It accepts a challenge only from a port whose name
     * satisfies {@code isExpected}.
     */
    Initiator(SealContext context, Wire wire, Predicate<PortName> isExpected, BooleanSupplier isInUse) {
        this.context = context;
        this.wire = wire;
        this.isExpected = isExpected;
        this.isInUse = isInUse;
        key = context.keys().getFirst();
        retryNs = context.clock().nanoTime();
    }

    /**
     * Encrypts and sends {@code datagram}, and advances the handshake if a new session is needed. Without a usable
     * session, it keeps the datagram in {@code held} and reports it as sent. If {@code held} is full, its oldest
     * datagram is dropped. Returns the unencrypted length, or 0 if the socket did not take the datagram.
     */
    @Override
    public int send(ByteBuffer datagram, InetSocketAddress to) {
        final long nowNs = context.clock().nanoTime();
        final int length = datagram.remaining();
        if (!awaitsReply) {
            awaitsReply = true;
            awaitedSinceNs = nowNs;
        }
        final boolean needsSession = current == null || current.needsRenewal() || nowNs - awaitedSinceNs >= SILENCE_NS;
        if (needsSession && nowNs - retryNs >= 0) {
            sendHandshake(to, nowNs);
        }
        if (current != null && current.canSeal()) {
            return wire.write(current.seal(datagram), to) > 0 ? length : 0;
        }
        if (held.size() == MAX_HELD) {
            held.remove();
        }
        held.add(ByteBuffer.allocate(length).put(datagram).flip());
        return length;
    }

    /**
     * Returns true only for an authentic, non-empty reply, which it decrypts in place. A challenge advances the
     * handshake, and other kinds are counted as dropped.
     */
    @Override
    public boolean admit(ByteBuffer received, InetSocketAddress from) {
        switch (Envelope.kind(received)) {
            case Envelope.REPLY -> {
                return onReply(received, from);
            }
            case Envelope.CHALLENGE -> onChallenge(received, from);
            case Envelope.UNSEALED -> context.drops().add(DropReason.UNSEALED, from);
            default -> context.drops().add(DropReason.DAMAGED, from);
        }
        return false;
    }

    @Override
    public boolean takeProgress() {
        final boolean had = hasProgress;
        hasProgress = false;
        return had;
    }

    /** Drops the session, which is bound to the former port, so that {@code held} keeps datagrams for the next. */
    @Override
    public void onNewSocket() {
        current = null;
    }

    /** Returns whether a handshake or a session of this end has this id. */
    boolean has(int session) {
        return (hello != null && hello.session() == session) || (next != null && next.handshake().session() == session)
            || (current != null && current.handshake().session() == session);
    }

    /** Returns whether the key of this gate has been revoked. */
    boolean isRevoked() {
        return key.isRevoked();
    }

    /**
     * Sends one handshake message, and sets {@code retryNs}. The message is {@code CONFIRM} if {@code next} exists and
     * is younger than {@code CONFIRM_TIMEOUT_NS}. Otherwise it is {@code HELLO}, of a new handshake if {@code hello} is
     * null.
     */
    private void sendHandshake(InetSocketAddress to, long nowNs) {
        retryNs = nowNs + RETRY_NS;
        if (next != null && nowNs - confirmedNs < CONFIRM_TIMEOUT_NS) {
            wire.write(key.sign(next.handshake(), Envelope.CONFIRM), to);
            return;
        }
        if (hello == null) {
            hello = Handshake.begin(context.random());
        }
        wire.write(key.sign(hello, Envelope.HELLO), to);
    }

    /**
     * Makes the session {@code next} from a challenge, and sends {@code CONFIRM}. It drops and counts a challenge that
     * has a wrong signature, does not answer {@code hello}, or names an unexpected port.
     */
    private void onChallenge(ByteBuffer received, InetSocketAddress from) {
        if (!key.hasSigned(received)) {
            context.drops().add(DropReason.DAMAGED, from);
            return;
        }
        final Handshake challenge = Handshake.read(received);
        if (hello == null || !hello.initiator().equals(challenge.initiator())) {
            context.drops().add(DropReason.STALE, from);
        } else if (!isExpected.test(challenge.port())) {
            context.drops().add(isInUse.getAsBoolean() ? DropReason.MISDIRECTED : DropReason.STALE, from);
        } else {
            hello = null; // a second session from the same challenge would repeat keys and nonces
            next = context.newSession(key, challenge, Envelope.DATA);
            confirmedNs = context.clock().nanoTime();
            hasProgress = true;
            sendHandshake(from, confirmedNs);
        }
    }

    /**
     * Decrypts a reply, and returns whether it holds a datagram for Aeron. The first reply of {@code next} makes that
     * session current, and sends the datagrams in {@code held}. It drops and counts a reply that belongs to neither
     * {@code next} nor {@code current}, or that its session rejects. Any other reply clears {@code awaitsReply}, even
     * an empty one, for which the result is false.
     */
    private boolean onReply(ByteBuffer received, InetSocketAddress from) {
        final int id = Envelope.session(received);
        final boolean isFirst = next != null && next.handshake().session() == id;
        final Session session = isFirst ? next : current;
        if (session == null || session.handshake().session() != id) {
            context.drops().add(DropReason.STALE, from);
            return false;
        }
        if (!context.open(session, received, from)) {
            return false;
        }
        awaitsReply = false;
        if (isFirst) {
            current = session;
            next = null;
            while (!held.isEmpty()) {
                wire.write(current.seal(held.remove()), from);
            }
        }
        return received.position() > 0;
    }
}
