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
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads and writes the last release's handshake and sealed datagrams, under a cluster key and a client key. */
@ParameterizedClass
@CsvSource({"4245c61a/datagrams.txt, false", "4245c61a/client-datagrams.txt, true"})
class SealedDatagramsTest {
    private final List<String> recorded;
    private final HandshakeKey key;
    private final String head;

    SealedDatagramsTest(String file, boolean ofClient) throws IOException {
        recorded = Files.readAllLines(Path.of("src/test/resources", file));
        key = ofClient ? ClientDatagrams.key() : SealedDatagrams.key();
        head = ofClient ? ClientDatagrams.HEAD : "";
    }

    @Test
    void datagramsAreWrittenAsBefore() {
        assertEquals(recorded, SealedDatagrams.writtenWith(key, head));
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
        final Session initiator = SealedDatagrams.endThatSends(key, Envelope.DATA);
        final Session responder = SealedDatagrams.endThatSends(key, Envelope.REPLY);
        assertEquals(List.of("", head + "one", head + "two", head + "three"), List.of(opened(initiator, "reply-1"),
            opened(responder, "data-1"), opened(responder, "data-2"), opened(initiator, "reply-2")));
    }

    private void assertSigned(String name, int kind, Handshake handshake) {
        assertTrue(key.hasSigned(received(name)), name);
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
