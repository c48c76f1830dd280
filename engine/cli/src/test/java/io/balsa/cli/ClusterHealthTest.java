package io.balsa.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import io.balsa.admin.DirectoryNotices;
import io.balsa.admin.NodeStatus;
import io.balsa.admin.StatusAnswer;
import io.balsa.node.shared.ExitStatus;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import picocli.CommandLine;

@ResourceLock(Resources.SYSTEM_OUT)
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
        assertEquals("not ok; no leader is known; node 1 gave no status; node 2 has stopped: the disk is gone; node 3 "
            + "gave no status", health.line(false));
        assertFalse(health.mayImprove(true));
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
    void aStalledDiskIsNamedAlsoWhereItsMemberIsSilentOrNobodyLeads() {
        final String stalled =
            "{\"hindrances\":[{\"node\":1,\"why\":\"has a stalled disk\"}]," + SOUND_FOLLOWER.substring(1);
        final String start = "ok: node 0 leads, 2 of 3 members are well; node 1 ";
        assertEquals(start + "has a stalled disk", health(leader(true, true), stalled).line(false));
        assertEquals("not " + start + "is not heard by the leader, and has a stalled disk",
            health(leader(false, true), stalled).line(true));
        assertTrue(health(stalled).line(false).startsWith("not ok; no leader is known; node 1 has a stalled disk"));
    }

    @Test
    void underLoadAllTrailAndAreWell() throws InterruptedException {
        final List<NodeStatus> first = reading(leaderAt(100, 90, 90, 80, 70));
        assertFalse(ClusterHealth.of(first, first).isGood(false));
        assertEquals(ExitStatus.OK, check(leaderAt(100, 90, 90, 80, 70), leaderAt(200, 190, 190, 180, 170)));
    }

    @Test
    void aSecondClusterInALaterReadingFailsTheCheck() throws InterruptedException {
        final String trailing = with(leaderAt(100, 90, 90, 80, 70), "clusterId", "a");
        final String well = leaderAt(200, 200, 200, 200, 200);
        assertEquals(ExitStatus.NEGATIVE, check(trailing, with(well, "clusterId", "b")));
        assertEquals(ExitStatus.OK, check(trailing, well), "a missing id is no second one");
    }

    @Test
    void aGroupWhoseStatesDifferFailsEveryCheck() {
        assertEquals("not ok: node 0 leads, 1 of 3 members are well; node 0 reports that why; node 1 reports that the"
            + " states differ",
            health(with(leader(true, true), "mismatch", "why"), with(SOUND_FOLLOWER, "mismatch", "told")).line(false));
    }

    @Test
    void aNewGroupWithoutAVersionFailsEveryCheck() {
        final String trouble = "this group has no version yet that suits all its founders: node 2 does not answer";
        assertEquals("not ok: node 0 leads, 2 of 3 members are well; node 0 reports that " + trouble,
            health(with(leader(true, true), "quorumTrouble", trouble)).line(false));
    }

    @Test
    void onlyTheCheckOfAllWaitsUntilAStartedMemberIsCompared() {
        final ClusterHealth health = health(leader(true, true), with(SOUND_FOLLOWER, "checkIndex", "-1"));
        assertEquals("not ok: node 0 leads, 2 of 3 members are well; node 1 has started, and its state is not compared"
            + " yet", health.line(true));
        assertTrue(health.mayImprove(true));
        assertTrue(health.isGood(false));
        assertFalse(health.mayImprove(false));
    }

    @Test
    void aHungCallFailsTheCheckOfAQuietGroup() throws InterruptedException {
        final String before = with(leader(true, true), "slowestApplyMs", "7000");
        final String after = with(leader(true, true), "slowestApplyMs", "8000");
        assertEquals("not ok: node 0 leads, 2 of 3 members are well; node 0 has been in one call of its state machine"
            + " for 8 s", ClusterHealth.of(reading(before), reading(after)).line(false));
        assertEquals(ExitStatus.OK, check(before, before), "that call has ended");
        assertEquals(ExitStatus.NEGATIVE, check(before, leader(false, false)), "the second reading decides");
    }

    @Test
    void aMemberWhoseSnapshotFailedFailsOnlyTheCheckOfAll() {
        final String field = "snapshotFailure";
        final String words = "could not take a snapshot: why";
        final ClusterHealth health = health(with(leader(true, true), field, "why"), with(SOUND_FOLLOWER, field, "why"));
        assertTrue(health.isGood(false));
        assertTrue(health.line(true).startsWith("not ok: node 0 leads, 1 of 3 members are well; node 0 " + words),
            health.line(true));
        assertFalse(health(with(leaderAt(9, 8, 9, 9, 9), field, "why")).isGood(false), "it hides no graver fault");
    }

    @Test
    void aWarningOfAMemberThatVotesFailsNothing() {
        assertTrue(health(leader(true, true), with(SOUND_FOLLOWER, "quorumTrouble", "a warning")).isGood(true));
    }

    @Test
    void aVoterThatNeverVotesIsGivenItsCure() {
        final String start = "not ok: node 0 leads, 2 of 3 members are well; ";
        final String cure = "node 1 never votes. Rebuild it";
        final String leader = leader(true, true);
        final String wiped = SOUND_FOLLOWER.replace("true", "false");
        assertEquals(start + cure, health(leader, with(wiped, "quorumTrouble", cure)).line(true));
        assertEquals(start + cure, health(with(leader, "quorumTrouble", cure)).line(true));
        assertEquals(start + DirectoryNotices.neverVotes("node 1"),
            health(leader, with(wiped, "standing", "follower")).line(true));
        assertTrue(health(with(leader, "quorumTrouble", cure), SOUND_FOLLOWER).isGood(true));
    }

    /** Returns the exit status of a check of all members, whose polls get these answers in turn. */
    private static int check(String... readings) throws InterruptedException {
        final Iterator<String> next = List.of(readings).iterator();
        return CommandLine.populateCommand(new StatusReport(), "--check", "--all")
            .print(() -> List.of(new StatusAnswer.Answered("h:7400", next.next())), Assertions::fail);
    }

    private static String with(String status, String field, String value) {
        return "{\"" + field + "\":\"" + value + "\"," + status.substring(1);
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
