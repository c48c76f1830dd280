package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.FileNotFoundException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import io.balsa.raft.spi.RaftException;
import org.junit.jupiter.api.Test;

/** A part of a member that cannot open its file waits, and the other parts go on. */
class LackOfDescriptorsTest {
    private static final String NO_DESCRIPTOR = "state (Too many open files)";

    private final List<Ledger> ledgers = List.of(new Ledger(0), new Ledger(0), new Ledger(0));
    private final AgentGroup group =
        new AgentGroup(3, 1024, 64, 64 << 10, id -> ledgers.get(id - 1), AgentGroup.MANUAL_SNAPSHOTS);
    private final RaftAgent<Long> leader = group.elect(1);

    private void commit() {
        final AgentGroup.Answers answers = AgentGroup.offer(leader, 5, 64);
        group.runsUntil(() -> answers.committed == 5, "they are committed");
    }

    private void commitWithoutNodeThree() {
        group.network.cut(1, 3);
        group.network.cut(2, 3);
        commit();
    }

    private void compactWithoutNodeThree() {
        commitWithoutNodeThree();
        final CompletableFuture<Long> taken = leader.takeSnapshot();
        group.runsUntil(() -> taken.isDone() && group.log(1).firstIndex() > taken.join(), "the log goes");
    }

    private void assertNodeThreeWaitsFor(Runnable relief) {
        group.network.heal();
        commit();
        group.runsFor(1_000);
        assertEquals(List.of(), ledgers.get(2).entries());
        relief.run();
        group.runsUntil(() -> ledgers.get(2).entries().equals(ledgers.get(0).entries()), "node 3 has all");
    }

    private void assertRetriesWerePaced(int id) {
        final int refused = group.log(id).refusedReads;
        assertTrue(refused > 1 && refused < 200, refused + " reads in 10,000 cycles");
    }

    @Test
    void onlyTheFollowerThatNeedsOldEntriesWaits() {
        commitWithoutNodeThree();
        group.log(1).unopenedUpTo = group.log(1).lastIndex();
        assertNodeThreeWaitsFor(() -> group.log(1).unopenedUpTo = 0);
        assertRetriesWerePaced(1);
    }

    @Test
    void aMemberThatCannotReadItsCommittedEntriesStillStoresNewOnes() {
        group.runsFor(100);
        group.log(3).unopenedUpTo = Long.MAX_VALUE;
        assertNodeThreeWaitsFor(() -> {
            assertEquals(group.log(1).lastIndex(), group.log(3).lastIndex());
            group.log(3).unopenedUpTo = 0;
        });
        assertRetriesWerePaced(3);
    }

    @Test
    void aFeedWaitsAndMissesNothing() {
        commit();
        group.log(1).unopenedUpTo = group.log(1).lastIndex();
        final CompletableFuture<Feed<byte[]>> feed = leader.feed(Feed.Position.START, 1 << 20, Duration.ofHours(1));
        commit();
        group.runsFor(1_000);
        assertFalse(feed.isDone());
        group.log(1).unopenedUpTo = 0;
        group.runsUntil(feed::isDone, "the feed goes on");
        assertEquals(ledgers.get(0).entries(),
            ((Feed.Batch<byte[]>) feed.join()).entries().stream().map(Feed.Entry::index).toList());
        assertRetriesWerePaced(1);
    }

    @Test
    void aReceivedSnapshotWaitsToBeLoaded() {
        compactWithoutNodeThree();
        final AtomicBoolean isShort = new AtomicBoolean(true);
        group.restarts(3, ledgers.get(2), storage -> storage.reopened().lackingDescriptorsWhile(isShort::get));
        group.runsFor(100);
        assertNodeThreeWaitsFor(() -> {
            assertTrue(String.valueOf(group.parts(3).snapshots.warningToLog()).contains("ulimit -n"));
            isShort.set(false);
        });
        assertEquals(1, ledgers.get(2).restored);
    }

    @Test
    void aRestoreThatFailsInsideTheStateMachineIsNotRepeated() {
        group.runsFor(100);
        compactWithoutNodeThree();
        ledgers.get(2).thrownByRestore = new FileNotFoundException(NO_DESCRIPTOR);
        group.network.heal();
        assertTrue(assertThrows(RaftException.class, () -> group.runsFor(1_000)).toString().contains("ulimit -n"));
    }

    @Test
    void aViewThatCannotOpenItsFileOnlyFailsItsSnapshot() {
        commit();
        ledgers.get(0).thrownByView = new UncheckedIOException(new FileNotFoundException(NO_DESCRIPTOR));
        group.runsUntil(leader.takeSnapshot()::isCompletedExceptionally, "the snapshot fails");
        commit();
    }
}
