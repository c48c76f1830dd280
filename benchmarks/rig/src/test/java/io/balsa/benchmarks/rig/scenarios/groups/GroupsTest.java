package io.balsa.benchmarks.rig.scenarios.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

import io.balsa.benchmarks.rig.RigCommands;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.benchmarks.rig.reports.Results;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the command lines and the ratio of the benchmarks of many groups, and measures nothing. */
final class GroupsTest {
    @ParameterizedTest
    @ValueSource(strings = {"groups --groups 0", "groups --systems etcd", "groups --outstanding 205",
        "groups --seconds NaN", "group-costs --groups 8", "group-costs --idle 0", "group-costs --parts ,",
        "followers --rounds 0", "followers --mtu 15", "groups --mtu -1", "group-costs --typed"})
    void aWrongOptionIsNamed(String line) {
        final List<String> words = List.of(line.split(" ", -1));
        final String refusal =
            assertThrows(IllegalArgumentException.class, () -> RigCommands.parse(words)).getMessage();
        assertTrue(refusal.startsWith(words.get(1)), refusal);
    }

    @Test
    void theRatioComparesMediansWithTheBetterPeer() {
        final String table = table(rate("balsa", 500), rate("balsa", 900), rate("balsa", 600), rate("sofajraft", 100),
            rate("ratis", 200), rate("typed", 400));
        assertTrue(table.contains("| Balsa | **600** (500-900) | 3.00 |"), table);
    }

    @Test
    void aPeerThatFailedLeavesNoRatio() {
        final String table = table(rate("balsa", 500), rate("balsa", 700), rate("balsa", 600), rate("ratis", 200));
        assertTrue(table.contains("| Balsa | **600** (500-700) |  |"), table);
    }

    @Test
    void aCampaignAfterATimeoutOrAHintIsNoTransfer() {
        final Transfers transfers = new Transfers();
        assertEquals(0, transfers.update(1, 3, 0), "two timeouts led to no campaign");
        assertEquals(1, transfers.update(2, 3, 0));
        assertEquals(1, transfers.update(3, 4, 0));
        assertEquals(1, transfers.update(4, 4, 1));
    }

    private static Cell rate(String system, double perSecond) {
        return Cell.of(Map.of("system", system, "load", "16"), Map.of("opsPerSecond", perSecond));
    }

    private static String table(Cell... cells) {
        final ByteArrayOutputStream text = new ByteArrayOutputStream();
        GroupsReport.rates(new GroupsPlan.Rates(), new Results(List.of(cells)),
            new PrintStream(text, true, StandardCharsets.UTF_8));
        return text.toString(StandardCharsets.UTF_8);
    }
}
