package io.balsa.kv.command;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GlobTest {
    @ParameterizedTest
    @CsvSource({"*,'',true", "?,'',false", "'',a,false", "a*,a,true", "a**,ab,true", "*ab,aab,true", "*a,ab,false",
        "a*b*c,abxbc,true", "a?,a,false", "[a-c],b,true", "[c-a],b,true", "[^a-c],b,false", "[^a],b,true",
        "[ab,b,true", "[],a,false", "[\\]],],true", "\\*,*,true", "\\?,a,false", "a\\,a\\,true", "A,a,false"})
    void matchesAsRedisDoes(String pattern, String text, boolean expected) {
        assertEquals(expected, Glob.matches(bytes(pattern), bytes(text)));
    }

    @ParameterizedTest
    @CsvSource({"*,''", "ab,ab", "a?b,a", "a[b],a", "a\\*b*,a*b", "a\\,a\\"})
    void prefixEndsAtTheFirstWildcard(String pattern, String prefix) {
        assertArrayEquals(bytes(prefix), Glob.prefix(bytes(pattern)));
    }

    @Test
    void manyStarsTakeFewSteps() {
        assertFalse(Glob.bounded(bytes("a*".repeat(1000) + "b")).matches(bytes("a".repeat(60_000))));
    }

    @Test
    void quadraticWorkIsRefused() {
        final Glob glob = Glob.bounded(bytes("*" + "a".repeat(30_000) + "b"));
        assertThrows(CommandException.class, () -> glob.matches(bytes("a".repeat(60_000))));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(US_ASCII);
    }
}
