package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Reads and writes the messages between members and hosts as the last release does. */
class SentMessagesTest {
    private static final int HEADER = 8;
    /** The schema of the last release has this outcome, but its members never send it. */
    private static final String NEVER_SENT = "digest-answer-HAS_HASH ";

    private final List<String> recorded;

    SentMessagesTest() throws IOException {
        recorded = Files.readAllLines(Path.of("src/test/resources/4245c61a/messages.txt")).stream()
            .filter(line -> !line.startsWith(NEVER_SENT)).toList();
    }

    @Test
    @DisplayName("each recorded message is read to the same values")
    void theyAreReadAsBefore() {
        assertEquals(SentMessages.written().size(), recorded.size());
        for (final String line : recorded) {
            final String[] words = line.split(" ", 3);
            final List<String> now = fields(SentMessages.read(bytes(line)));
            assertTrue(now.containsAll(fields(words[2])), () -> words[0] + ": " + words[2] + " is read as " + now);
        }
    }

    /** What a message says, without what later versions add. */
    private static List<String> fields(String message) {
        return List.of(message.substring(message.indexOf("):") + 2).split("[|]"));
    }

    /**
     * A reader of SBE takes the fields that it knows from a longer block, and passes over the rest and over data behind
     * that which it knows.
     */
    @Test
    @DisplayName("each message is written so that the last release reads the same values")
    void theyAreWrittenSoThatFormerProgramsReadThem() {
        final List<String> written = SentMessages.written();
        assertEquals(recorded.size(), written.size());
        for (int i = 0; i < recorded.size(); i++) {
            final UnsafeBuffer before = bytes(recorded.get(i));
            final UnsafeBuffer now = bytes(written.get(i));
            final int blockBefore = before.getShort(0, ByteOrder.LITTLE_ENDIAN);
            final int blockNow = now.getShort(0, ByteOrder.LITTLE_ENDIAN);
            final String name = recorded.get(i).split(" ", 2)[0];
            assertTrue(blockNow >= blockBefore, name);
            assertEquals(before.getInt(2), now.getInt(2), name + ": template and schema");
            assertEquals(part(before, HEADER, blockBefore), part(now, HEADER, blockBefore), name + ": fields");
            final int behind = before.capacity() - HEADER - blockBefore;
            assertEquals(part(before, HEADER + blockBefore, behind), part(now, HEADER + blockNow, behind), name);
        }
    }

    private static UnsafeBuffer bytes(String line) {
        return new UnsafeBuffer(HexFormat.of().parseHex(line.split(" ", 3)[1]));
    }

    private static String part(UnsafeBuffer bytes, int offset, int length) {
        return HexFormat.of().formatHex(bytes.byteArray(), offset, offset + length);
    }
}
