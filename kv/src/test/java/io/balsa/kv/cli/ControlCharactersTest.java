package io.balsa.kv.cli;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class ControlCharactersTest {
    @Test
    void onlyControlsAreSpelled() {
        assertEquals("a\\x0a\\x1b[2J\\x7f\\xc2\\x9b", ControlCharacters.escape("a\n\033[2J\177\233"));
        assertEquals("ü € £ \\", ControlCharacters.escape("ü € £ \\"));
        final byte[] noText = {(byte) 0xFF, (byte) 0xC2};
        assertArrayEquals(noText, ControlCharacters.escape(noText));
    }
}
