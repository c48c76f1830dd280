package io.balsa.mapreduce.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.balsa.admin.Json;
import org.junit.jupiter.api.Test;

class PrintableTest {
    private static final String NAME = "a\033[2J\r\233\tñ";

    @Test
    void controlCharactersAreShownAndJsonKeepsItsMeaning() {
        assertEquals("a\\u001b[2J\\u000d\\u009b\tñ", Printable.line(NAME));
        assertEquals(NAME, Json.read(Printable.line(Json.write(NAME)), String.class));
    }
}
