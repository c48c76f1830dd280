package io.balsa.benchmarks.rig.scenarios.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.balsa.benchmarks.rig.peers.OwnPorts;
import io.balsa.benchmarks.rig.peers.Setting;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.benchmarks.rig.reports.Results;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks what {@code rig followers} times and prints. */
final class FollowerDelayTest {
    private final RandomGenerator random = new SplittableRandom(1);

    @Test
    void theDelayRunsFromTheLeaderToTheLastFollower() throws InterruptedException {
        final ApplyTimes times = new ApplyTimes();
        times.onApplied(0, 6, 0);
        times.onApplied(1, 7, 3_000_000);
        times.onApplied(2, 7, 4_000_000);
        assertThrows(IllegalStateException.class, () -> times.await(7, Duration.ZERO));
        times.onApplied(0, 7, 8_000_000);
        times.await(7, Duration.ZERO);
        assertEquals(Map.of(ApplyTimes.LEADER, 2.0, ApplyTimes.LATER, 5.0), times.figures(1, 1_000_000));
    }

    @Test
    void pausesEndInEveryPartOfTheHeartbeatInterval() {
        assertEquals(50, Stream.generate(() -> FollowerDelay.pause(Duration.ofMillis(50), random)).limit(1000)
            .map(pause -> pause.toMillis() % 50).distinct().count());
    }

    @Test
    void theTablesKeepBuildsAndKindsOfMembersApart() {
        final List<Cell> cells = new ArrayList<>(List.of(cell("balsa@old", "single", 26), cell("balsa", "hosted", 7)));
        Stream.of(9, 2, 1, 4, 3).forEach(laterMs -> cells.add(cell("balsa", "single", laterMs)));
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        GroupsReport.delays(new GroupsPlan.Delays(), new Results(cells),
            new PrintStream(bytes, true, StandardCharsets.UTF_8));
        final String tables = bytes.toString(StandardCharsets.UTF_8);
        assertTrue(tables.contains("| **3.00** (2.00-4.00) | 9.00 | 5 |") && tables.contains("| 26.00 | 1 |"), tables);
    }

    @Test
    @Tag("system")
    void realMembersApplyACommandAfterItsCall(@TempDir Path dir, @TempDir Path memory) throws Exception {
        OwnPorts.claim();
        for (FollowerDelay.Members members : FollowerDelay.Members.values()) {
            try (FollowerDelay delay = new FollowerDelay(members)) {
                delay.start(new Setting(dir, memory, true, Setting.Kills.NONE, false, 0, 0), 1);
                final Cell cell = delay.timeLoneCommand(random);
                final double leaderMs = cell.number(ApplyTimes.LEADER);
                assertTrue(leaderMs > 0 && leaderMs + cell.number(ApplyTimes.LATER) > 0, cell.line());
            }
        }
    }

    private static Cell cell(String system, String members, double laterMs) {
        return Cell.of(Map.of("system", system, FollowerDelay.MEMBERS, members),
            Map.of(ApplyTimes.LEADER, 0.5, ApplyTimes.LATER, laterMs));
    }
}
