package io.balsa.raft.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

import io.balsa.raft.SubmitOutcome;
import org.junit.jupiter.api.Test;

class PendingRunsTest {
    private static final long SESSION = 7;
    private static final SubmissionRun.Header HEADER =
        new SubmissionRun.Header(SessionEntry.COMMAND, 9, SESSION, 1, null);

    private final PendingRuns pending = new PendingRuns();

    private Submission<?> addTo(SubmissionRun run) {
        final Submission<?> submission = Submission.of(new byte[1], Duration.ZERO);
        pending.add(run, submission);
        return submission;
    }

    @Test
    void aWithdrawnCopyHidesNoOriginalThatWasSent() {
        final Submission<?> original = addTo(new SubmissionRun(HEADER, 1, 1));
        addTo(new SubmissionRun(HEADER, 1, 2)).giveUp(SubmitOutcome.Reason.OVERLOADED, SubmitOutcome.Cause.TIMEOUT);
        assertFalse(pending.hasClaimedCopy(SESSION, 1));

        assertTrue(original.claimForSending());
        assertTrue(pending.hasClaimedCopy(SESSION, 1));
        assertFalse(pending.hasClaimedCopy(SESSION, 2));
    }

    @Test
    void everyPartOfASplitRunKeepsItsHistory() {
        final SubmissionRun run = new SubmissionRun(HEADER, 1, 1);
        final List<Submission<?>> all = List.of(addTo(run), addTo(run), addTo(run), addTo(run));
        run.deadlineNs = 500;
        run.repeats = 2;
        run.copies = 3;
        run.mayBeInSnapshot = true;
        pending.splitBefore(pending.splitBefore(run, 2), 1);
        pending.splitBefore(run, 3);
        assertEquals(all, held());
        assertEquals(all.size(), pending.toList().size());
        for (final SubmissionRun part : pending.toList()) {
            assertEquals(500, part.deadlineNs);
            assertEquals(2, part.repeats);
            assertEquals(3, part.copies);
            assertTrue(part.mayBeInSnapshot);
        }
    }

    @Test
    void itHoldsWhatASortedMapHoldsOverSplitsAndGaps() {
        final SplittableRandom random = new SplittableRandom(1);
        final NavigableMap<Long, Submission<?>> expected = new TreeMap<>();
        SubmissionRun newest = new SubmissionRun(HEADER, 1, 1);
        for (long sequence = 1; sequence < 3_000; sequence++) {
            if (random.nextInt(80) == 0 || !newest.isContinuedBy(SessionEntry.COMMAND, SESSION, sequence, 1, null)) {
                newest = new SubmissionRun(HEADER, sequence, sequence);
            }
            expected.put(sequence, addTo(newest));
            final long other = random.nextInt(4) == 0 ? expected.firstKey() : sequence - random.nextInt(100);
            final SubmissionRun run = pending.withCommand(SESSION, other);
            assertEquals(expected.containsKey(other), run != null);
            assertSame(run, pending.withEntry(HEADER.origin(), other));
            assertNull(pending.withRequest(SESSION, other));
            if (run != null && run.next(0) < run.placeOf(other) && random.nextInt(10) == 0) {
                pending.splitBefore(run, run.placeOf(other));
            } else if (run != null) {
                assertSame(expected.remove(other), pending.remove(run, run.placeOf(other)));
            }
            assertEquals(List.copyOf(expected.values()), held());
            assertEquals(expected.size(), pending.size());
            assertEquals(expected.isEmpty() ? sequence + 1 : expected.firstKey(),
                pending.lowest(SESSION, 1, sequence + 1));
        }
    }

    private List<Submission<?>> held() {
        final List<Submission<?>> held = new ArrayList<>();
        for (final SubmissionRun run : pending.toList()) {
            for (int place = run.next(0); place < SubmissionRun.END; place = run.next(place + 1)) {
                held.add(run.at(place));
            }
        }
        return held;
    }
}
