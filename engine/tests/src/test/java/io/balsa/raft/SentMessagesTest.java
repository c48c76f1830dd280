package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Messages between nodes as earlier versions wrote them. {@code .ci/formats/record} makes them again. */
class SentMessagesTest {
    private static final int HEADER = 8;

    private final List<String> recorded =
        Stream.of("f1143fa", "98f7ee6", "fcb8a450", "5df88623", "b8e52cdb", "7d278b01", "c795d7e9")
            .flatMap(SentMessagesTest::recorded).toList();

    private static Stream<String> recorded(String commit) {
        try (InputStream lines = SentMessagesTest.class.getResourceAsStream("/" + commit + "/messages.txt")) {
            return new String(lines.readAllBytes(), StandardCharsets.UTF_8).lines();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    @DisplayName("each recorded message is read to the same values")
    void theyAreReadAsBefore() {
        assertEquals(10 + 7 + 13 + 2 + 4 + 2 + 1, recorded.size());
        for (final String line : recorded) {
            final String[] words = line.split(" ", 3);
            final List<String> now =
                fields(NoticeMessages.read(new UnsafeBuffer(HexFormat.of().parseHex(words[1]))));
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
    @DisplayName("each message is written so that programs of those commits read the same values")
    void theyAreWrittenSoThatFormerProgramsReadThem() {
        final List<String> written = Stream.of(SentMessages.written(), LevelTwoMessages.written(),
            LevelFiveMessages.written(), LevelEightMessages.written(), NoticeMessages.written(),
            RaiseMessages.written(), CheckMessages.written()).flatMap(List::stream).toList();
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
