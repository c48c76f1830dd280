package io.balsa.benchmarks.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.balsa.raft.Feed;
import io.balsa.raft.LookOutcome;
import org.junit.jupiter.api.Test;

/** Compares feeds that are right and wrong with a member's state. */
final class FeedCopyTest {
    private final Journal journal = new Journal(() -> 0, line -> {});
    private final FeedCopy copy = new FeedCopy("service", journal);
    private final Ledger member = new Ledger(Bug.NONE);

    @Test
    void aFeedMayRunAheadOfTheState() {
        follow(List.of(1, 2), List.of(1, 2, 3));
        member.apply(append(3));
        copy.compare(new LookOutcome.Seen<>(3, member.snapshot()), position -> new Feed.Gone<>("it is not asked"));
        assertEquals(List.of(), journal.findings());
        assertEquals(2, copy.comparisons());
    }

    @Test
    void aGapInTheFeedIsFound() {
        follow(List.of(1, 2, 3), List.of(1, 3));
        assertFound("the feed gives another state");
    }

    @Test
    void aRepetitionInTheFeedIsFound() {
        follow(List.of(1, 2), List.of(1, 1, 2));
        assertFound("the feed gives another state");
    }

    @Test
    void aStreamOutOfOrderIsFound() {
        follow(List.of(2, 1), List.of(2, 1));
        assertFound("command 2 of stream 1 was applied after its 0");
    }

    @Test
    void goneLoadsTheStateAndProvesNothing() {
        follow(List.of(), List.of());
        member.apply(append(1));
        copy.compare(new LookOutcome.Seen<>(1, member.snapshot()), position -> new Feed.Gone<>("compacted"));
        copy.compare(new LookOutcome.Seen<>(1, member.snapshot()), position -> new Feed.Gone<>("compacted"));
        assertEquals(List.of(), journal.findings());
        assertEquals(0, copy.comparisons());
        assertEquals(1, copy.reloads());
    }

    /** A command's index is its number in the stream. */
    private void follow(List<Integer> applied, List<Integer> fed) {
        final List<Feed.Entry<Ledger.Order>> entries =
            fed.stream().<Feed.Entry<Ledger.Order>>map(index -> new Feed.Command<>(index, 1, append(index))).toList();
        final Feed<Ledger.Order> batch =
            new Feed.Batch<>(entries, Feed.Position.after(fed.stream().reduce(0, Math::max)));
        copy.compare(new LookOutcome.Seen<>(0, member.snapshot()), position -> batch);
        applied.forEach(sequence -> member.apply(append(sequence)));
        copy.compare(new LookOutcome.Seen<>(applied.size(), member.snapshot()), position -> batch);
    }

    private static Ledger.Order append(int sequence) {
        return new Ledger.Append("key", sequence + ";", 1, sequence);
    }

    private void assertFound(String text) {
        assertEquals(1, journal.findings().size(), journal.findings()::toString);
        assertTrue(journal.findings().getFirst().contains(text), journal.findings()::toString);
    }
}
