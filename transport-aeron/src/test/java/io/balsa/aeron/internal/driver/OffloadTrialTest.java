package io.balsa.aeron.internal.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

import io.balsa.aeron.internal.driver.OffloadTrial.Symptom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OffloadTrialTest {
    private static final int STEP_MS = 50;
    private static final int BURST = 10;

    private final Random random = new Random(1);
    private final List<Symptom> blamed = new ArrayList<>();
    private final OffloadTrial trial = new OffloadTrial(blamed::add);
    private long nowNs = -5;
    private int lost;

    @ParameterizedTest
    @CsvSource({"100, SILENCE, 3600", "70, LOSS, 60"})
    void theOffloadIsBlamedIfSingleDatagramsHelpAndIsTriedAgainLater(int loss, Symptom symptom, int pauseSeconds) {
        send(60_000, 0, 0);
        send(6_000, loss, 0);
        assertEquals(List.of(symptom), blamed);
        trial.onNewSocket(nowNs);
        assertEquals(0, send(pauseSeconds * 1000 - 6_000, 0, 0));
        send(6_000, 0, 0);
        assertTrue(trial.allowsRuns());
    }

    @ParameterizedTest
    @ValueSource(ints = {600, 1_400, 60_000})
    void aPeerThatWasAwayGetsRunsAgain(int awayMs) {
        for (int i = 0; i < 10; i++) {
            send(4_000, 0, 0);
            send(awayMs, 100, 100);
            assertFalse(trial.allowsRuns());
            send(1_000, 0, 0);
            assertTrue(trial.allowsRuns());
        }
        assertEquals(List.of(), blamed);
    }

    @Test
    void silenceAfterEveryRunPausesRunsEvenWithoutProof() {
        for (int i = 0; i < 4; i++) {
            send(1_000, 0, 0);
            send(3_000, 100, 100);
        }
        assertEquals(0, send(59_000, 0, 0));
        assertEquals(List.of(), blamed);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 25, 60})
    void lossThatHitsSingleDatagramsTooBlamesNothing(int loss) {
        send(3_600_000, loss, loss);
        send(2_000, 0, 0);
        assertTrue(trial.allowsRuns());
        assertEquals(List.of(), blamed);
    }

    @Test
    void theSilenceOfASocketWithoutRunsBeginsNoTrial() {
        send(1_000, 0, 0);
        trial.onNewSocket(nowNs);
        trial.advance(nowNs + OffloadTrial.SILENCE_NS);
        assertTrue(trial.allowsRuns());
    }

    /** Sends bursts over a path that loses these percentages, and returns the number of runs. */
    private int send(int millis, int lossInRuns, int lossSingly) {
        int runs = 0;
        for (int step = 0; step < millis / STEP_MS; step++) {
            nowNs += TimeUnit.MILLISECONDS.toNanos(STEP_MS);
            final int loss = trial.allowsRuns() ? lossInRuns : lossSingly;
            for (int i = 0; i < BURST; i++) {
                trial.onLongDatagram(i < lost);
            }
            if (trial.allowsRuns()) {
                trial.onRun(BURST, nowNs);
                runs++;
            }
            lost = 0;
            if (loss < 100) {
                lost = (int) random.ints(BURST, 0, 100).filter(draw -> draw < loss).count();
                trial.onAnswer(nowNs);
            }
            trial.advance(nowNs);
        }
        return runs;
    }
}
