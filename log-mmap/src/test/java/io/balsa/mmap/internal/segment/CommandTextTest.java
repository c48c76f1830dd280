package io.balsa.mmap.internal.segment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class CommandTextTest {
    private static String text(String hex, int longest) {
        final byte[] bytes = HexFormat.of().parseHex(hex);
        return CommandText.of(new UnsafeBuffer(bytes), 0, bytes.length, longest);
    }

    @Test
    void bothTypedFormsAreShownByName() {
        final String add = "bf63416464bf646e616d656361646166616d6f756e7405ffff";
        assertEquals("{\"Add\": {\"name\": \"ada\", \"amount\": 5}}", text(add, 99));
        assertEquals("{\"Add\"...", text("e4" + add, 6));
        assertEquals("[-2, true, null, 1.5, 4([-3, 1500]), h'01', \"\\u000a\\\"\"]",
            text("e49f21f5f6fa3fc00000c482221905dc4101620a22ff", 99));
    }

    @Test
    void aLongChainOfOptionalsIsShownByName() {
        assertEquals("{\"n\": [{...", text("e4" + "bf616e9f".repeat(510) + "ffff".repeat(510), 8));
    }

    @Test
    void otherBytesAreShownInHexadecimal() {
        for (final String hex : new String[] {"", "05", "bf6341", "e47b7fffffffffffffff", "e4" + "9f".repeat(9_000)}) {
            assertEquals("h'" + hex + "'", text(hex, Integer.MAX_VALUE));
        }
    }

    @Test
    void anyBytesGiveOneShortLine() {
        final SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 5_000; i++) {
            final byte[] bytes = new byte[random.nextInt(12)];
            random.nextBytes(bytes);
            final String text = text("e4" + HexFormat.of().formatHex(bytes), 20);
            assertTrue(text.length() <= 23 && text.chars().noneMatch(Character::isISOControl), text);
        }
    }

    private static String ofSession(String entry) {
        return show(new SessionText(), 1, 1, entry);
    }

    private static String show(SessionText sessions, long index, long term, String entry) {
        final UnsafeBuffer buffer = new UnsafeBuffer(HexFormat.of().parseHex("ff" + entry));
        sessions.read(index, term, buffer, 1, entry.length() / 2);
        return sessions.show(buffer, 1, entry.length() / 2, 9);
    }

    @Test
    void aCommandOfARunIsNamedOnlyDirectlyBehindItsPredecessor() {
        final String first = "07" + "0900000000000000" + "0500" + "2a";
        final SessionText sessions = new SessionText();
        assertEquals("next command of a run: h'2b'", show(sessions, 1, 1, "092b"));
        assertEquals("next command of a run: h'2b'", show(sessions, 2, 1, "092b"));
        show(sessions, 3, 1, first);
        assertEquals("command 6 of 9: h'2b'", show(sessions, 4, 1, "092b"));
        assertEquals("command 7 of 9: h''", show(sessions, 5, 1, "09"));
        assertEquals("next command of a run: h'2b'", show(sessions, 7, 1, "092b"));
        show(sessions, 8, 1, first);
        assertEquals("next command of a run: h'2b'", show(sessions, 9, 2, "092b"));
    }

    @Test
    void eachHeaderOfASessionNamesItsCommandUnlessItIsCutOff() {
        final String origin = "0700000000000000";
        final String session = "0900000000000000";
        final String longHeader = origin + "0400000000000000" + session + "2c01000000000000" + "2a01000000000000";
        final String shortHeader = origin + session + "04" + "ac02" + "02";
        for (final String header : List.of("02" + longHeader, "03" + longHeader, "05" + shortHeader,
            "06" + shortHeader, "07" + session + "ac02" + "02")) {
            assertEquals("command 300 of 9: h'2a'", ofSession(header + "2a"), header);
            for (int end = 0; end < header.length(); end += 2) {
                assertEquals("no command", ofSession(header.substring(0, end)));
            }
        }
        assertEquals("no command", ofSession("04" + origin + origin));
        assertEquals("close of 9", ofSession("08" + origin + origin + session));
        assertEquals("no command", ofSession("08" + origin + origin));
    }
}
