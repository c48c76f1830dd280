package io.balsa.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import io.balsa.admin.NodeStatus;
import io.balsa.admin.StatusAnswer;
import org.junit.jupiter.api.Test;

final class ClusterHealthTest {
    private static final String SOUND_FOLLOWER = """
        {"id":1,"role":"follower","term":7,"leader":0,"voter":true,"peers":[{},{}],"failure":null}""";

    @Test
    void aMajorityIsEnoughUnlessAllAreAskedFor() {
        final ClusterHealth oneAway = health(leader(true, false), SOUND_FOLLOWER);
        assertTrue(oneAway.isGood(false));
        assertFalse(oneAway.isGood(true));
        assertEquals("ok: node 0 leads, 2 of 3 members are well; node 2 is not heard by the leader",
            oneAway.line(false));
        assertTrue(health(leader(true, true)).isGood(true), "the leader hears those that were not asked");
    }

    @Test
    void aMemberThatHasStoppedOrDoesNotVoteIsNotWell() {
        final ClusterHealth health = health(leader(true, true),
            SOUND_FOLLOWER.replace("\"voter\":true", "\"voter\":false"),
            SOUND_FOLLOWER.replace("\"id\":1", "\"id\":2").replace("null", "\"the disk is gone\""));
        assertFalse(health.isGood(false));
        assertEquals("not ok: node 0 leads, 1 of 3 members are well; node 1 does not vote yet; node 2 has stopped: the "
            + "disk is gone", health.line(false));
    }

    @Test
    void withoutALeaderNothingIsWell() {
        final ClusterHealth health = health(SOUND_FOLLOWER, leader(true, true).replace("null", "\"the heap is full\""));
        assertFalse(health.isGood(false));
        assertTrue(health.line(false).startsWith("not ok; no leader is known"));
    }

    @Test
    void withoutALeaderTheMissingMembersAreNamed() {
        final String candidate = leaderAt(9, 9, 9, 9, 9).replace("\"role\":\"leader\"", "\"role\":\"candidate\"");
        final ClusterHealth health = health(candidate,
            SOUND_FOLLOWER.replace("\"id\":1", "\"id\":2").replace("null", "\"the disk is gone\""));
        assertEquals("not ok; no leader is known; node 1 gave no answer; node 2 has stopped: the disk is gone; node 3 "
            + "gave no answer", health.line(false));
        assertFalse(health.mayImprove());
    }

    @Test
    void aLearnerCountsForAllAndNotForTheMajority() {
        final ClusterHealth dead = health(leaderAt(9, 9, 9, 9, 9).replace("true}]", "false}]"));
        assertEquals("not ok: node 0 leads, 3 of 4 members are well; node 3 is not heard by the leader",
            dead.line(true));
        assertTrue(dead.isGood(false));
        assertFalse(health(leaderAt(9, 9, 4, 4, 9)).isGood(false));
        assertTrue(health(leaderAt(9, 9, 9, 9, 9),
            "{\"id\":3,\"role\":\"follower\",\"voter\":false,\"appliedIndex\":9}").isGood(true));
    }

    @Test
    void aMemberThatIsHeardAndStaysBehindIsNotWell() {
        assertEquals("not ok: node 0 leads, 2 of 4 members are well; node 1 has applied only 0 of 3928 entries; node 2 "
            + "is behind, at entry 4 of 3928", health(leaderAt(3928, 3928, 3928, 4, 3928), SOUND_FOLLOWER).line(true));
    }

    @Test
    void aLeaderThatCannotCommitFailsEveryCheck() {
        assertEquals("not ok: node 0 leads, 3 of 4 members are well; node 0 cannot commit entry 9",
            health(leaderAt(9, 8, 9, 9, 9)).line(false));
        assertEquals("not ok: node 0 leads, 3 of 4 members are well; node 0 has a full disk", health(
            leaderAt(9, 9, 9, 9, 9).replace("[]", "[{\"node\":0,\"why\":\"has a full disk\"}]")).line(false));
    }

    @Test
    void underLoadAllTrailAndAreWell() throws InterruptedException {
        final List<NodeStatus> first = reading(leaderAt(100, 90, 90, 80, 70));
        assertFalse(ClusterHealth.of(first, first).isGood(false));
        assertEquals("ok: node 0 leads, 4 of 4 members are well", StatusReport
            .judge(first, () -> List.of(new StatusAnswer.Answered(leaderAt(200, 190, 190, 180, 170)))).line(true));
    }

    private static String leader(boolean hearsFirst, boolean hearsSecond) {
        return """
            {"id":0,"role":"leader","term":7,"leader":0,"voter":true,"peers":[{"id":1,"connected":%s},
             {"id":2,"connected":%s}],"failure":null}""".formatted(hearsFirst, hearsSecond);
    }

    private static ClusterHealth health(String... answers) {
        return ClusterHealth.of(reading(answers), reading(answers));
    }

    private static List<NodeStatus> reading(String... answers) {
        return Stream.of(answers).map(NodeStatus::parse).toList();
    }

    /** Describes a leader of three voters and the learner 3, with how much of its log each follower has. */
    private static String leaderAt(long last, long commit, long first, long second, long learner) {
        return String.format(Locale.ROOT, """
            {"id":0,"role":"leader","leader":0,"voter":true,"lastIndex":%d,"commitIndex":%d,"appliedIndex":%d,
             "peers":[{"id":1,"connected":true,"matchIndex":%d},{"id":2,"connected":true,"matchIndex":%d},
              {"id":3,"matchIndex":%d,"connected":true}],"members":[{"id":0,"role":"voter"},{"id":1,"role":"voter"},
              {"id":2,"role":"voter"},{"id":3,"role":"learner"}],"hindrances":[]}""",
            last, commit, commit, first, second, learner);
    }
}
