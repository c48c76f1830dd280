package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import com.sun.management.ThreadMXBean;
import io.balsa.harness.OwnThread;
import io.balsa.raft.TwoCounts.Call;
import io.balsa.raft.internal.call.Promise;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.OnDisk;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the completion of {@code offerRead} never sees half a call of the state machine. Node 1 leads. */
class HeldReadsTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final Reading RECENT = Reading.atMost(Duration.ofSeconds(1));
    private static final long REFUSED = -1;

    private final List<TwoCounts> machines = List.of(new TwoCounts(), new TwoCounts(), new TwoCounts());
    private final List<Long> sums = new ArrayList<>();
    private AgentGroup group;

    private void start(UnaryOperator<RaftConfig.Builder> change) {
        group = new AgentGroup(3, 4096, 64, 1 << 20, this::machine,
            config -> change.apply(AgentGroup.MANUAL_SNAPSHOTS.apply(config)));
        for (int id = 1; id <= 3; id++) {
            group.restarts(id, machine(id), storage -> storage.reopenedAtLevel(Levels.newest()));
        }
        group.elect(1);
        group.runsFor(200);
    }

    private void start() {
        start(UnaryOperator.identity());
    }

    private TwoCounts machine(int id) {
        return machines.get(id - 1);
    }

    private int read(int id, Reading reading) {
        return group.agent(id).offerRead(reading, new CountReader(machine(id).counts, sums::add));
    }

    /** Makes the next call of this kind slow, and runs {@code action} when it is half done and has lost the loop. */
    private void during(int id, Call call, Runnable action) {
        machine(id).halfwayThrough(call, 1, () -> {
            group.callIsAway(id, 0, () -> {});
            action.run();
        });
    }

    private void commit(int commands) {
        AgentGroup.offer(group.agent(1), commands, 8);
    }

    private void awaitSums(Long... expected) {
        group.runsUntil(() -> sums.size() >= expected.length, "the reads are answered");
        assertEquals(List.of(expected), sums);
    }

    static Stream<Arguments> readings() {
        return Stream.concat(
            Stream.of(Reading.LEADER, Reading.LEASE, Reading.ANYWHERE, RECENT, Reading.STALE)
                .map(reading -> Arguments.of(1, reading)),
            Stream.of(Reading.ANYWHERE, RECENT, Reading.STALE).map(reading -> Arguments.of(2, reading)));
    }

    /** A look leaves the log alone, so only the call stands between each kind of read and its answer. */
    @ParameterizedTest
    @MethodSource("readings")
    void everyReadingWaitsForTheCallUnlessItOptsOut(int id, Reading reading) {
        start();
        final CompletableFuture<ChangeOutcome> lease = group.agent(1).setLease(Duration.ofMillis(100));
        group.runsFor(200);
        assertInstanceOf(ChangeOutcome.Done.class, lease.resultNow());
        during(id, Call.LOOK, () -> {
            final Promise.OfRead promise = new Promise.OfRead(Runnable::run);
            read(id, reading);
            final CompletableFuture<ReadOutcome> beside = promise.future(group.agent(id).offerRead(reading, promise));
            group.runsUntil(beside::isDone, "the read of immutable state is answered");
            assertInstanceOf(ReadOutcome.Readable.class, beside.join());
            assertEquals(List.of(), sums);
        });
        final CompletableFuture<LookOutcome<Long>> look =
            group.agent(id).look(() -> machine(id).add(Call.LOOK, 0), Reading.STALE);
        awaitSums(0L);
        assertInstanceOf(LookOutcome.Seen.class, look.join());
    }

    @ParameterizedTest
    @EnumSource(names = {"APPLY", "HASH", "FREEZE", "RESTORE"})
    void aReadWaitsForEveryKindOfCall(Call call) {
        start(config -> config.stateHashEvery(call == Call.HASH ? 1 : 0));
        during(2, call, () -> {
            read(2, Reading.STALE);
            group.runsFor(10);
        });
        if (call == Call.RESTORE) {
            group.network.cut(1, 2);
            group.network.cut(2, 3);
        }
        commit(1);
        group.runsFor(100);
        if (call == Call.FREEZE) {
            group.runsUntil(group.agent(2).takeSnapshot()::isDone, "the snapshot is taken");
        } else if (call == Call.RESTORE) {
            group.runsUntil(group.agent(1).takeSnapshot()::isDone, "the snapshot is taken");
            group.runsUntil(() -> group.log(1).firstIndex() > group.log(2).lastIndex() + 1, "the log is compacted");
            group.network.heal();
        }
        awaitSums(2L);
    }

    @Test
    void aReadWaitsForTheCheckpointOfAStateOnDisk() {
        group = new AgentGroup(1, 4096, 64, 1 << 20, id -> new OnDiskCounts(machine(id)),
            config -> config.snapshotEveryBytes(100));
        group.elect(1);
        during(1, Call.CHECKPOINT, () -> {
            read(1, Reading.STALE);
            group.runsFor(10);
            assertEquals(List.of(), sums);
        });
        commit(10);
        group.runsUntil(() -> !sums.isEmpty(), "the read is answered");
        assertTrue(sums.getFirst() > 0 && sums.getFirst() % 2 == 0, sums.toString());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void heldReadsComeBeforeTheNextSlowCall(boolean loopForces) {
        start();
        if (loopForces) {
            group.ordersForces(true);
        }
        machine(2).halfwayThrough(Call.APPLY, 3, () -> {
            read(2, Reading.STALE);
            group.callIsAway(2, 5, () -> {});
        });
        commit(4);
        awaitSums(2L, 4L, 6L);
    }

    @Test
    void heldReadsCountTowardsMaxPending() {
        final int maxPending = 4096; // more than the queues hold at first
        start(config -> config.maxPending(maxPending));
        final int[] accepted = new int[1];
        during(2, Call.APPLY, () -> {
            while (accepted[0] <= maxPending && read(2, Reading.STALE) == RaftNode.ACCEPTED) {
                accepted[0]++;
                group.cycle();
            }
        });
        commit(1);
        awaitSums(Collections.nCopies(maxPending, 2L).toArray(Long[]::new));
        assertEquals(maxPending, accepted[0]);
        assertEquals(RaftNode.ACCEPTED, read(2, Reading.STALE));
    }

    @Test
    void aHeldReadIsRefusedIfTheCallRevealsThatTheStatesDiffer() {
        start(config -> config.stateHashEvery(1));
        group.nodesMayStop();
        group.network.cut(1, 3);
        group.network.cut(2, 3);
        machine(1).drift = 100;
        during(1, Call.APPLY, () -> {
            read(1, Reading.STALE);
            group.runsFor(200);
            assertEquals(List.of(), sums);
        });
        commit(1);
        awaitSums(REFUSED);
        assertEquals("", group.failureOf(1));
    }

    @Test
    void aHeldReadIsRefusedIfTheCallFails() {
        start();
        group.nodesMayStop();
        during(2, Call.APPLY, () -> {
            read(2, Reading.STALE);
            group.runsFor(10);
            throw new IllegalStateException("planted");
        });
        commit(1);
        awaitSums(REFUSED);
        assertTrue(group.failureOf(2).contains("planted"), group.failureOf(2));
    }

    @Test
    @OwnThread
    void aCloseAnswersAReadWhoseCompletionThrewWhenItWasAsked() {
        start();
        final Asked asked = new Asked(() -> {
            throw new IllegalStateException("planted");
        });
        during(2, Call.APPLY, () -> {
            group.agent(2).offerRead(Reading.STALE, asked);
            assertEquals("planted", assertThrows(IllegalStateException.class, group::cycle).getMessage());
            group.stops(2);
        });
        commit(1);
        group.runsUntil(() -> !asked.answers.isEmpty(), "the read is answered");
        assertEquals(List.of("STOPPED"), asked.answers);
    }

    @Test
    void aCompletionIsAskedOnlyDuringASlowCall() {
        start();
        final boolean[] wasAsked = new boolean[1];
        final Asked asked = new Asked(() -> wasAsked[0] = true);
        group.agent(1).offerRead(Reading.LEADER, asked);
        group.runsUntil(() -> !asked.answers.isEmpty(), "the read is answered");
        assertEquals(List.of("readable"), asked.answers);
        assertFalse(wasAsked[0]);
    }

    /** A slow call allocates for its warning, so the spans with many reads are compared with those with one. */
    @Test
    void aHeldReadAllocatesNothing() {
        start();
        final long[] served = new long[1];
        final CountReader reader = new CountReader(machine(1).counts, sum -> served[0] += sum % 2 == 0 ? 1 : 0);
        assertEquals(medianBytes(1, reader, served), medianBytes(1000, reader, served));
    }

    private long medianBytes(int reads, CountReader reader, long[] served) {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[8]);
        final AgentGroup.Answers answers = new AgentGroup.Answers();
        final Runnable slowCall = () -> {
            for (int i = 0; i < reads; i++) {
                group.agent(1).offerRead(Reading.STALE, reader);
            }
            group.callIsAway(1, 1, () -> {});
        };
        final long[] allocated = new long[21];
        for (int span = 0; span < allocated.length; span++) {
            final long wanted = served[0] + reads;
            final BooleanSupplier areServed = () -> served[0] == wanted;
            machine(1).halfwayThrough(Call.APPLY, 1, slowCall);
            final long before = THREADS.getCurrentThreadAllocatedBytes();
            group.agent(1).offer(command, 0, 8, answers);
            for (int cycles = 0; cycles < 10_000 && !areServed.getAsBoolean(); cycles++) {
                group.cycle();
            }
            allocated[span] = THREADS.getCurrentThreadAllocatedBytes() - before;
            assertEquals(wanted, served[0]);
        }
        Arrays.sort(allocated);
        return allocated[allocated.length / 2];
    }

    /** Gives the counts checkpoints, and keeps nothing. */
    private record OnDiskCounts(TwoCounts counts) implements StateMachine<Long>, OnDisk {
        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            return counts.apply(index, term, command, offset, length);
        }

        @Override
        public Optional<View> freeze() {
            return counts.freeze();
        }

        @Override
        public Optional<byte[]> open() {
            return Optional.empty();
        }

        @Override
        public Force checkpoint(byte[] mark) {
            counts.add(Call.CHECKPOINT, 0);
            return () -> {};
        }

        @Override
        public void clear() {
            Arrays.fill(counts.counts, 0);
        }
    }

    /** Records its answers, and lets a test act when the loop asks what it reads. */
    private static final class Asked implements ReadCompletion {
        final List<String> answers = new ArrayList<>();
        private final BooleanSupplier isImmutable;

        Asked(BooleanSupplier isImmutable) {
            this.isImmutable = isImmutable;
        }

        @Override
        public boolean readsOnlyImmutableState() {
            return isImmutable.getAsBoolean();
        }

        @Override
        public void onReadable(long readIndex) {
            answers.add("readable");
        }

        @Override
        public void onNotReadable(Outcome.Reason reason, int leaderHint) {
            answers.add(reason.name());
        }
    }
}
