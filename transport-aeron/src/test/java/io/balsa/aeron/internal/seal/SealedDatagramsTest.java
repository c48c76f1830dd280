package io.balsa.aeron.internal.seal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

import org.junit.jupiter.api.Test;

/** Reads and writes the handshake and the sealed datagrams of commit 98f7ee6. */
class SealedDatagramsTest {
    private final List<String> recorded;

    SealedDatagramsTest() throws IOException {
        recorded = Files.readAllLines(Path.of("src/test/resources/98f7ee6/datagrams.txt"));
    }

    @Test
    void datagramsAreWrittenAsBefore() {
        assertEquals(recorded, SealedDatagrams.written());
    }

    @Test
    void theRecordedHandshakeIsAccepted() {
        assertSigned("hello", Envelope.HELLO, SealedDatagrams.HELLO);
        assertSigned("challenge-raft", Envelope.CHALLENGE, SealedDatagrams.OF_RAFT);
        assertSigned("challenge-snapshots", Envelope.CHALLENGE, SealedDatagrams.OF_SNAPSHOTS);
        assertSigned("challenge-link", Envelope.CHALLENGE, SealedDatagrams.OF_LINK);
        assertSigned("confirm", Envelope.CONFIRM, SealedDatagrams.OF_RAFT);
    }

    @Test
    void theRecordedSessionOpensInBothDirections() {
        final Session initiator = SealedDatagrams.endThatSends(Envelope.DATA);
        final Session responder = SealedDatagrams.endThatSends(Envelope.REPLY);
        assertEquals(List.of("", "one", "two", "three"), List.of(opened(initiator, "reply-1"),
            opened(responder, "data-1"), opened(responder, "data-2"), opened(initiator, "reply-2")));
    }

    private void assertSigned(String name, int kind, Handshake handshake) {
        assertTrue(SealedDatagrams.key().hasSigned(received(name)), name);
        assertEquals(kind, Envelope.kind(received(name)));
        assertEquals(handshake, Handshake.read(received(name)));
    }

    private String opened(Session session, String name) {
        final ByteBuffer datagram = received(name);
        assertEquals(Optional.empty(), session.open(datagram), name);
        return UTF_8.decode(datagram.flip()).toString();
    }

    private ByteBuffer received(String name) {
        final String line = recorded.stream().filter(any -> any.startsWith(name + " ")).findFirst().orElseThrow();
        return ByteBuffer.allocate(Envelope.MAX_LENGTH).put(HexFormat.of().parseHex(line.split(" ")[1]));
    }
}
