package io.balsa.raft.spi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

import org.junit.jupiter.api.Test;

class CodecTest {
    @Test
    void aStoredNumberMayBeLongerThanOneThatIsSent() {
        final byte[] bytes = Codec.LONG.encode(-7L);
        assertEquals(-7, Codec.LONG.decodeStrictly(bytes));
        assertEquals(-7, Codec.LONG.decode(Arrays.copyOf(bytes, 11)));
        for (final int length : List.of(0, 7, 9)) {
            assertThrows(IllegalArgumentException.class, () -> Codec.LONG.decodeStrictly(Arrays.copyOf(bytes, length)));
        }
    }

    @Test
    void onlyAStoredTextMayBeMalformed() {
        for (final String text : List.of("", "Gr\u00fc\u00dfe", "\ufffd", "\uD83D\uDE00")) {
            assertEquals(text, Codec.STRING.decodeStrictly(Codec.STRING.encode(text)));
        }
        assertEquals("a\ufffd", Codec.STRING.decode(HexFormat.of().parseHex("61ff")));
        for (final String hex : List.of("61ff", "c3", "c080", "eda080")) {
            assertThrows(IllegalArgumentException.class,
                () -> Codec.STRING.decodeStrictly(HexFormat.of().parseHex(hex)), hex);
        }
    }

    @Test
    void aCodecOfTwoFunctionsHasOneDecoder() {
        assertEquals(3, Codec.<Integer>of(length -> new byte[length], bytes -> bytes.length)
            .decodeStrictly(new byte[3]));
    }
}
