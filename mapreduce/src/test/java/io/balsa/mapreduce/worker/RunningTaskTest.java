package io.balsa.mapreduce.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;

import io.balsa.harness.OwnThread;
import io.balsa.harness.Poll;
import io.balsa.mapreduce.InputFormat;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.MemoryBudget;
import io.balsa.mapreduce.wire.AttemptId;
import io.balsa.mapreduce.wire.JobFlags;
import io.balsa.mapreduce.wire.TaskKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What becomes of a task's permit around {@code blocking}. */
@OwnThread
final class RunningTaskTest {
    @Test
    void nestedCallsGiveUpOnePermitAndTakeOneBack() throws Exception {
        final CpuPermits permits = new CpuPermits(2);
        final RunningTask task = begun(permits);
        task.blocking(() -> {
            task.blocking(() -> 0);
            assertEquals(2, free(permits));
            return 0;
        });
        assertEquals(1, free(permits));
        assertTrue(task.end());
        assertEquals(2, free(permits));
    }

    @Test
    void aTaskThatTimedOutDoesNotWaitForAPermit() throws Exception {
        final CpuPermits permits = new CpuPermits(1);
        final RunningTask task = begun(permits);
        task.blocking(() -> {
            permits.acquire(); // as another task does
            task.timeOut();
            return Thread.interrupted();
        });
        assertTrue(task.end());
        assertEquals(0, free(permits));
    }

    @Test
    @Tag("system")
    void aTaskThatIsCancelledLeavesTheWaitForAPermit() throws Exception {
        final CpuPermits permits = new CpuPermits(1);
        final RunningTask task = begun(permits);
        task.blocking(() -> {
            permits.acquire();
            return Thread.ofPlatform().daemon().start(() -> {
                Poll.await("the task waits", () -> task.thread().getState() == Thread.State.TIMED_WAITING);
                task.cancel();
            });
        });
        assertTrue(task.cancelled());
        assertTrue(task.end());
        assertFalse(Thread.interrupted());
        assertEquals(0, free(permits));
    }

    @Test
    void aTaskKeepsItsBuffersUntilItEndsOrIsAbandoned() throws Exception {
        final CpuPermits permits = new CpuPermits(3);
        final MemoryBudget forOne = new MemoryBudget(1 << 20);
        final RunningTask deaf = begun(permits);
        final RunningTask second = begun(permits);
        final RunningTask third = begun(permits);
        List.of(deaf, second, third).forEach(RunningTask::cancel); // so that none of them waits
        assertTrue(Thread.interrupted());

        assertTrue(deaf.awaitRoom(forOne));
        assertFalse(second.awaitRoom(forOne));
        assertTrue(deaf.abandonIfDeaf(Long.MAX_VALUE));
        assertTrue(second.awaitRoom(forOne));
        assertFalse(deaf.end());
        assertFalse(third.awaitRoom(forOne));
        assertTrue(second.end());
        assertTrue(third.awaitRoom(forOne));
    }

    @Test
    void aTaskThatWaitsForAWindowLendsItsPermitAndIsNotStuck() throws Exception {
        final CpuPermits permits = new CpuPermits(1);
        final RunningTask task = begun(permits);
        final MemoryBudget.Reservation all = MemoryBudget.WINDOWS.reserve(1L << 50, () -> false);
        final FutureTask<Boolean> seenStuck = new FutureTask<>(() -> {
            try {
                permits.acquire();
                permits.release();
                return task.isStuck(Long.MAX_VALUE);
            } finally {
                all.release();
            }
        });
        Thread.ofPlatform().daemon().start(seenStuck);
        task.reserveWindow(1 << 20).release();
        assertFalse(seenStuck.get());
        assertEquals(0, free(permits));
        assertTrue(task.isStuck(Long.MAX_VALUE));
    }

    private static RunningTask begun(CpuPermits permits) throws InterruptedException {
        final JobSpec spec = new JobSpec("job",
            new JobSpec.JobClasses("M", "R", Optional.empty(), Optional.empty(), "K", "V"), List.of(),
            InputFormat.WHOLE_FILES, List.of("/in/*"), 1, "/out", "/work", 1 << 20, 1 << 20, false, false, 0, 3,
            600_000, false, new TreeMap<>());
        final RunningTask task = new RunningTask(new AttemptId(1, TaskKind.MAP, 0, 1), "map 0",
            new JobFlags(false, false), spec, permits, () -> 0);
        task.begin();
        return task;
    }

    private static int free(CpuPermits permits) {
        int free = 0;
        while (permits.reacquire(() -> true)) {
            free++;
        }
        for (int i = 0; i < free; i++) {
            permits.release();
        }
        return free;
    }
}
