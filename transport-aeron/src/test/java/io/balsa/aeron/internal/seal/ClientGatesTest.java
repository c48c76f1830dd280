package io.balsa.aeron.internal.seal;

import static io.balsa.aeron.internal.seal.GatePair.PORT;
import static io.balsa.aeron.internal.seal.GatePair.SENDER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.Test;

/** Joins the gates of a client port and of a client by a network in memory. A key is named by its stream. */
final class ClientGatesTest {
    private static final int ADA = 11;
    private static final int BOB = 12;
    private static final short DATA = 1;
    private static final short STATUS = 3;

    private final CachedNanoClock clock = new CachedNanoClock();
    private final Gates port = gates(PortName.Directory.OF_CLIENT_PORTS, ADA, BOB);
    private final ArrayDeque<byte[]> inFlight = new ArrayDeque<>();
    private final List<byte[]> recorded = new ArrayList<>();
    /** The stream of each datagram that a gate has admitted. */
    private final List<Integer> delivered = new ArrayList<>();
    private Gate sender;
    private Gate listener;

    @Test
    void aKeyCoversItsOwnStreamOnly() {
        final Gates client = gates(PortName.Directory.OF_CLIENTS, ADA);
        client.admit(BOB, secret(ADA));
        connect(client, port);
        send(BOB);
        send(ADA);
        assertEquals(List.of(ADA), delivered);
        assertEquals(1, port.status().damaged());
    }

    @Test
    void aReplyCoversItsOwnStreamOnly() {
        connect(port, gates(PortName.Directory.OF_CLIENTS, ADA));
        send(ADA);
        listener.send(frame(STATUS, BOB), SENDER);
        listener.send(frame(STATUS, ADA), SENDER);
        settle();
        assertEquals(List.of(ADA, ADA), delivered);
    }

    @Test
    void aReplyOnAnotherStreamIsRefused() {
        final Gates client = gates(PortName.Directory.OF_CLIENTS);
        client.admit(BOB, secret(ADA));
        connect(port, client);
        send(ADA);
        listener.send(frame(STATUS, BOB), SENDER);
        settle();
        assertEquals(List.of(), delivered);
        assertEquals(1, port.status().damaged());
    }

    @Test
    void anAddressThatHasPassedToAnotherKeyGetsNoAnswerOfTheFormer() {
        connect(gates(PortName.Directory.OF_CLIENTS, ADA), port);
        send(ADA);
        sender = gates(PortName.Directory.OF_CLIENTS, BOB).sendingTo(PORT, this::write);
        send(BOB);
        listener.send(frame(DATA, ADA), SENDER);
        assertEquals(0, inFlight.size());
        listener.send(frame(DATA, BOB), SENDER);
        port.revoke(BOB);
        listener.send(frame(DATA, BOB), SENDER);
        settle();
        assertEquals(List.of(ADA, BOB, BOB), delivered);
    }

    @Test
    void answersToOneAddressAreSealedEachUnderItsKey() {
        final Gates client = gates(PortName.Directory.OF_CLIENTS, ADA);
        connect(port, client);
        send(ADA);
        send(BOB);
        send(ADA);
        assertEquals(List.of(ADA, ADA), delivered);
        assertEquals(1, client.status().wrongKey());
        assertEquals(0, client.status().damaged(), "the client has opened an answer for another key");
    }

    @Test
    void aRevokedKeysSessionStaysDeadWhenTheKeyReturns() {
        connect(gates(PortName.Directory.OF_CLIENTS, ADA), port);
        send(ADA);
        port.revoke(ADA);
        send(ADA);
        port.admit(ADA, secret(ADA));
        inFlight.addAll(recorded);
        settle();
        assertEquals(List.of(ADA), delivered);

        for (int attempt = 0; attempt < 3; attempt++) { // silence makes the client begin another session
            clock.advance(Initiator.SILENCE_NS);
            send(ADA);
        }
        assertEquals(List.of(ADA, ADA), delivered.subList(0, 2));
    }

    @Test
    void nothingIsSentUnderARevokedKey() {
        connect(port, gates(PortName.Directory.OF_CLIENTS, ADA));
        send(ADA);
        port.revoke(ADA);
        recorded.clear();
        send(ADA);
        assertEquals(List.of(), recorded);
    }

    @Test
    void aPortTakesNoOtherPortForAClient() {
        connect(port, gates(PortName.Directory.OF_CLIENT_PORTS, ADA));
        send(ADA);
        assertEquals(List.of(), delivered);
        assertEquals(1, port.status().misdirected());
        assertFalse(sender.takeProgress());
    }

    private Gates gates(PortName.Directory role, int... keys) {
        final Gates gates = Gates.forClientKeys(Optional.of("test"), role, warning -> {});
        gates.follow(clock);
        for (final int key : keys) {
            gates.admit(key, secret(key));
        }
        return gates;
    }

    private static byte[] secret(int key) {
        return new byte[] {(byte) key};
    }

    private void connect(Gates from, Gates to) {
        sender = from.sendingTo(PORT, this::write);
        listener = to.listeningAt(PORT, this::write, this::write);
    }

    private void send(int stream) {
        sender.send(frame(DATA, stream), PORT);
        settle();
    }

    private static ByteBuffer frame(short type, int stream) {
        return ByteBuffer.allocate(32).order(ByteOrder.LITTLE_ENDIAN).putShort(6, type)
            .putInt(type == DATA ? 16 : 12, stream);
    }

    private int write(ByteBuffer datagram, InetSocketAddress to) {
        final byte[] bytes = new byte[datagram.remaining()];
        datagram.get(bytes);
        recorded.add(bytes);
        inFlight.add(bytes);
        return bytes.length;
    }

    private void settle() {
        while (!inFlight.isEmpty()) {
            final byte[] datagram = inFlight.remove();
            final int kind = GatePair.kind(datagram);
            final ByteBuffer received = ByteBuffer.allocate(datagram.length).put(datagram);
            if (kind == Envelope.CHALLENGE || kind == Envelope.REPLY ? sender.admit(received, PORT)
                : listener.admit(received, SENDER)) {
                delivered.add(StreamIds.of(received, 0, received.position()));
            }
        }
    }
}
