package io.balsa.benchmarks.rig.reports;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;

/** Feeds attempts with known disturbances to a start that has two retries. */
final class AttemptsTest {
    @Test
    void aTrustedStartRunsOnce() throws Exception {
        assertEquals(marked(attempt(0.1, 0.2), 0, 0), kept(List.of(attempt(0.1, 0.2))));
    }

    @Test
    void oneDisturbedFigureRepeatsTheWholeStart() throws Exception {
        assertEquals(marked(attempt(0.2, 0.2), 1, 0), kept(List.of(attempt(0, 0.4), attempt(0.2, 0.2))));
    }

    @Test
    void afterTheLastRetryTheLeastDisturbedAttemptIsKeptAndMarked() throws Exception {
        assertEquals(marked(attempt(0.4), 2, 1), kept(List.of(attempt(0.8), attempt(0.4), attempt(0.6))));
    }

    @Test
    void aFailedAttemptDoesNotReplaceAWholeOne() throws Exception {
        assertEquals(marked(attempt(0, 0.4), 2, 1), kept(List.of(attempt(0, 0.4), attempt(0), attempt())));
    }

    @Test
    void aSampleThatHasHadItsAttemptsRepeatsNoStart() throws Exception {
        assertEquals(marked(attempt(0.8), 2, 1), kept(List.of(marked(attempt(0.8), 2, 1))));
    }

    private static List<Cell> kept(List<List<Cell>> attempts) throws Exception {
        return Attempts.leastDisturbed("a job", 2, attempts.iterator()::next);
    }

    private static List<Cell> attempt(double... foreignCores) {
        return Arrays.stream(foreignCores)
            .mapToObj(cores -> Cell.of(Map.of(), Map.of("othersCpu", cores / 2, "steal", cores / 2))).toList();
    }

    private static List<Cell> marked(List<Cell> cells, double retries, double distrusted) {
        final Map<String, Double> marks = Map.of(Attempts.RETRIES, retries, Attempts.DISTRUSTED, distrusted);
        return cells.stream().map(cell -> cell.with(marks)).toList();
    }
}
