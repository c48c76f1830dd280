package io.balsa.client.internal.admin;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

import io.balsa.client.internal.admin.JobAnswer.Verdict;
import io.balsa.client.internal.message.SentMessage;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.RaftMetrics.Versions;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import io.balsa.raft.shared.call.ChangeFence;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.SnapshotStore.Snapshot;

/** Holds a sample of each message of administration. */
public final class SentAdminMessages {
    private static final Membership.Entry MEMBERS = new Membership.Entry(40, Membership.of(Levels.LEADER_POLICY,
        List.of(new Membership.Member(1, true, false, false, 41, "a:1", 2))).withLease(Duration.ofMillis(42)));
    static final Survey SURVEY = new Survey(new ChangeFence(43, 44, 45), new RaftStatus(1, Role.LEADER, 2, 3,
        4, 5, 6, 7, true, 8, Durability.MEMORY_QUORUM, Optional.of("trouble"), 9,
        List.of(new RaftStatus.Peer(10, 11, 12, true, false, "é:1"), new RaftStatus.Peer(13, 14, 15, false, true, "")),
        16, 17, new RaftStatus.Snapshots(18, 19, 20, 21, true, 22, 23, Optional.of("full")),
        new RaftStatus.StateCheck(24, 25, 26, 27, Optional.of("differs")), new RaftStatus.SlowApplies(28, 29),
        List.of(new RaftStatus.Stage("queue", 30, 31, 32, 33)), Optional.empty(), MEMBERS, false), Optional.empty());
    static final BackupOffer OFFER = new BackupOffer(1, new Snapshot(2, 3, 4, 5, 6), MEMBERS);
    static final List<WantedChange> CHANGES = Stream.<WantedChange>concat(
        Stream.of(Change.add(1, "a:1"), Change.addLearner(2, "b:2"), Change.replace(3, 4, "c:3"), Change.remove(5),
            Change.move(6, "d:4"), Change.cancel(), Change.upgrade()).map(WantedChange.OfMembers::new),
        Stream.of(new WantedChange.OfLease(Duration.ofMillis(250)),
            new WantedChange.OfPriorities(Map.of(0, 255, 7, 1))))
        .toList();

    private SentAdminMessages() {
    }

    /** Returns the requests, and then the bodies. */
    public static List<SentMessage> all() {
        final List<SentMessage> all = new ArrayList<>(List.of(
            SentMessage.request("status", AdminOperations.STATUS),
            SentMessage.request("survey", AdminOperations.SURVEY),
            SentMessage.request("change", AdminOperations.CHANGE),
            SentMessage.request("hand-over", AdminOperations.HAND_OVER),
            SentMessage.request("snapshot", AdminOperations.SNAPSHOT),
            SentMessage.request("backup-read", AdminOperations.BACKUP_READ),
            SentMessage.request("backup-open", AdminOperations.BACKUP_OPEN),
            SentMessage.request("backup-chunk", AdminOperations.BACKUP_CHUNK),
            SentMessage.request("backup-close", AdminOperations.BACKUP_CLOSE),
            SentMessage.of("status", SURVEY.status(), StatusMessage::encode, StatusMessage::decode),
            SentMessage.of("survey", SURVEY, Survey::encode, Survey::decode),
            SentMessage.of("backup-offer", OFFER, BackupOffer::encode, BackupOffer::decode),
            SentMessage.of("job-request", new JobRequest(1, SURVEY.fence(), 2, new byte[] {3}), JobRequest::encode,
                JobRequest::decode)));
        for (final Verdict verdict : List.of(Verdict.PENDING, Verdict.DONE, Verdict.REFUSED, Verdict.UNDECIDED,
            Verdict.FAILED)) {
            all.add(SentMessage.of("job-answer", new JobAnswer(verdict, 4, new byte[] {5}), JobAnswer::encode,
                JobAnswer::decode));
        }
        for (final WantedChange change : CHANGES) {
            all.add(SentMessage.of("wanted-change", change, WantedChange::encode, WantedChange::decode));
        }
        all.addAll(withFounding());
        all.addAll(withVersions());
        return all;
    }

    private static List<SentMessage> withFounding() {
        final RaftStatus plain = SURVEY.status();
        final Membership.Entry members = new Membership.Entry(40,
            MEMBERS.membership().withLevel(Levels.FOUNDING).withFounding(0x0102_0304_0506_0708L));
        final RaftStatus status = new RaftStatus(1, plain.role(), 2, 3, 4, 5, 6, 7, true, 8, plain.durability(),
            Optional.empty(), 9, List.of(), 16, 17, plain.snapshots(), plain.stateCheck(), plain.slowApplies(),
            List.of(), Optional.empty(), members, false);
        return List.of(SentMessage.of("status", status, StatusMessage::encode, StatusMessage::decode),
            changed("job-answer-changed", members.membership()), offer(members.membership()));
    }

    private static List<SentMessage> withVersions() {
        final Membership raised = MEMBERS.membership().withLevel(Levels.VERSIONS).withFounding(401).withVersion(504);
        final Versions versions =
            new Versions(504, 505, Map.of(1, new Versions.Member(501, 506, 503)), OptionalInt.of(502));
        final WantedChange raise = new WantedChange.OfVersion(505);
        return List.of(SentMessage.of("wanted-raise", raise, WantedChange::encode, WantedChange::decode),
            SentMessage.of("survey", new Survey(SURVEY.fence(), SURVEY.status(), Optional.of(versions)),
                Survey::encode, Survey::decode),
            changed("job-answer-raised", raised), offer(raised));
    }

    private static SentMessage changed(String name, Membership members) {
        return SentMessage.of(name, new ChangeOutcome.Done(41, members), done -> JobAnswer.changed(done).encode(),
            bytes -> JobAnswer.decode(bytes).change());
    }

    private static SentMessage offer(Membership members) {
        return SentMessage.of("backup-offer", new BackupOffer(1, OFFER.snapshot(), new Membership.Entry(40, members)),
            BackupOffer::encode, BackupOffer::decode);
    }
}
