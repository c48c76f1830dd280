package io.balsa.mapreduce.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

/** Holds the refusals that coordinators and clients of 1.7.0 exchange. Add to these texts, and edit none. */
class LowLevelTextsTest {
    @Test
    void eachRefusalHasOneMeaning() {
        assertMeans(LowLevel.RISING, "the coordinators are below level 3 until all their founders have met; start"
            + " them all, and if they stay there run 'mr member upgrade'");
        assertMeans(LowLevel.STAYING,
            "the coordinators are below level 3; upgrade their programs, then run 'mr member upgrade'");
        assertMeans(LowLevel.FORMER_RULES, "the coordinators are below level 7; upgrade their programs and the"
            + " workers, then run 'mr member upgrade'");
    }

    private static void assertMeans(LowLevel meaning, String text) {
        assertEquals(List.of(meaning),
            Stream.of(LowLevel.values()).filter(level -> level.isSaidBy(new Answer.Refused(text))).toList());
    }
}
