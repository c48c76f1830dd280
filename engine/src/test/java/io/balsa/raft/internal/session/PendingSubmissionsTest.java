package io.balsa.raft.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;

import io.balsa.raft.CommandId;
import io.balsa.raft.SubmitOutcome;
import org.junit.jupiter.api.Test;

class PendingSubmissionsTest {
    @Test
    void aWithdrawnCopyHidesNoOriginalThatWasSent() {
        final PendingSubmissions pending = new PendingSubmissions();
        final Submission<?> original = addCopy(pending, 1);
        addCopy(pending, 2).abandon(SubmitOutcome.Reason.OVERLOADED, SubmitOutcome.Cause.TIMEOUT);
        assertFalse(PendingSubmissions.hasSentCopy(addCopy(pending, 3)));

        assertTrue(original.claimForSending());
        assertTrue(PendingSubmissions.hasSentCopy(addCopy(pending, 4)));
    }

    private static Submission<?> addCopy(PendingSubmissions pending, long ticket) {
        final Submission<?> copy = Submission.of(new CommandId(7, 1), new byte[1], Duration.ZERO);
        copy.ticket = ticket;
        pending.add(copy);
        return copy;
    }

    @Test
    void itHoldsWhatASortedMapHolds() {
        final SplittableRandom random = new SplittableRandom(1);
        final PendingSubmissions pending = new PendingSubmissions();
        final TreeMap<Long, Submission<?>> expected = new TreeMap<>();
        for (long ticket = 1; ticket < 3_000; ticket++) {
            final Submission<?> submission = Submission.ofSession(Duration.ZERO);
            submission.ticket = ticket;
            pending.add(submission);
            expected.put(ticket, submission);
            final long other = ticket - random.nextInt(100);
            assertSame(expected.get(other), pending.get(other));
            if (expected.containsKey(other)) {
                pending.remove(expected.remove(other));
            }
            if (ticket % 500 == 0) {
                final int step = (int) (ticket / 500) % 3 + 1;
                pending.removeIf(one -> one.ticket % step == 0);
                expected.keySet().removeIf(one -> one % step == 0);
            }
            final List<Submission<?>> held = new ArrayList<>();
            pending.forEach(held::add);
            assertEquals(List.copyOf(expected.values()), held);
            assertEquals(expected.isEmpty(), pending.isEmpty());
        }
    }
}
