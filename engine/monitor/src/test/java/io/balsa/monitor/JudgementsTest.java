package io.balsa.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

import io.balsa.raft.RaftEvent;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import io.balsa.raft.shared.ChangeRefusals;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.DurationRecorder;
import io.balsa.raft.spi.Membership;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Judges made-up readings, at made-up times. */
class JudgementsTest {
    private static final long SECOND = 1_000_000_000;
    private static final long NO_LEADER = -1;

    private final HealthCheck check = new HealthCheck();
    private RaftMetrics.PendingForce force = RaftMetrics.PendingForce.NONE;
    private Optional<String> mismatch = Optional.empty();
    private Optional<String> quorumTrouble = Optional.empty();
    private long checkIndex;
    private boolean votes = true;
    private boolean namedVoter = true;
    private List<RaftMetrics.Follower> followers = List.of();

    @Test
    void aNodeUnderLoadIsReadyWhileItTrailsByLessThanFiveSeconds() {
        assertEquals("no leader", judge(1, NO_LEADER, 0));
        assertEquals("catching up", judge(2, 1_000, 900));
        assertEquals("ready", judge(3, 2_000, 1_900));
        assertEquals("catching up", judge(8, 7_000, 1_950));
    }

    @Test
    void aNewGroupThatLacksAFounderSaysSo() {
        quorumTrouble = Optional.of(ChangeRefusals.AWAITS_FOUNDERS + ", and lacks node 2");
        assertEquals("a founder is missing", judge(1, NO_LEADER, 0));
    }

    @Test
    void readinessOutlastsAnElectionButNotAnOutage() {
        assertEquals("ready", judge(1, 10, 10));
        assertEquals("ready", judge(3, NO_LEADER, 10));
        assertEquals(Health.notReady("no leader"), check.judge(reading(600, NO_LEADER, 10), 600 * SECOND));
    }

    @Test
    void aMemberIsUnreadyWhileTheStatesDiffer() {
        mismatch = Optional.of("the voters' states differ");
        assertEquals("the members' states differ", judge(1, 10, 10));
        mismatch = Optional.empty();
        assertEquals("ready", judge(2, 10, 10));
    }

    @Test
    void aMemberIsUnreadyUntilItsStateIsComparedAfterItsStart() {
        checkIndex = -1;
        assertEquals("catching up", judge(1, 10, 5));
        assertEquals("the state is not compared yet", judge(2, 10, 10));
        checkIndex = 1_024;
        assertEquals("ready", judge(3, 1_024, 1_024));
    }

    @Test
    void aRebuiltVoterIsReadyOnceItVotesAndALearnerWithoutThat() {
        votes = false;
        assertEquals("not voting yet", judge(1, 10, 10));
        namedVoter = false;
        assertEquals("ready", judge(2, 10, 10));
    }

    @Test
    void aLoopThatHangsEndsReadinessAndThenLiveness() {
        final RaftMetrics last = reading(1, 10, 10);
        assertEquals(Health.READY, check.judge(last, SECOND));
        assertEquals(Health.notReady("the Raft loop does not answer"), check.judge(last, 10 * SECOND));
        assertFalse(check.judge(last, 31 * SECOND).live());
    }

    @Test
    void aStalledDiskEndsReadinessAlthoughTheNodeApplies() {
        force = new RaftMetrics.PendingForce(4 * SECOND, false);
        assertEquals("ready", judge(1, 10, 10));
        force = new RaftMetrics.PendingForce(5 * SECOND, true);
        assertEquals("the disk has stalled", judge(2, 20, 20));
        force = RaftMetrics.PendingForce.NONE;
        assertEquals("ready", judge(3, 30, 30));
    }

    @Test
    void aLoopThatWaitsForAVoteStaysLiveWhateverTheTimeout() {
        assertEquals("ready", judge(1, 10, 10));
        force = new RaftMetrics.PendingForce(40 * SECOND, false);
        assertTrue(check.judge(reading(1, 10, 10), 41 * SECOND).live());
        force = new RaftMetrics.PendingForce(90 * SECOND, true);
        assertEquals(Health.notReady("the disk has stalled"), check.judge(reading(1, 10, 10), 91 * SECOND));
        force = RaftMetrics.PendingForce.NONE;
        assertTrue(check.judge(reading(1, 10, 10), 92 * SECOND).live());
        assertFalse(check.judge(reading(1, 10, 10), 122 * SECOND).live());
    }

    @Test
    void aDivergenceIsReportedForFiveMinutes() {
        final History history = new History();
        assertFalse(history.sawDivergence(Instant.EPOCH));
        history.onEvent(new RaftEvent.Diverged(0, 1_024, 1, 2), Instant.EPOCH);
        assertTrue(history.sawDivergence(Instant.ofEpochSecond(299)));
        assertFalse(history.sawDivergence(Instant.ofEpochSecond(300)));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        100, true,  true,  false, 0,   1,
        100, true,  false, false, 0,   1,   does not answer the leader
        50,  true,  true,  true,  0,   1,   disk is full
        0,   false, true,  false, 400, 1,   receiving a snapshot: 25%
        0,   false, true,  false, 0,   1,   the leader is looking for the last common entry
        50,  true,  true,  false, 0,   250, slow network or disk: answers take 250 ms
        50,  true,  true,  false, 0,   1,   catching up
        """)
    void theLeaderSaysWhyAFollowerLags(long match, boolean streaming, boolean connected, boolean full, long snapshot,
                                       long answerMs, String why) {
        final RaftStatus.Peer peer = new RaftStatus.Peer(1, match, match + 1, streaming, connected, "");
        final DurationRecorder answers = new DurationRecorder();
        answers.record(60 * SECOND);
        followers = List.of(new RaftMetrics.Follower(peer, false, 0, answers.read(), 0, 0));
        answers.record(answerMs * 1_000_000);

        assertEquals(Optional.ofNullable(why), Diagnosis.ofFollower(
            new RaftMetrics.Follower(peer, full, 0, answers.read(), snapshot / 4, snapshot), reading(1, 100, 100)));
    }

    private String judge(long second, long leaderCommit, long applied) {
        return check.judge(reading(second, leaderCommit, applied), second * SECOND).reason();
    }

    private RaftMetrics reading(long second, long leaderCommit, long applied) {
        final Membership group =
            Membership.of(2, List.of(new Membership.Member(0, namedVoter, false, false, 1, "", 0)));
        final RaftStatus status = new RaftStatus(0, Role.FOLLOWER, 1, 1, applied, applied, applied, applied, votes, 1,
            Durability.FORCED, quorumTrouble, 0, List.of(), 0, 0, RaftStatus.Snapshots.NONE,
            new RaftStatus.StateCheck(checkIndex, 0, 0, 0, mismatch),
            RaftStatus.SlowApplies.NONE, List.of(), Optional.empty(),
            new Membership.Entry(1, group), false);
        return new RaftMetrics(status, second * SECOND, 0,
            leaderCommit == NO_LEADER ? OptionalLong.empty() : OptionalLong.of(leaderCommit), null, null, Map.of(),
            null, followers, RaftMetrics.ClockOffsets.NONE, new RaftMetrics.Leases(0, 0, 0), RaftMetrics.Replies.NONE,
            force, 0, RaftMetrics.Versions.NONE, Optional.empty());
    }
}
