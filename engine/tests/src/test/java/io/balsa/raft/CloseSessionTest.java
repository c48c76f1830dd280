package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.StateMachine;
import org.junit.jupiter.api.Test;

/** Sessions that are closed, in a group of three that node 1 leads. Two sessions fit. */
class CloseSessionTest {
    private static final Duration LONG = Duration.ofSeconds(15);
    private static final byte[] COMMAND = {1, 2, 3};

    private final Map<Integer, StateMachine<Long>> machines = new HashMap<>();
    private final Map<Integer, Ledger> ledgers = new HashMap<>();
    private final AgentGroup group =
        new AgentGroup(3, 256, 32 << 10, 1 << 20, this::machine, AgentGroup.MANUAL_SNAPSHOTS);

    private StateMachine<Long> machine(int id) {
        ledgers.put(id, new Ledger(0));
        machines.put(id, ExactlyOnce.of(ledgers.get(id), Codec.LONG, new SessionLimits(2, 100)));
        return machines.get(id);
    }

    private void foundAt(int level) {
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, machine(id), storage -> storage.foundedToday().reopenedAtLevel(level));
        }
        group.elect(1);
        group.runsFor(200);
    }

    private <T> T await(CompletableFuture<T> outcome) {
        group.runsUntil(outcome::isDone, "an outcome");
        return outcome.join();
    }

    private long open() {
        return await(group.agent(2).openSession(LONG)).orElseThrow();
    }

    private SubmitOutcome<Long> command(long session, long sequence) {
        return await(group.agent(2).submit(new CommandId(session, sequence), COMMAND, LONG));
    }

    @Test
    void closedSessionsPushOutNoOpenOneAndTakeNoCommand() {
        foundAt(Levels.CLOSED_SESSIONS);
        final long kept = open();
        for (int round = 0; round < 5; round++) {
            final long brief = open();
            assertNotEquals(kept, brief);
            command(brief, 1).orElseThrow();
            assertEquals(brief, await(group.agent(3).closeSession(brief, LONG)).orElseThrow());
            assertEquals(brief, await(group.agent(1).closeSession(brief, LONG)).orElseThrow());
            assertEquals(new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.SESSION_EXPIRED), command(brief, 1));
        }
        command(kept, 1).orElseThrow();
        group.runsFor(200);
        assertEquals(1, machines.values().stream().map(StateMachine::stateHash).distinct().count());
    }

    @Test
    void aCloseIsNoCopyOfTheFirstCommandAndTheFeedPassesOverIt() {
        foundAt(Levels.CLOSED_SESSIONS);
        final long known = await(group.agent(1).enableFeed(LONG)).orElseThrow();
        final long session = open();
        final CompletableFuture<SubmitOutcome<Long>> first =
            group.agent(2).submit(new CommandId(session, 1), COMMAND, LONG);
        assertEquals(session, await(group.agent(2).closeSession(session, LONG)).orElseThrow());
        command(session, 2);
        final Feed<byte[]> feed = await(group.agent(2).feed(Feed.Position.after(known), 1 << 10, LONG));
        assertEquals(List.of(((SubmitOutcome.Applied<Long>) first.join()).index()),
            ((Feed.Batch<byte[]>) feed).entries().stream().map(Feed.Entry::index).toList());
    }

    @Test
    void aFollowerThatStopsClosesItsOwnSessionWithoutWaitingAndALeaderDoesNot() {
        foundAt(Levels.CLOSED_SESSIONS);
        await(group.agent(2).submit(COMMAND, LONG)).orElseThrow();
        final CompletableFuture<Boolean> drained = group.parts(2).drain.begin();
        group.cycle();
        assertTrue(drained.isDone());
        group.agent(2).close();
        group.runsFor(200);
        assertEquals(ledgers.get(1).stateHash(), machines.get(1).stateHash(), "no session is left");

        await(group.agent(1).submit(COMMAND, LONG)).orElseThrow();
        final long lastIndex = group.log(1).lastIndex();
        await(group.parts(1).drain.begin());
        group.runsFor(10);
        assertEquals(lastIndex, group.log(1).lastIndex());
    }

    @Test
    void belowItsLevelClosingIsRejectedAtOnce() {
        foundAt(Levels.CLOSED_SESSIONS - 1);
        final long session = open();
        final long lastIndex = group.log(1).lastIndex();
        final CompletableFuture<SubmitOutcome<Long>> closing = group.agent(2).closeSession(session, LONG);
        group.runsFor(10);
        assertEquals(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.NOT_UPGRADED), closing.getNow(null));
        assertEquals(lastIndex, group.log(1).lastIndex());
        command(session, 1).orElseThrow();
    }
}
