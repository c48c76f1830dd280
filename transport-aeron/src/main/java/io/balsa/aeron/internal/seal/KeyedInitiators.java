package io.balsa.aeron.internal.seal;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.Function;

import org.agrona.collections.Int2ObjectHashMap;

/**
 * Seals each stream of one sending socket under the client key that owns the stream, with one {@link Initiator} for
 * each. One key for the socket would not do: Aeron has one socket for an address, and a client may name the address of
 * another key's client as its own.
 */
final class KeyedInitiators implements Gate {
    private final SealContext context;
    private final Function<SealContext, Initiator> newInitiator;
    private final Int2ObjectHashMap<Initiator> byStream = new Int2ObjectHashMap<>();

    KeyedInitiators(SealContext context, Function<SealContext, Initiator> newInitiator) {
        this.context = context;
        this.newInitiator = newInitiator;
    }

    /**
     * Sends {@code datagram} through the initiator of its stream, which is created if it is missing or its key was
     * revoked. If no key owns the stream, the datagram is dropped and reported as sent.
     */
    @Override
    public int send(ByteBuffer datagram, InetSocketAddress to) {
        final int stream = StreamIds.of(datagram, datagram.position(), datagram.remaining());
        final Initiator known = byStream.get(stream);
        if (known != null && !known.isRevoked()) {
            return known.send(datagram, to);
        }
        byStream.remove(stream);
        for (final HandshakeKey key : context.keys()) {
            if (key.stream() == stream) {
                final Initiator added = newInitiator.apply(context.withOnly(key));
                byStream.put(stream, added);
                return added.send(datagram, to);
            }
        }
        return datagram.remaining();
    }

    /**
     * Passes {@code received} to the initiator that has its session id, and returns that initiator's result. An
     * unencrypted datagram, or one of an unknown session, is dropped and counted.
     */
    @Override
    public boolean admit(ByteBuffer received, InetSocketAddress from) {
        if (Envelope.kind(received) == Envelope.UNSEALED) {
            context.drops().add(DropReason.UNSEALED, from);
            return false;
        }
        for (final Initiator initiator : byStream.values()) {
            if (initiator.has(Envelope.session(received))) {
                return initiator.admit(received, from);
            }
        }
        context.drops().add(DropReason.STALE, from);
        return false;
    }

    @Override
    public boolean takeProgress() {
        boolean any = false;
        for (final Initiator initiator : byStream.values()) {
            any |= initiator.takeProgress();
        }
        return any;
    }
}
