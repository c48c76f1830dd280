package io.balsa.aeron.internal.seal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;

/** Writes the lines of {@link SealedDatagrams} under a client key. */
final class ClientDatagrams {
    /** A client key covers only its own stream, so each datagram begins as a frame of Aeron that names it. */
    static final String HEAD = "\0".repeat(16) + "DCBA";

    private ClientDatagrams() {
    }

    static HandshakeKey key() {
        return HandshakeKey.ofClient(0x4142_4344, "Q".repeat(32).getBytes(UTF_8));
    }

    static List<String> written() {
        return SealedDatagrams.writtenWith(key(), HEAD);
    }
}
