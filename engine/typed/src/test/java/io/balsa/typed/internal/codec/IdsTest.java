package io.balsa.typed.internal.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.UUID;
import java.util.function.Function;

import org.junit.jupiter.api.Test;

class IdsTest {
    @Test
    void anIdWithAnyByteChangedIsReadAsItsTextIsParsed() {
        final CborOutput out = new CborOutput();
        out.text("89abcdef-0123-4567-fedc-ba9876543210");
        assertTrue(Ids.isCanonical(out.buffer(), 0));
        for (int at = 0; at < Ids.BYTES; at++) {
            for (int value = 0; value < 256; value++) {
                final byte[] bytes = out.toByteArray();
                bytes[at] = (byte) value;
                assertEquals(read(bytes, bytes.length, in -> UUID.fromString(in.text())),
                    read(bytes, bytes.length, CborInput::id));
            }
        }
        assertEquals("the bytes end within a value", read(out.buffer(), Ids.BYTES - 1, CborInput::id));
    }

    /** Returns the id, or the message of its refusal. */
    private static Object read(byte[] bytes, int length, Function<CborInput, UUID> reader) {
        try {
            return reader.apply(new CborInput().wrap(bytes, 0, length));
        } catch (IllegalArgumentException refused) {
            return String.valueOf(refused.getMessage());
        }
    }
}
