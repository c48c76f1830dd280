package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.shared.member.MemberAccess;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A caller waits for the quickest majority and one apply, with and without a host's order of forces. Node 1 leads. A
 * loop that begins a force on a hanging disk never runs again.
 */
@ParameterizedClass
@ValueSource(booleans = {true, false})
@Tag("slow")
class StalledForceTest {
    private static final Duration LONG = Duration.ofSeconds(15);
    private static final byte[] COMMAND = {1, 2, 3};
    /** In virtual time, a few messages take less than this, and a put-off apply takes more. */
    private static final long PROMPT_MS = 2;

    private final AgentGroup group = new AgentGroup(3, 256, 1 << 10, 1 << 20, this::machine);
    private final boolean ownThreads;
    private Runnable inApplyOfNode2 = () -> {};

    /** Client ports submit with ids. The store offers commands to the leader, and reads at any member. */
    enum Way {
        SUBMIT, STREAM, PORT, PORT_STREAM, READ, BOUNDED_READ, FEED
    }

    StalledForceTest(boolean ownThreads) {
        this.ownThreads = ownThreads;
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, machine(id), MemoryStorage::foundedToday);
        }
        group.elect(1);
        group.runsFor(200);
        group.ordersForces(ownThreads);
        promptly(group.agent(1).enableFeed(LONG)).orElseThrow();
        group.runsFor(110); // ends between two heartbeats, which would tell of a commit
    }

    private StateMachine<Long> machine(int id) {
        return ExactlyOnce.of((index, term, command, offset, length) -> {
            if (id == 2) {
                inApplyOfNode2.run();
            }
            return index;
        }, Codec.LONG);
    }

    private <T> T promptly(CompletableFuture<T> outcome) {
        group.runsFor(PROMPT_MS);
        assertTrue(outcome.isDone(), "the caller still waits");
        return outcome.join();
    }

    private AgentGroup.Answers offer() {
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 1, 8);
        group.runsFor(1);
        return answers;
    }

    private CommandId firstId() {
        return new CommandId(promptly(group.agent(1).openSession(LONG)).orElseThrow(), 1, 1);
    }

    private CompletableFuture<Feed<byte[]>> nextEntries(int id) {
        return group.agent(id).feed(Feed.Position.after(group.agent(id).status().appliedIndex()), 1 << 10, LONG);
    }

    private void call(Way way, int id) {
        final RaftAgent<Long> agent = group.agent(id);
        switch (way) {
            case SUBMIT -> promptly(agent.submit(COMMAND, LONG)).orElseThrow();
            case STREAM -> promptly(agent.stream().submitAsync(COMMAND, LONG)).orElseThrow();
            case PORT -> promptly(agent.submit(firstId(), COMMAND, LONG)).orElseThrow();
            case PORT_STREAM -> promptly(MemberAccess.of(agent).submitInOrder(firstId(), COMMAND, LONG)).orElseThrow();
            case READ -> assertInstanceOf(LookOutcome.Seen.class, promptly(agent.look(() -> 1, Reading.ANYWHERE)));
            case BOUNDED_READ -> assertInstanceOf(LookOutcome.Seen.class,
                promptly(agent.look(() -> 1, Reading.atMost(Duration.ofMillis(1)))));
            case FEED -> {
                final CompletableFuture<Feed<byte[]>> feed = nextEntries(id);
                offer();
                assertFalse(assertInstanceOf(Feed.Batch.class, promptly(feed)).entries().isEmpty());
            }
        }
    }

    private void callDuringAStall(Way way, int id) {
        group.log(id).hangs = true;
        for (int round = 0; round < 3; round++) {
            assertEquals(1, offer().committed);
            call(way, id);
        }
        assertTrue(group.agent(id).status().durableIndex() < group.agent(id).status().appliedIndex());
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void theLeadersDiskDelaysNoCaller(Way way) {
        callDuringAStall(way, 1);
        call(way, 2);
    }

    @ParameterizedTest
    @EnumSource(Way.class)
    void aFollowersDiskDelaysNoCaller(Way way) {
        call(way, 2);
        group.runsFor(100);
        callDuringAStall(way, 2);
        call(way, 1);
    }

    @Test
    void anEntryCountsOnlyWhereItIsDurable() {
        group.log(1).hangs = true;
        group.log(2).hangs = true;
        final AgentGroup.Answers answers = offer();
        group.runsFor(100);
        assertEquals(0, answers.committed);
        group.log(1).hangs = false;
        group.cycle();
        assertEquals(1, answers.committed);
    }

    @Test
    void aFollowerAcknowledgesBeforeItApplies() {
        group.log(3).hangs = true;
        offer();
        final int forcedByLoop = group.log(2).forcedByLoop.get();
        final AgentGroup.Answers second = AgentGroup.offer(group.agent(1), 1, 8);
        final List<Integer> committedDuringApply = new ArrayList<>();
        inApplyOfNode2 = () -> {
            group.agent(1).doWork(group.nowNs(1));
            committedDuringApply.add(second.committed);
        };
        group.runsFor(1);
        assertEquals(List.of(1), committedDuringApply);
        assertEquals(forcedByLoop + (ownThreads ? 1 : 0), group.log(2).forcedByLoop.get());
    }

    /** Leaves node 2 with a committed entry that waits for a stalled force, and returns its index. */
    private long putOffAnApply() {
        final long index = offer().lastReply;
        group.log(2).stalled = true;
        group.log(3).stalled = true;
        offer();
        assertEquals(index, group.agent(2).status().commitIndex());
        assertEquals(index - 1, group.agent(2).status().appliedIndex());
        return index;
    }

    @Test
    void aSleepingFollowerWakesForAPutOffApply() {
        final long index = putOffAnApply();
        final long restNs = group.agent(2).restNs();
        assertTrue(restNs <= 5_000_000, restNs + " ns");
        group.agent(2).doWork(group.nowNs(2) + restNs);
        assertEquals(index, group.agent(2).status().appliedIndex());
    }

    @ParameterizedTest
    @ValueSource(strings = {"submit", "stream", "read", "stale read", "feed"})
    void aCallerEndsThePutOff(String way) {
        final long index = putOffAnApply();
        final RaftAgent<Long> agent = group.agent(2);
        final CompletableFuture<?> unused = switch (way) {
            case "submit" -> agent.submit(COMMAND, LONG);
            case "stream" -> agent.stream().submitAsync(COMMAND, LONG);
            case "read" -> agent.look(() -> 1, Reading.ANYWHERE);
            case "stale read" -> agent.look(() -> 1, Reading.STALE);
            default -> nextEntries(2);
        };
        group.cycle();
        assertEquals(index, agent.status().appliedIndex());
    }
}
