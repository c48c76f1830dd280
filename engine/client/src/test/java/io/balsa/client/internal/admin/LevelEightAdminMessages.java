package io.balsa.client.internal.admin;

import java.util.List;
import java.util.Optional;

import io.balsa.client.internal.message.SentMessage;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;

/**
 * Holds the messages of administration that carry a membership, at level 8. {@code .ci/formats} compiles this class
 * against commit 5df88623 as well, so it uses what both have.
 */
public final class LevelEightAdminMessages {
    private LevelEightAdminMessages() {
    }

    /** Returns the samples, which have the id of a founding. */
    public static List<SentMessage> all() {
        final RaftStatus former = SentAdminMessages.SURVEY.status();
        final Membership.Entry members = new Membership.Entry(40,
            former.members().membership().withLevel(Levels.FOUNDING).withFounding(0x0102_0304_0506_0708L));
        final RaftStatus status = new RaftStatus(1, former.role(), 2, 3, 4, 5, 6, 7, true, 8, former.durability(),
            Optional.empty(), 9, List.of(), 16, 17, former.snapshots(), former.stateCheck(), former.slowApplies(),
            List.of(), Optional.empty(), members, false);
        return List.of(SentMessage.of("status", status, StatusMessage::encode, StatusMessage::decode),
            SentMessage.of("job-answer-changed", new ChangeOutcome.Done(41, members.membership()),
                done -> JobAnswer.changed(done).encode(), bytes -> JobAnswer.decode(bytes).change()),
            SentMessage.of("backup-offer", new BackupOffer(1, SentAdminMessages.OFFER.snapshot(), members),
                BackupOffer::encode, BackupOffer::decode));
    }
}
