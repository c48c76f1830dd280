package io.balsa.kv.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ErrorWordsTest {
    /** Writer and reader would change together, so only a group of mixed versions would show a new wording. */
    @Test
    void theWordsAreThoseOfFormerVersions() {
        assertEquals("unknown command", ErrorWords.UNKNOWN_COMMAND);
        assertEquals("Protocol error: unauthenticated", ErrorWords.UNAUTHENTICATED);
        assertEquals("max number of clients", ErrorWords.MAX_CLIENTS);
        assertEquals(" needs level ", ErrorWords.NEEDS_LEVEL);
    }
}
