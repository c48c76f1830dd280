package io.balsa.raft.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import io.balsa.raft.CommandId;
import io.balsa.raft.SubmitOutcome;
import org.junit.jupiter.api.Test;

/** Checks the submissions that carry the commands of a member's streams. */
class StreamAttemptTest {
    private static final SubmitOutcome<Long> APPLIED = new SubmitOutcome.Applied<>(1, 1L);

    private final byte[] bytes = SessionEntry.withHeadroom(new byte[1]);
    private final List<SubmitOutcome<Long>> received = new ArrayList<>();

    private Submission<Long> carry(Submission<Long> attempt, boolean isFirst) {
        attempt.carry(new CommandId(7, 1), bytes, isFirst, (outcome, replyBytes) -> received.add(outcome));
        attempt.entry = attempt.command;
        return attempt;
    }

    @Test
    void onlyARepetitionCopiesTheBytesAndIsFoundByItsId() {
        final Submission<Long> first = carry(Submission.ofStream(), true);
        assertSame(bytes, first.command);
        assertFalse(first.isNamed());
        final Submission<Long> second = carry(Submission.ofStream(), false);
        assertNotSame(bytes, second.command);
        assertTrue(second.isNamed());
    }

    @Test
    void aCancelledAttemptIsNeitherSentNorAnswered() {
        final Submission<Long> attempt = carry(Submission.ofStream(), true);
        attempt.cancel();
        assertFalse(attempt.claimForSending());
        attempt.answer(APPLIED);
        assertEquals(List.of(), received);
        assertNull(attempt.result());
    }

    @Test
    void anAttemptIsUsedAgainOnlyIfItHasLeftTheQueue() {
        final Submission<Long> attempt = carry(Submission.ofStream(), true);
        assertTrue(attempt.claimForSending());
        attempt.answer(APPLIED);
        attempt.answer(APPLIED);
        assertEquals(List.of(APPLIED), received);
        assertFalse(attempt.tryReset());
        attempt.sentBytes = attempt.entryLength();
        assertTrue(attempt.tryReset());
        carry(attempt, true);
        assertFalse(attempt.isSent() || attempt.isDone());
        assertNull(attempt.result());
    }
}
