package io.balsa.benchmarks.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import org.junit.jupiter.api.Test;

final class LinkTest {
    @Test
    void namesStandForAmounts() {
        assertEquals(List.of(
            new Link("lan", 125_000_000, 0, 0, 250_000),
            new Link("zones", 125_000_000, 2_000_000, 0, 250_000),
            new Link("regions20", 125_000_000, 20_000_000, 0, 2_500_000),
            new Link("regions80", 125_000_000, 80_000_000, 0, 10_000_000),
            new Link("narrow", 1_250_000, 20_000_000, 0, 65_536),
            new Link("lossy", 125_000_000, 2_000_000, 0.01, 250_000)), Link.NAMES.stream().map(Link::parse).toList());
    }

    @Test
    void laterPartsOverrideEarlierOnes() {
        final String text = "narrow+0.5%+100Mbit+128KiB";
        assertEquals(new Link(text, 12_500_000, 20_000_000, 0.005, 131_072), Link.parse(text));
    }

    @Test
    void impossibleLinksAreRefusedByName() {
        for (String text : List.of("wan", "20", "-1ms", "0mbit", "101%", "1kib")) {
            assertTrue(
                assertThrows(IllegalArgumentException.class, () -> Link.parse(text)).getMessage().contains(text));
        }
    }
}
