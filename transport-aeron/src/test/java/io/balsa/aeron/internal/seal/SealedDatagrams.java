package io.balsa.aeron.internal.seal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;

import io.balsa.aeron.ClusterKey;

/** Writes a handshake and the first datagrams of its session as lines of text. */
final class SealedDatagrams {
    static final Handshake HELLO =
        new Handshake(0x0102_0304, new Handshake.Nonce(11, 12), new Handshake.Nonce(0, 0), 0, PortName.UNKNOWN);
    static final Handshake OF_RAFT = challenge(new PortName(0xC105, 4, PortName.RAFT));
    static final Handshake OF_SNAPSHOTS = challenge(new PortName(0xC105, 4, PortName.SNAPSHOTS));
    static final Handshake OF_LINK = challenge(PortName.LINK);

    private SealedDatagrams() {
    }

    static HandshakeKey key() {
        return HandshakeKey.of(ClusterKey.parse("Q".repeat(43) + "=")).getFirst();
    }

    static Session endThatSends(HandshakeKey key, int kind) {
        return new Session(key, OF_RAFT, kind, new Session.Scratch(), Session.KEY_BUDGET);
    }

    static List<String> written() {
        return writtenWith(key(), "");
    }

    /** @param head begins each datagram that has a content */
    static List<String> writtenWith(HandshakeKey key, String head) {
        final Session initiator = endThatSends(key, Envelope.DATA);
        final Session responder = endThatSends(key, Envelope.REPLY);
        return List.of(
            line("hello", key.sign(HELLO, Envelope.HELLO)),
            line("challenge-raft", key.sign(OF_RAFT, Envelope.CHALLENGE)),
            line("challenge-snapshots", key.sign(OF_SNAPSHOTS, Envelope.CHALLENGE)),
            line("challenge-link", key.sign(OF_LINK, Envelope.CHALLENGE)),
            line("confirm", key.sign(OF_RAFT, Envelope.CONFIRM)),
            line("reply-1", responder.seal(UTF_8.encode(""))),
            line("data-1", initiator.seal(UTF_8.encode(head + "one"))),
            line("data-2", initiator.seal(UTF_8.encode(head + "two"))),
            line("reply-2", responder.seal(UTF_8.encode(head + "three"))));
    }

    private static Handshake challenge(PortName port) {
        return new Handshake(HELLO.session(), HELLO.initiator(), new Handshake.Nonce(13, 14), 15, port);
    }

    private static String line(String name, ByteBuffer datagram) {
        final byte[] bytes = new byte[datagram.remaining()];
        datagram.get(bytes);
        return name + " " + HexFormat.of().formatHex(bytes);
    }
}
