package io.balsa.raft.shared.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import org.junit.jupiter.api.Test;

/** Checks that the warm-up commits its samples once, and never fails or outlasts a member's start. */
class WarmUpTest {
    private static final String STARTED = "started";

    private final List<Thread> threads = new ArrayList<>();
    private final List<AtomicInteger> appliedByMember = new ArrayList<>();
    private final AtomicInteger samples = new AtomicInteger();

    @Test
    void allThreeMembersApplyTheSamples() {
        assertEquals(STARTED, run(warmUp(Long.MAX_VALUE), this::machine));

        assertEquals(3196, samples.get());
        assertEquals(3, appliedByMember.size());
        // A follower may not yet know that the last round is committed.
        appliedByMember.forEach(applied -> assertTrue(applied.get() > 3000, applied::toString));
        assertFalse(threads.getFirst().isAlive());
    }

    @Test
    void theScratchGroupTakesSnapshotsAndGoesOnCommitting() {
        final ScratchGroup group = new ScratchGroup(WarmUp::byteMachine, number -> new byte[64]);
        for (int round = 0; round < 50; round++) {
            group.commit(round % 2 == 0, 5);
        }

        assertEquals(500, group.applied());
        // The commands alone have 32,000 bytes, and each of three members freezes once in 4 KiB.
        assertTrue(group.snapshots() >= 3 * 7, group.snapshots() + " snapshots");
    }

    @Test
    void aFailureNeitherReachesTheCallerNorIsRepeated() {
        final WarmUp warmUp = warmUp(Long.MAX_VALUE);

        assertEquals(STARTED, run(warmUp, () -> {
            throw new OutOfMemoryError("Java heap space");
        }));
        assertEquals(STARTED, run(warmUp, this::machine));

        assertEquals(1, threads.size());
    }

    @Test
    void aMemberStartsWithoutAThreadForTheWarmUp() {
        final WarmUp warmUp = new WarmUp(task -> {
            throw new OutOfMemoryError("unable to create native thread");
        }, Long.MAX_VALUE, () -> Long.MAX_VALUE);

        assertEquals(STARTED, run(warmUp, this::machine));
    }

    @Test
    void aLateWarmUpIsCancelled() throws InterruptedException {
        final WarmUp warmUp = warmUp(0);

        assertEquals(STARTED, run(warmUp, () -> machineOnceCancelled(warmUp)));

        threads.getFirst().join();
        assertEquals(0, samples.get());
    }

    @Test
    void aFailedStartCancelsTheWarmUp() throws InterruptedException {
        final WarmUp warmUp = warmUp(Long.MAX_VALUE);
        final IllegalStateException failure = new IllegalStateException("the directory is locked");

        assertSame(failure, assertThrows(IllegalStateException.class, () -> warmUp.runOnceBeside(() -> {
            throw failure;
        }, () -> machineOnceCancelled(warmUp), this::sample)));

        threads.getFirst().join();
        assertEquals(0, samples.get());
    }

    @Test
    void thePropertyTurnsItOff() {
        System.setProperty(WarmUp.PROPERTY, "false");
        try {
            assertEquals(STARTED, run(warmUp(Long.MAX_VALUE), this::machine));
        } finally {
            System.clearProperty(WarmUp.PROPERTY);
        }

        assertEquals(List.of(), threads);
    }

    @Test
    void aShortHeapIsLeftToTheMember() {
        assertEquals(STARTED, run(warmUp(Long.MAX_VALUE, () -> 31 << 20), this::machine));

        assertEquals(List.of(), threads);
    }

    @Test
    void itEndsAfterTheRoundInWhichTheHeapBecomesShort() {
        assertEquals(STARTED, run(warmUp(Long.MAX_VALUE, () -> samples.get() == 0 ? 32 << 20 : 0), this::machine));

        assertEquals(4, samples.get());
    }

    private WarmUp warmUp(long maxDelayNs) {
        return warmUp(maxDelayNs, () -> Long.MAX_VALUE);
    }

    private WarmUp warmUp(long maxDelayNs, LongSupplier freeHeapBytes) {
        return new WarmUp(task -> {
            threads.add(Thread.ofPlatform().daemon().unstarted(task));
            return threads.getLast();
        }, maxDelayNs, freeHeapBytes);
    }

    private String run(WarmUp warmUp, Supplier<StateMachine<Long>> machines) {
        return warmUp.runOnceBeside(() -> STARTED, machines, this::sample);
    }

    private byte[] sample(int number) {
        assertEquals(samples.getAndIncrement(), number);
        return new byte[8];
    }

    private StateMachine<Long> machine() {
        final AtomicInteger applied = new AtomicInteger();
        appliedByMember.add(applied);
        return ExactlyOnce.of((index, term, command, offset, length) -> (long) applied.incrementAndGet(), Codec.LONG);
    }

    private StateMachine<Long> machineOnceCancelled(WarmUp warmUp) {
        while (!warmUp.isCancelled()) {
            Thread.onSpinWait();
        }
        return machine();
    }
}
