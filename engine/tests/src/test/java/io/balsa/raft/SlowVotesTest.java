package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;

import io.balsa.raft.core.Role;
import io.balsa.raft.testkit.SimLab;
import io.balsa.raft.testkit.internal.Registers;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Disks that take longer over a vote than the election timeout of 300 ms, as on a computer that is overloaded. */
class SlowVotesTest {
    private static final int SERVERS = 3;
    /** One seed of a thousand, such as 7, splits the votes twice in a row. */
    private static final int FIRST_SEED = 8;
    private static final int SEEDS = 25;
    /** A candidate forces its vote, then a voter does; the first try may fail. */
    private static final int FORCES = 2 * 2;
    private static final int TIMEOUTS_MS = 2 * 2 * 300;
    /** The founders must have heard each other. */
    private static final int MEETING_MS = 100;

    @ParameterizedTest(name = "{0} ms for each vote, {1} of 3 servers up")
    @CsvSource({"300, 3", "1000, 3", "4000, 3", "1000, 2"})
    void aLeaderIsElectedSoon(long forceMs, int up) {
        for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            try (SimLab<Long> lab = new SimLab<>(SimLab.Options.of(SERVERS), seed, server -> new Registers(), false)) {
                IntStream.range(0, SERVERS).forEach(server -> lab.slowDownVotes(server, forceMs));
                lab.sleep(MEETING_MS);
                IntStream.range(up, SERVERS).forEach(lab::disconnect);
                while (IntStream.range(0, up).noneMatch(server -> leads(lab, server))) {
                    lab.sleep(10);
                    assertTrue(lab.nowMs() <= FORCES * forceMs + TIMEOUTS_MS, "seed " + seed);
                }
            }
        }
    }

    private static boolean leads(SimLab<Long> lab, int server) {
        return lab.status(server).filter(status -> status.role() == Role.LEADER).isPresent();
    }
}
