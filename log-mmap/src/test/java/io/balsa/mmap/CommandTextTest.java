package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HexFormat;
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
}
