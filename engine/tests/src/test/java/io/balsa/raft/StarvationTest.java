package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.raft.internal.apply.Look;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every part gets its turn while slow calls of the state machine follow each other. One node is slow in each test. */
@SuppressWarnings("FutureReturnValueIgnored") // those calls are only the load
class StarvationTest {
    private static final Duration LONG = Duration.ofSeconds(15);
    private static final long LOCK_MS = 200;
    private static final int LARGE = 100 << 10;
    private static final LookOutcome<?> OVERLOADED = new LookOutcome.NotReadable<>(Outcome.Reason.OVERLOADED, -1);

    private final Map<Integer, Lock> locks = new HashMap<>();
    private final List<Consumer> consumers = new ArrayList<>();
    private AgentGroup group;
    private int looksRun;

    /** Each command takes a lock, which a timer frees. */
    private final class Lock implements StateMachine<Long>, Timed {
        private final List<Long> applied = new ArrayList<>();
        private Runnable inApply = () -> {};
        private long now;
        private long until = NEVER;
        private boolean isRestored;

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            inApply.run();
            applied.add(index);
            until = now + LOCK_MS;
            return index;
        }

        @Override
        public void onTime(long index, long millis) {
            now = millis;
            until = until <= millis ? NEVER : until;
        }

        @Override
        public long now() {
            return now;
        }

        @Override
        public long wakeAt() {
            return until;
        }

        @Override
        public boolean countsLifetimes() {
            return true;
        }

        @Override
        public long ownClock() {
            return 1_000_000 + group.elapsedMs();
        }

        @Override
        public Optional<View> freeze() {
            final long frozenNow = now;
            return Optional.of(out -> new DataOutputStream(out).writeLong(frozenNow));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            now = new DataInputStream(in).readLong();
            isRestored = true;
        }
    }

    /** Follows the feed of node 1, and asks again in the cycle after each answer. */
    private final class Consumer {
        private final List<Long> commands = new ArrayList<>();
        private final int maxBytes;
        private CompletableFuture<Feed<byte[]>> asked;

        Consumer(Feed.Position from, int maxBytes) {
            this.maxBytes = maxBytes;
            asked = group.agent(1).feed(from, maxBytes, LONG);
        }

        void poll() {
            if (asked.isDone()) {
                final Feed.Batch<byte[]> batch = (Feed.Batch<byte[]>) asked.join();
                batch.entries().stream().filter(Feed.Command.class::isInstance).map(Feed.Entry::index)
                    .forEach(commands::add);
                asked = group.agent(1).feed(batch.next(), maxBytes, LONG);
            }
        }
    }

    private void start(int nodes, int maxCommandBytes) {
        group = new AgentGroup(nodes, nodes == 1 ? 256 : 4096, maxCommandBytes, 1 << 20, id -> new Ledger(0),
            AgentGroup.MANUAL_SNAPSHOTS);
        for (int id = 1; id <= nodes; id++) {
            locks.put(id, new Lock());
            group.restarts(id, ExactlyOnce.of(locks.get(id), Codec.LONG), MemoryStorage::foundedToday);
        }
        group.elect(1);
        group.runsFor(200);
        assertInstanceOf(SubmitOutcome.Applied.class, await(group.agent(1).submit(new byte[1], LONG)));
    }

    private <T> T await(CompletableFuture<T> outcome) {
        within(5_000, outcome::isDone, "an outcome");
        return outcome.join();
    }

    private void within(long millis, BooleanSupplier happened, String what) {
        final long endMs = group.elapsedMs() + millis;
        while (!happened.getAsBoolean()) {
            assertTrue(group.elapsedMs() < endMs, "not within " + millis + " ms: " + what);
            group.cycle();
            consumers.forEach(Consumer::poll);
        }
    }

    private void away(int id, long millis) {
        group.callIsAway(id, millis, () -> consumers.forEach(Consumer::poll));
    }

    private CompletableFuture<LookOutcome<Integer>> slowLook(int id, long millis, Duration timeout) {
        return group.agent(id).look(() -> {
            away(id, millis);
            return ++looksRun;
        }, Reading.STALE, timeout);
    }

    /** Queues more looks of 50 ms than any test waits for. */
    private void looksNeverPause(int id) {
        IntStream.range(0, 500).forEach(i -> slowLook(id, 50, Duration.ofDays(1)));
    }

    private List<CompletableFuture<LookOutcome<Integer>>> quickLooks(int count, Duration timeout) {
        return Stream.generate(() -> group.agent(1).<Integer>look(() -> ++looksRun, Reading.STALE, timeout))
            .limit(count).toList();
    }

    @Test
    void aNewLeaderTakesCommandsThoughLooksNeverPause() {
        start(3, 128);
        IntStream.range(0, 500).forEach(i -> slowLook(2, 5, LONG)); // too short to be followed by a pause
        assertEquals(Optional.empty(), await(group.agent(1).handOver(2)));
        final CompletableFuture<SubmitOutcome<Long>> submitted = group.agent(2).submit(new byte[1], LONG);
        within(400, submitted::isDone, "the first command");
        assertInstanceOf(SubmitOutcome.Applied.class, submitted.join());
    }

    @Test
    void aTimerFiresThoughLooksNeverPause() {
        start(3, 128);
        looksNeverPause(1);
        assertTrue(locks.get(1).until != Timed.NEVER);
        within(LOCK_MS + 200, () -> locks.get(1).until == Timed.NEVER, "the lock is free");
    }

    @Test
    void aSnapshotIsTakenAndRestoredThoughLooksNeverPause() {
        start(3, 128);
        group.network.cut(1, 3);
        group.network.cut(2, 3);
        looksNeverPause(3);
        AgentGroup.offer(group.agent(1), 10, 8);
        within(500, () -> locks.get(1).applied.size() == 11, "the commands");
        await(group.agent(1).takeSnapshot());
        await(group.agent(2).takeSnapshot());
        await(group.agent(3).takeSnapshot());
        group.network.heal();
        within(2_000, () -> locks.get(3).isRestored, "the restore");
    }

    @ParameterizedTest(name = "calls lose the loop: {0}; a batch has {1} bytes")
    @CsvSource({"true, 1048576", "true, 1", "false, 1048576"})
    void consumersOfLargeSlowCommandsStayCloseBehind(boolean areAway, int maxBytes) {
        start(1, LARGE + 128);
        final long from = ((SubmitOutcome.Applied<Long>) await(group.agent(1).enableFeed(LONG))).reply();
        IntStream.range(0, 4).forEach(i -> consumers.add(new Consumer(Feed.Position.after(from), maxBytes)));
        final List<Long> applied = locks.get(1).applied;
        applied.clear();
        locks.get(1).inApply = areAway ? () -> away(1, 30) : () -> group.callKeepsTheLoop(1, 10);
        IntStream.range(0, 20).forEach(i -> group.agent(1).submit(new byte[LARGE], LONG));
        within(2_000, () -> {
            consumers.forEach(one -> assertTrue(applied.size() - one.commands.size() <= 2,
                one.commands.size() + " of " + applied.size()));
            return applied.size() == 20;
        }, "all are applied");
        within(10, () -> consumers.stream().allMatch(one -> one.commands.equals(applied)), "all are told");
    }

    @Test
    void theFeedLeavesOutRepetitionsWhileACallIsAway() {
        start(1, 128);
        final long from = ((SubmitOutcome.Applied<Long>) await(group.agent(1).enableFeed(LONG))).reply();
        final long session = ((SubmitOutcome.Applied<Long>) await(group.agent(1).openSession(LONG))).reply();
        final List<Long> applied = locks.get(1).applied;
        applied.clear();
        for (final int sequence : new int[] {1, 1, 2, 2, 3}) {
            await(group.agent(1).submit(new CommandId(session, sequence, 1), new byte[1], LONG));
        }
        await(slowLook(1, 30, LONG));
        await(group.agent(1).look(() -> {
            consumers.add(new Consumer(Feed.Position.after(from), 1));
            away(1, 30);
            assertEquals(applied, consumers.getFirst().commands);
            return true;
        }, Reading.LEADER));
        assertEquals(3, applied.size());
    }

    @Test
    void afterASlowLookCommandsRunForAsLong() {
        start(1, 128);
        locks.get(1).inApply = () -> group.callKeepsTheLoop(1, 1);
        looksNeverPause(1);
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 200, 8);
        within(2_000, () -> answers.committed == 200, "the commands");
        assertTrue(looksRun >= 3 && looksRun <= 5, looksRun + " looks of 50 ms beside 200 commands of 1 ms");
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // the looks count themselves
    void afterASlowCommandLooksRunForAsLong() {
        start(1, 128);
        locks.get(1).inApply = () -> away(1, 50);
        final AgentGroup.Answers answers = AgentGroup.offer(group.agent(1), 20, 8);
        IntStream.range(0, 200).forEach(i -> group.agent(1).look(() -> {
            group.callKeepsTheLoop(1, 1);
            return ++looksRun;
        }, Reading.STALE));
        within(2_000, () -> looksRun == 200, "the looks");
        assertTrue(answers.committed >= 3 && answers.committed <= 5, answers.committed + " commands");
    }

    @Test
    void aCallerOfOneCommandAfterTheOtherGetsSeveralForEachSlowLook() {
        start(3, 128);
        looksNeverPause(1);
        final long beganMs = group.elapsedMs();
        for (int i = 0; i < 50; i++) {
            await(group.agent(1).submit(new byte[1], LONG));
        }
        assertTrue(looksRun <= 12, looksRun + " looks beside 50 commands");
        assertTrue(looksRun * 50 >= 0.88 * (group.elapsedMs() - beganMs), "the looks keep nine tenths of the time");
    }

    @Test
    void looksWithoutCommandsFollowEachOtherAtOnce() {
        start(1, 128);
        group.runsFor(2 * LOCK_MS);
        looksNeverPause(1);
        within(505, () -> looksRun == 10, "ten looks");
    }

    @Test
    void withoutAClockLooksAndCommandsAlternate() {
        start(1, 128);
        final StringBuilder calls = new StringBuilder();
        locks.get(1).inApply = () -> {
            if (calls.append('c').length() == 1) {
                IntStream.range(0, 3).forEach(i -> new Look<>(() -> calls.append('l'), Look.NO_TIMEOUT,
                    group.parts(1).looks::add).onReadable(0));
            }
        };
        AgentGroup.offer(group.agent(1), 6, 8);
        group.runsFor(10);
        assertEquals("cllclcccc", calls.toString());
    }

    @Test
    void aCancelledLookFreesItsPlace() {
        start(1, 128);
        await(group.agent(1).look(() -> {
            final List<CompletableFuture<LookOutcome<Integer>>> all = quickLooks(1024, LONG);
            away(1, 1);
            final CompletableFuture<LookOutcome<Integer>> tooMany = quickLooks(1, LONG).getFirst();
            group.runsFor(1);
            assertEquals(OVERLOADED, tooMany.getNow(null));
            all.subList(1, 1024).forEach(look -> look.cancel(false));
            final List<CompletableFuture<LookOutcome<Integer>>> more = quickLooks(1023, LONG);
            group.runsFor(1);
            assertFalse(more.stream().anyMatch(CompletableFuture::isDone));
            return true;
        }, Reading.LEADER));
        group.runsFor(10);
        assertEquals(1024, looksRun);
    }

    /** Ten times the load that the machine serves, of callers that leave after 400 ms. */
    @Test
    void underOverloadEveryLookThatIsAcceptedEndsInTime() {
        start(1, 128);
        final Duration timeout = Duration.ofMillis(400);
        final Map<Long, CompletableFuture<LookOutcome<Integer>>> askedAt = new HashMap<>();
        final Runnable callers = new Runnable() {
            @Override
            public void run() {
                askedAt.computeIfAbsent(group.elapsedMs() / 5 * 5, at -> group.agent(1).look(() -> {
                    group.callIsAway(1, 50, this);
                    return ++looksRun;
                }, Reading.STALE, timeout));
                Optional.ofNullable(askedAt.get(group.elapsedMs() - 400)).ifPresent(look -> look.cancel(false));
            }
        };
        final long beganMs = group.elapsedMs();
        within(4_000, () -> {
            callers.run();
            return group.elapsedMs() >= beganMs + 3_000;
        }, "three seconds");
        askedAt.keySet().removeIf(at -> at < beganMs + 600 || at >= beganMs + 2_600);
        assertFalse(askedAt.values().stream().anyMatch(CompletableFuture::isCancelled));
        final long seen = askedAt.values().stream().filter(look -> !look.join().equals(OVERLOADED)).count();
        assertTrue(seen >= 38, seen + " of the 40 looks that fit into two seconds");
    }

    @Test
    void slowLooksGetNoOthersRefusedWhenTheyAreRareOrPast() {
        start(1, 128);
        await(slowLook(1, 200, LONG));
        quickLooks(100, Duration.ofMillis(100)).forEach(look -> assertInstanceOf(LookOutcome.Seen.class, await(look)));

        IntStream.range(0, 3).forEach(i -> await(slowLook(1, 50, LONG)));
        assertEquals(OVERLOADED, await(quickLooks(100, Duration.ofMillis(100)).getLast()));
        IntStream.range(0, 3).forEach(i -> await(slowLook(1, 50, LONG)));
        group.runsFor(400);
        quickLooks(100, Duration.ofMillis(100)).forEach(look -> assertInstanceOf(LookOutcome.Seen.class, await(look)));
    }
}
