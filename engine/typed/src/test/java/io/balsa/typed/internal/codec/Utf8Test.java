package io.balsa.typed.internal.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;

import org.junit.jupiter.api.Test;

/** Compares the written texts with the verdict of the JDK's strict encoder, on both sides of each limit of length. */
class Utf8Test {
    private static final List<String> PARTS = List.of("", "?", "\0", "\u007f", "\u0080", "\u00ff", "\u013f", "\ufffd",
        "\ud83d", "\ude00", "\ud83d\ude00");

    @Test
    void onlyHalfOfAPairMakesATextUtf16() {
        for (final int length : new int[] {0, 23, 29, 30, 31, 32, 255, 1024}) {
            final String plain = "a".repeat(length);
            for (final String one : PARTS) {
                for (final String other : PARTS) {
                    assertWritten(one + other + plain);
                    assertWritten(one + plain + other);
                    assertWritten(plain + one + other);
                }
            }
        }
    }

    @Test
    void aTextThatIsTooLongToCopyHasTheSameForm() {
        PARTS.forEach(part -> assertWritten("a".repeat(256 << 10) + part));
    }

    private static void assertWritten(String text) {
        final boolean isWhole = UTF_8.newEncoder().canEncode(text);
        assertEquals(isWhole, Utf8.canHold(text));
        final ByteBuffer utf16 = ByteBuffer.allocate(Character.BYTES * text.length());
        utf16.asCharBuffer().put(text);
        final CborOutput expected = new CborOutput();
        expected.string(isWhole ? Cbor.TEXT : Cbor.BYTES, isWhole ? text.getBytes(UTF_8) : utf16.array());

        final CborOutput toArray = new CborOutput();
        toArray.text(text);
        assertArrayEquals(expected.toByteArray(), toArray.toByteArray());

        final ByteArrayOutputStream stream = new ByteArrayOutputStream();
        final CborOutput toStream = new CborOutput(stream, 50);
        toStream.text(text);
        toStream.flush();
        assertArrayEquals(expected.toByteArray(), stream.toByteArray());
    }
}
