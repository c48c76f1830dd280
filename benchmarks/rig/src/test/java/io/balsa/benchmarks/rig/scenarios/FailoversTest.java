package io.balsa.benchmarks.rig.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Kills the leaders of a scripted group, on that group's clock. */
final class FailoversTest {
    private static final Duration WRITE = Duration.ofMillis(100);

    @ParameterizedTest
    @CsvSource({"1, 0", "12, 0", "12, 11"})
    void neitherStartNorDowntimeLengthensAFailover(int startSeconds, int downSeconds) throws Exception {
        final ScriptedGroup group = new ScriptedGroup(Duration.ofSeconds(startSeconds));
        final Failovers failovers = new Failovers(group, Duration.ofSeconds(downSeconds), () -> group.nowNs);

        for (int kill = 0; kill < 4; kill++) {
            assertEquals(WRITE, failovers.time(kill), "kill " + kill);
            assertEquals(WRITE.plusSeconds(downSeconds), group.downFor);
            assertTrue(group.completeFor.toSeconds() >= 3, "complete for " + group.completeFor);
        }
        assertEquals(4, group.heartbeatPhases.size());
    }

    @Test
    void aMemberThatDoesNotReturnIsNamedAndNoOtherIsKilled() throws Exception {
        final ScriptedGroup group = new ScriptedGroup(Duration.ofDays(1));
        final Failovers failovers = new Failovers(group, Duration.ZERO, () -> group.nowNs);
        failovers.time(0);

        final String message = assertThrows(IllegalStateException.class, () -> failovers.time(1)).getMessage();

        assertTrue(message.startsWith("member 0 "), message);
        assertEquals(1, group.kills);
    }

    /** Answers once a majority is up. As in jgroups-raft, a member gets missed entries only from an idle leader. */
    private static final class ScriptedGroup implements Failovers.Group {
        private final Duration start;
        private final long[] applied = new long[3];
        private final long[] upAtNs = new long[3];
        private final Set<Long> heartbeatPhases = new HashSet<>();
        private Duration completeFor = Duration.ZERO;
        private Duration downFor = Duration.ZERO;
        private long nowNs;
        private long writtenAtNs;
        private long killedAtNs;
        private long writes;
        private int kills;

        ScriptedGroup(Duration start) {
            this.start = start;
        }

        @Override
        public long write() {
            final long majorityAtNs = Arrays.stream(upAtNs).sorted().toArray()[1];
            nowNs = Math.max(nowNs, majorityAtNs) + WRITE.toNanos();
            writtenAtNs = nowNs;
            writes++;
            Arrays.setAll(applied, id -> upAtNs[id] <= nowNs && applied[id] == writes - 1 ? writes : applied[id]);
            return nowNs;
        }

        @Override
        public void idle(Duration time) {
            nowNs += time.toNanos();
            if (time.toSeconds() > 1) {
                Arrays.setAll(applied, id -> upAtNs[id] <= nowNs ? writes : applied[id]);
            }
        }

        @Override
        public long[] applied() {
            return applied.clone();
        }

        @Override
        public int leader() {
            return kills % applied.length;
        }

        @Override
        public void kill(int id) {
            heartbeatPhases.add(Duration.ofNanos(nowNs - writtenAtNs).toMillis() % 50);
            completeFor = Duration.ofNanos(nowNs - Arrays.stream(upAtNs).max().orElseThrow());
            killedAtNs = nowNs;
            upAtNs[id] = Long.MAX_VALUE;
            kills++;
        }

        @Override
        public void start(int id) {
            downFor = Duration.ofNanos(nowNs - killedAtNs);
            upAtNs[id] = nowNs + start.toNanos();
        }
    }
}
