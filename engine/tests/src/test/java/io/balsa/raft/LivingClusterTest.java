package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.balsa.raft.testkit.Seeds;
import io.balsa.raft.testkit.SimReport;
import io.balsa.raft.testkit.Simulation;
import io.balsa.raft.testkit.internal.Registers;
import io.balsa.raft.testkit.internal.SimCluster;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Groups whose members change all the time, in the same bad world as those of {@link SimulatorTest}. {@code -Dseed=N}
 * plays one seed and tells its last events, {@code -Dseeds=N} plays that many.
 */
class LivingClusterTest {
    private static final long SEEDS = 100;
    private static final long SOAK_SEEDS = 1_000;

    private final Simulation<Long> simulation = Registers.simulation().withGroupSizes(1, 3, 3, 3, 4, 5)
        .withNewcomers(3)
        .withReplay(seed -> "mvn -q -pl engine/tests -am verify -Dtest=LivingClusterTest -Dseed=" + seed);

    enum Count {
        COMMITTED, CHANGES, INSTALLED
    }

    @Test
    void aFewSeedsKeepEveryPromise() throws InterruptedException {
        Seeds.play(simulation, 1, 3, line -> {});
    }

    @Test
    @Tag("slow")
    void everySeedKeepsEveryPromise() throws InterruptedException {
        Seeds.playOrReplay(simulation, SEEDS);
    }

    /** More of the same: {@code mvn -pl engine/tests -am -Psoak verify -Dtest=LivingClusterTest -Dseeds=100000}. */
    @Test
    @Tag("soak")
    void soak() throws InterruptedException {
        Seeds.play(simulation, 1_000_000, Long.getLong("seeds", SOAK_SEEDS), System.out::println);
    }

    @ParameterizedTest(name = "seed {0} once found: {3}")
    @CsvSource(delimiter = '|', textBlock = """
        # seed  | link  | above 0   | fault
        8       | true  | COMMITTED | a removal just after an election relied on a dead voter
        700247  | false | CHANGES   | a wiped learner that had moved knew only followers, and never found the leader
        1011520 | false | INSTALLED | the simulator refused a compaction behind a snapshot that had just arrived
        1055864 | false | CHANGES   | a removed leader stepped down, although it had been added again
        1063240 | false | COMMITTED | the only candidate that could win never reached a voter that had moved
        1163314 | false | COMMITTED | a check judged a dead leader's commit by a follower's older configuration
        2003582 | false | COMMITTED | a change waited for a heartbeat after the leader's disk had room again
        2012193 | false | CHANGES   | a check charged a newcomer with the vote of a removed server of the same id
        2016315 | false | COMMITTED | a wiped newcomer became a voter under its former storage id, and could not vote
        3000781 | false | COMMITTED | the simulated operator neglected a moved learner that knew no other member
        3007516 | false | COMMITTED | a voter that was rebuilt twice under one leader never counted again
        9049017 | true  | CHANGES   | a check refused a late removal notice to a learner that had been added again
        """)
    void aSeedThatFoundAFaultHolds(long seed, boolean hasLink, Count count, String fault) {
        final SimReport run = hasLink ? simulation.run(seed) : SimCluster.runWithoutLink(simulation, seed);
        final long counted = switch (count) {
            case COMMITTED -> run.committed();
            case CHANGES -> run.changes();
            case INSTALLED -> run.installed();
        };
        assertTrue(counted > 0, fault);
    }

    @Test
    @DisplayName("a wiped sole founder that founds the group again takes no part in the first founding")
    void aSecondFoundingStaysApart() {
        assertTrue(simulation.run(161).committed() > 0);
        assertTrue(simulation.run(105).changes() > 0);
    }

    @Test
    @DisplayName("a directory that was replaced is started again, and does not get its id back")
    void aFormerDirectoryStaysOut() {
        assertTrue(simulation.run(24).changes() > 0);
        assertTrue(simulation.run(182).changes() > 0);
    }

    @Test
    @DisplayName("removed founders that are wiped and found the group again stop, and leave its members alone")
    void aSecondFoundingUnderRemovedIdsStaysApart() {
        assertTrue(simulation.run(22).committed() > 0);
        assertTrue(simulation.run(15).changes() > 0);
        assertTrue(simulation.run(1).committed() > 0);
    }

    @Test
    @DisplayName("a majority is wiped and founds the group again, while the others crash and know of no commit")
    void aCrashedSurvivorFollowsNoSecondFounding() {
        assertTrue(simulation.run(10).committed() > 0);
        assertTrue(simulation.run(44).committed() > 0);
        assertTrue(simulation.run(86).committed() > 0);
    }

    @Test
    @Tag("system")
    void membersChangeAndLeadersHandOver() throws InterruptedException {
        final Seeds.Totals totals = Seeds.play(simulation, 1, 20, line -> {});
        assertTrue(totals.changes() > 20 && totals.successions() > 1, totals.toString());
        assertTrue(totals.committed() > 1_000 && totals.installed() > 10, totals.toString());
    }

    @Test
    @Tag("slow")
    void aSeedIsOneRunFrameByFrame() {
        for (final long seed : List.of(1L, 2L, 3L)) {
            assertEquals(simulation.run(seed), simulation.run(seed));
        }
    }
}
