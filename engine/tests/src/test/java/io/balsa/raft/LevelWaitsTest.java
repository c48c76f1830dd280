package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

import io.balsa.raft.SubmitOutcome.Reason;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Storage;
import org.junit.jupiter.api.Test;

/** Asks members whether their group has a level, is about to reach it, or stays below it. */
class LevelWaitsTest {
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final Duration BRIEF = Duration.ofMillis(20);
    private static final Optional<Reason> REACHED = Optional.empty();
    private static final Optional<Reason> BELOW = Optional.of(Reason.NOT_UPGRADED);
    private static final Optional<Reason> OPEN = Optional.of(Reason.NO_LEADER);

    private final AgentGroup group = new AgentGroup(3, 4096, 1024, 1 << 20,
        id -> new Ledger(0), AgentGroup.MANUAL_SNAPSHOTS);
    private final long timeoutMs = group.agent(1).config().electionTimeout().toMillis();

    private void restartAll(UnaryOperator<MemoryStorage> storage) {
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, new Ledger(0), storage);
        }
    }

    private void foundWithoutNode2() {
        restartAll(MemoryStorage::foundedToday);
        group.foundersMeet();
        group.network.cut(1, 2);
        group.network.cut(2, 3);
        group.runsUntil(() -> group.agent(3).leadership().hasLeader(), "a leader");
        group.runsFor(timeoutMs);
    }

    private void upgradeTo(int level) {
        restartAll(storage -> storage.reopenedAtLevel(level));
        assertInstanceOf(ChangeOutcome.Done.class, await(group.elect(1).change(Change.upgrade())));
        group.runsFor(timeoutMs);
    }

    private CompletableFuture<Optional<Reason>> ask(int id, Duration timeout) {
        return group.parts(id).levels.ask(Levels.FEED, timeout.toNanos());
    }

    private <T> T await(CompletableFuture<T> outcome) {
        group.runsUntil(outcome::isDone, "an outcome");
        return outcome.join();
    }

    @Test
    void aNewGroupRefusesNoWaitWhileItRaisesItsLevel() {
        restartAll(MemoryStorage::foundedToday);
        for (int id = 1; id <= 3; id++) {
            final CompletableFuture<Optional<Reason>> waiting = ask(id, LONG);
            while (!waiting.isDone()) {
                final Optional<Reason> now = await(ask(id, Duration.ZERO));
                assertTrue(now.equals(OPEN) || now.equals(REACHED), now::toString);
            }
            assertEquals(REACHED, waiting.join());
            restartAll(storage -> storage.wipedAs(Storage.Standing.VOTER).foundedToday());
        }
    }

    @Test
    void anUncommittedUpgradeLeavesTheAnswerOpen() {
        restartAll(MemoryStorage::foundedToday);
        group.winsElection(1);
        group.runsUntil(() -> group.agent(1).status().members().membership().level() > Levels.FIRST, "the entry");
        group.network.cut(1, 2);
        group.network.cut(1, 3);
        assertEquals(OPEN, await(ask(1, BRIEF)));
        assertTrue(group.agent(1).leadership().leads());
    }

    @Test
    void anAbsentFounderDelaysOnlyTheFirstRefusal() {
        foundWithoutNode2();
        final long startMs = group.elapsedMs();
        assertEquals(BELOW, await(ask(3, BRIEF)), "a caller whose time is over learns what is likely");
        assertEquals(BELOW, await(ask(3, LONG)));
        assertEquals(10, (group.elapsedMs() - startMs + timeoutMs / 2) / timeoutMs, "election timeouts");
        final CompletableFuture<Optional<Reason>> later = ask(3, LONG);
        group.cycle();
        assertEquals(BELOW, later.getNow(null));
    }

    @Test
    void aCallerIsServedIfTheLastFounderComesInTime() {
        foundWithoutNode2();
        final CompletableFuture<Optional<Reason>> answer = ask(3, LONG);
        group.runsFor(2 * timeoutMs);
        assertFalse(answer.isDone());
        group.network.heal();
        assertEquals(REACHED, await(answer));
    }

    @Test
    void aNewGroupWithAFounderThatKnowsOnlyLevelOneStays() {
        restartAll(MemoryStorage::foundedToday);
        group.restarts(2, new Ledger(0), storage -> storage.reopenedAtLevel(Levels.FIRST));
        group.elect(1);
        assertEquals(BELOW, await(ask(1, LONG)));
    }

    @Test
    void aMemberThatIsBeingRebuiltAsksForNoUpgrade() {
        upgradeTo(Levels.FEED);
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 1, 8);
        group.runsUntil(() -> answers.committed == 1, "a command is committed");
        await(group.agent(1).takeSnapshot());
        group.runsUntil(() -> group.log(1).firstIndex() > 2, "the log has lost its front");
        group.restarts(3, new Ledger(0), storage -> storage.wipedAs(Storage.Standing.FOLLOWER));
        group.offLoop(3).hold();
        assertEquals(OPEN, await(ask(3, Duration.ofMillis(20 * timeoutMs))));
        assertTrue(group.agent(3).leadership().hasLeader());
        group.offLoop(3).release();
        assertEquals(REACHED, await(ask(3, LONG)));
    }

    @Test
    void aboveLevelOneOnlyAReadJustifiesARefusal() {
        upgradeTo(Levels.FEED - 1);
        assertEquals(BELOW, await(ask(1, BRIEF)));
        assertEquals(BELOW, await(ask(3, BRIEF)));

        restartAll(storage -> storage.reopenedAtLevel(Levels.FEED));
        group.elect(1);
        group.runsFor(timeoutMs / 2);
        group.network.cut(1, 3);
        assertInstanceOf(ChangeOutcome.Done.class, await(group.agent(1).change(Change.upgrade())));
        assertEquals(Levels.FEED - 1, group.agent(3).leadership().level());
        final CompletableFuture<Optional<Reason>> answer = ask(3, LONG);
        assertEquals(OPEN, await(ask(3, Duration.ofMillis(5 * timeoutMs))));
        group.network.heal();
        assertEquals(REACHED, await(answer));
    }

    @Test
    void aStopAnswersWaitingAndLaterCallers() {
        final CompletableFuture<Optional<Reason>> answer = ask(1, LONG);
        group.cycle();
        group.agent(1).close();
        assertEquals(Optional.of(Reason.STOPPED), answer.getNow(null));
        assertEquals(Optional.of(Reason.STOPPED), ask(1, LONG).getNow(null));
    }
}
