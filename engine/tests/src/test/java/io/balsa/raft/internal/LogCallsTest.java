package io.balsa.raft.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

import io.balsa.raft.Completion;
import io.balsa.raft.RaftAgent;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.internal.thread.LoopOwner;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.testkit.internal.Faults;
import io.balsa.raft.testkit.internal.Schedule;
import io.balsa.raft.testkit.internal.SimDisk;
import io.balsa.raft.testkit.internal.SimNetwork;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** The loop does its part for the log's batches, forces and level each time. */
class LogCallsTest {
    private final Schedule schedule = new Schedule();
    private final SplittableRandom random = new SplittableRandom(1);
    private final RaftConfig.Builder config =
        RaftConfig.builder(0, List.of(0)).maxCommandBytes(64).windowBytes(64 << 10);
    private final List<Integer> levels = new ArrayList<>();
    private long nowNs;
    private boolean isInBatch;
    private int appendsInBatches;
    private Runnable duringForce = () -> {};

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private Storage storage() {
        final Storage disk =
            new SimDisk(0, 1, 4 << 10, 64 << 10, schedule, random, Faults.none().disk(), SimDisk.Observer.NONE).open();
        final RaftLog log = proxy(RaftLog.class, (self, method, arguments) -> {
            note(method.getName(), arguments);
            return method.getName().equals("isBatchQuick") ? true : method.invoke(disk.log(), arguments);
        });
        return proxy(Storage.class,
            (self, method, arguments) -> method.getName().equals("log") ? log : method.invoke(disk, arguments));
    }

    private Transport transport() {
        final int[] bytes = {1 << 20, 1 << 20, 1 << 20};
        final SimNetwork network =
            new SimNetwork(1, bytes, bytes, schedule, random, Faults.none().network(), SimNetwork.Observer.NONE);
        return network.connect(0);
    }

    private RaftAgent<Long> startAlone() {
        return new RaftAgent<>(config.build(), storage(), transport(), (index, term, command, offset, length) -> index,
            Runnable::run, random, nowNs);
    }

    private void note(String call, Object[] arguments) {
        switch (call) {
            case "onLevel" -> levels.add((Integer) arguments[0]);
            case "beginBatch" -> isInBatch = true;
            case "endBatch" -> isInBatch = false;
            case "append" -> appendsInBatches += isInBatch ? 1 : 0;
            default -> {
                // The other calls change neither batch nor level.
            }
        }
    }

    private void runThreeSeconds(LongConsumer doWork) {
        for (int cycle = 0; cycle < 300; cycle++) {
            nowNs += 10_000_000;
            while (schedule.runNext(nowNs)) {
                // Forces end.
            }
            doWork.accept(nowNs);
            assertFalse(isInBatch, "the cycle ends its batch");
        }
    }

    @Test
    void everyCycleIsABatchAndTheLogHearsOfEveryRaise() {
        final RaftAgent<Long> agent = startAlone();
        runThreeSeconds(agent::doWork);
        assertEquals(List.of(Levels.FIRST, Levels.newest()), levels, "a new group rises by itself");
        @SuppressWarnings("unchecked")
        final Completion<Long> ignored = proxy(Completion.class, (self, method, arguments) -> null);
        for (int command = 0; command < 2; command++) {
            appendsInBatches = 0;
            agent.offer(new UnsafeBuffer(new byte[8]), 0, 8, ignored);
            runThreeSeconds(agent::doWork);
            assertEquals(1, appendsInBatches);
        }
        agent.close();
    }

    @Test
    void aCycleThatHoldsItsBatchDropsTheForceThatAFormerLoopHasPlanned() {
        final Storage storage = storage();
        final Wiring<Long> parts = new Wiring<>(config.batchInterval(Duration.ofMillis(5)).build(), storage,
            storage.votes(), transport(), (index, term, command, offset, length) -> index, Runnable::run, random, nowNs,
            null, Resources.ofOwn(Long.MAX_VALUE));
        final DutyCycle cycle = new DutyCycle(parts);
        runThreeSeconds(cycle::doWork);
        cycle.orderForces(true);
        @SuppressWarnings("unchecked")
        final Completion<Long> ignored = proxy(Completion.class, (self, method, arguments) -> null);
        parts.proposals.offer(new UnsafeBuffer(new byte[8]), 0, 8, ignored);
        cycle.doWork(nowNs + 1);
        assertTrue(cycle.isForceDue());
        parts.proposals.offer(new UnsafeBuffer(new byte[8]), 0, 8, ignored);
        cycle.doWork(nowNs + 2);
        assertFalse(cycle.isForceDue());
        cycle.close();
    }

    @Test
    void theWatcherTakesTheLoopFromEachStalledForceByItsOwnNumber() {
        final RaftLog log = proxy(RaftLog.class, (self, method, arguments) -> {
            if (method.getName().equals("forceBatch")) {
                ((Runnable) arguments[0]).run();
                duringForce.run();
            }
            return true;
        });
        final LoopForces forces = new LoopForces(log, new LoopOwner());
        for (int round = 0; round < 3; round++) {
            final AtomicLong ended = new AtomicLong();
            duringForce = () -> ended.set(forces.underWay());
            assertTrue(forces.isPossible() && forces.force());
            duringForce = () -> {
                assertFalse(forces.take(ended.get()), "that force has ended");
                assertTrue(forces.take(forces.underWay()));
                assertFalse(forces.isPossible(), "the former loop is still in its force");
            };
            assertTrue(forces.isPossible());
            assertFalse(forces.force(), "the loop was taken");
        }
        forces.rethrowFailure(); // a failed assertion within a force
    }
}
