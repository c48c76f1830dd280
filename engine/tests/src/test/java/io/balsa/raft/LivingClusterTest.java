package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.balsa.raft.testkit.Seeds;
import io.balsa.raft.testkit.Simulation;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Groups whose members change all the time, in the same bad world as those of {@link SimulatorTest}. {@code -Dseed=N}
 * plays one seed and tells its last events, {@code -Dseeds=N} plays that many.
 */
class LivingClusterTest {
    private static final long SEEDS = 100;
    private static final long SOAK_SEEDS = 1_000;

    private final Simulation<Long> simulation = Simulation.ofRegisters().withGroupSizes(1, 3, 3, 3, 4, 5)
        .withNewcomers(3)
        .withReplay(seed -> "mvn -q -pl engine/tests -am verify -Dtest=LivingClusterTest -Dseed=" + seed);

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

    /** Nobody told it where the leader is, nor the leader where it is: it was left out for good. */
    @Test
    @DisplayName("a learner that lost its directory, and moved, finds the leader though it knows only two that follow")
    void aLearnerThatLostItsDirectoryAndMovedFindsTheLeader() {
        assertTrue(simulation.runWithoutLink(700_247).changes() > 0);
    }

    @Test
    @DisplayName("a change of members that waits for room on the leader's disk goes on when there is some, not later")
    void aChangeGoesOnWhenTheDiskHasRoom() {
        assertTrue(simulation.runWithoutLink(2_003_582).committed() > 0);
    }

    @Test
    @DisplayName("a removed server joins with an empty directory, and votes in a term in which its former one did")
    void aServerUnderAnOldIdVotesAsAnother() {
        assertTrue(simulation.runWithoutLink(2_012_193).changes() > 0);
    }

    @Test
    @DisplayName("a newcomer that begins anew does not become a voter before the group knows its new directory")
    void aNewcomerThatBeginsAnewIsNamedBeforeItVotes() {
        assertTrue(simulation.runWithoutLink(2_016_315).committed() > 0);
    }

    @Test
    @DisplayName("a learner that has moved and knows no other member is found once the operator names its address")
    void aLearnerThatKnowsNoMemberIsMovedByTheOperator() {
        assertTrue(simulation.runWithoutLink(3_000_781).committed() > 0);
    }

    @Test
    @DisplayName("a server that loses its directory twice under one leader has the last one named")
    void aServerThatIsRebuiltTwiceCountsAgain() {
        assertTrue(simulation.runWithoutLink(3_007_516).committed() > 0);
    }

    @Test
    @DisplayName("a log is compacted behind its own snapshot while a newer one, of another leader, has just arrived")
    void aLogIsCompactedWhileANewerSnapshotArrives() {
        assertTrue(simulation.runWithoutLink(1_011_520).installed() > 0);
    }

    @Test
    @DisplayName("a leader that has removed itself is added again, and becomes the only voter")
    void aRemovedLeaderIsAddedAgain() {
        assertTrue(simulation.runWithoutLink(1_055_864).changes() > 0);
    }

    /** {@link PeerAddressesTest} stages that case. This run ends no change, since its newcomer's disk stays full. */
    @Test
    @DisplayName("the seed in which no candidate reached a moved voter keeps every promise")
    void theSeedOfTheMovedVoterKeepsEveryPromise() {
        assertTrue(simulation.runWithoutLink(1_063_240).committed() > 0);
    }

    @Test
    @DisplayName("a leader dies in the cycle in which it commits by a configuration that its follower lacks")
    void aLeaderDiesAsItCommitsByANewConfiguration() {
        assertTrue(simulation.runWithoutLink(1_163_314).committed() > 0);
    }

    @Test
    @DisplayName("a running voter is not removed just after an election while another one is down")
    void aRemovalJustAfterAnElectionReliesOnNoDeadVoter() {
        assertTrue(simulation.run(8).committed() > 0);
    }

    @Test
    @DisplayName("a wiped sole founder that founds the group again takes no part in the first founding")
    void aSecondFoundingStaysApart() {
        assertTrue(simulation.run(161).changes() > 0);
    }

    @Test
    @DisplayName("a directory that was replaced is started again, and does not get its id back")
    void aFormerDirectoryStaysOut() {
        assertTrue(simulation.run(24).changes() > 0);
    }

    @Test
    @DisplayName("removed founders that are wiped and found the group again stop, and leave its members alone")
    void aSecondFoundingUnderRemovedIdsStaysApart() {
        assertTrue(simulation.run(14).changes() > 0);
    }

    @Test
    @DisplayName("a majority is wiped and founds the group again, while the others crash and know of no commit")
    void aCrashedSurvivorFollowsNoSecondFounding() {
        assertTrue(simulation.run(10).committed() > 0);
        assertTrue(simulation.run(44).committed() > 0);
    }

    @Test
    @DisplayName("a learner whose naming was lost hears of its removal just after it was added again")
    void aLateWordOfARemovalHasItsProof() {
        assertTrue(simulation.run(9_049_017).changes() > 0);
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
