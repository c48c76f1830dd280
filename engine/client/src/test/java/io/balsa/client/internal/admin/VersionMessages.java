package io.balsa.client.internal.admin;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.message.SentMessage;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.RaftMetrics.Versions;
import io.balsa.raft.SubmitOutcome.Reason;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;

/**
 * Writes the messages that commit 7d278b01 has added for an application's versions. {@code .ci/formats} compiles this
 * class against that commit as well, so it uses what both have.
 */
public final class VersionMessages {
    private VersionMessages() {
    }

    static List<String> written() {
        return all().stream().map(SentMessage::line).toList();
    }

    /** Returns the samples. */
    public static List<SentMessage> all() {
        final Survey former = SentAdminMessages.SURVEY;
        final Membership raised =
            former.status().members().membership().withLevel(Levels.VERSIONS).withFounding(401).withVersion(504);
        final Versions versions =
            new Versions(504, 505, Map.of(1, new Versions.Member(501, 506, 503)), OptionalInt.of(502));
        final PortAnswer early =
            new PortAnswer(Result.rejectedBecause("why", Reason.NOT_UPGRADED), 301, 302, PortAnswer.Role.LEADS, "a:1");
        final BackupOffer offer =
            new BackupOffer(1, SentAdminMessages.OFFER.snapshot(), new Membership.Entry(40, raised));
        final WantedChange raise = new WantedChange.OfVersion(505);
        return List.of(SentMessage.request("version-at", PortOperation.VERSION_AT),
            SentMessage.of("answer-not-upgraded", early, PortAnswer::encode, PortAnswer::decode),
            SentMessage.of("wanted-raise", raise, WantedChange::encode, WantedChange::decode),
            SentMessage.of("job-answer-raised", new ChangeOutcome.Done(41, raised),
                done -> JobAnswer.changed(done).encode(), bytes -> JobAnswer.decode(bytes).change()),
            SentMessage.of("survey", new Survey(former.fence(), former.status(), Optional.of(versions)),
                Survey::encode, Survey::decode),
            SentMessage.of("backup-offer", offer, BackupOffer::encode, BackupOffer::decode));
    }
}
