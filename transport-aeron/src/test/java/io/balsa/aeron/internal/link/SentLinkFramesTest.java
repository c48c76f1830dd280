package io.balsa.aeron.internal.link;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

import io.balsa.aeron.SentLinkFrames;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Reads and writes the frames of {@code RequestLink} as the last release does. */
class SentLinkFramesTest {
    private final List<String> recorded = recorded();

    private static List<String> recorded() {
        try (InputStream lines = SentLinkFramesTest.class.getResourceAsStream("/4245c61a/link-frames.txt")) {
            return new String(lines.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void framesAreWrittenAsBefore() {
        assertEquals(recorded, SentLinkFrames.written());
    }

    @Test
    void recordedFramesAreReadAsBefore() {
        assertArrayEquals(SentLinkFrames.message(), message(recorded.subList(0, 1), 0));
        assertArrayEquals(SentLinkFrames.message(), message(recorded.subList(1, 4), LinkFrame.ANSWER));
    }

    private static byte[] message(List<String> frames, int kind) {
        final LinkAssembly assembly = new LinkAssembly();
        Optional<byte[]> message = Optional.empty();
        for (final String line : frames) {
            final UnsafeBuffer frame = new UnsafeBuffer(HexFormat.of().parseHex(line.split(" ", 2)[1]));
            assertEquals(SentLinkFrames.ID, LinkFrame.id(frame, 0));
            assertEquals(SentLinkFrames.PORT, LinkFrame.port(frame, 0));
            assertEquals(kind, LinkFrame.flags(frame, 0) & LinkFrame.ANSWER);
            assertEquals(Optional.empty(), message, "it was whole before its last frame");
            message = assembly.onPart(LinkFrame.flags(frame, 0), frame, LinkFrame.HEADER,
                frame.capacity() - LinkFrame.HEADER);
        }
        return message.orElseThrow();
    }
}
