package io.balsa.benchmarks.rig.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Arrays;

import org.junit.jupiter.api.Test;

/** Runs a scripted group of three, whose write takes a second once a majority is up. */
final class FailoversTest {
    private static final Duration WRITE = Duration.ofSeconds(1);

    private final long[] applied = new long[3];
    private final long[] upAtNs = new long[3];
    private long nowNs;
    private long writes;
    private int kills;

    @Test
    void aSlowStartDoesNotLengthenTheNextFailover() throws Exception {
        final Failovers failovers = withStartsOf(Duration.ofSeconds(12));

        for (int kill = 0; kill < 4; kill++) {
            assertEquals(WRITE, failovers.next(Duration.ZERO), "kill " + kill);
        }
        assertEquals(4, kills);
    }

    @Test
    void aMemberThatDoesNotReturnIsNamedAndNoOtherIsKilled() throws Exception {
        final Failovers failovers = withStartsOf(Duration.ofDays(1));
        failovers.next(Duration.ZERO);

        final String message =
            assertThrows(IllegalStateException.class, () -> failovers.next(Duration.ZERO)).getMessage();

        assertTrue(message.startsWith("member 0 "), message);
        assertEquals(1, kills);
    }

    private Failovers withStartsOf(Duration start) {
        return new Failovers(() -> new long[][] {applied.clone()}, this::write, () -> kills % applied.length,
            this::kill, id -> upAtNs[id] = nowNs + start.toNanos(), () -> nowNs);
    }

    private void kill(int id) {
        upAtNs[id] = Long.MAX_VALUE;
        kills++;
    }

    private long write() {
        final long majorityAtNs = Arrays.stream(upAtNs).sorted().toArray()[1];
        nowNs = Math.max(nowNs, majorityAtNs) + WRITE.toNanos();
        writes++;
        Arrays.setAll(applied, id -> upAtNs[id] <= nowNs ? writes : applied[id]);
        return nowNs;
    }
}
