package io.balsa.raft.testkit.fuzz;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.jspecify.annotations.NullMarked;

/** Carries several messages in one input. A delimiter ends each, so resizing one leaves the others valid. */
@NullMarked
public final class Pieces {
    private static final String DELIMITER = "~#~";

    private Pieces() {
    }

    /** Makes one input of these messages. */
    public static byte[] join(List<byte[]> pieces) {
        return pieces.stream().map(piece -> new String(piece, StandardCharsets.ISO_8859_1) + DELIMITER)
            .collect(Collectors.joining()).getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns each message in an array of its own, so that a read outside of it throws. */
    public static List<byte[]> split(byte[] input) {
        return Stream.of(new String(input, StandardCharsets.ISO_8859_1).split(DELIMITER))
            .map(piece -> piece.getBytes(StandardCharsets.ISO_8859_1)).toList();
    }
}
