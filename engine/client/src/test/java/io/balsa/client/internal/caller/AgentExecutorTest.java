package io.balsa.client.internal.caller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AgentExecutorTest {
    private final Queue<Runnable> relief = new ArrayDeque<>();
    private final AgentExecutor executor = new AgentExecutor(this::turn, relief::add);
    private final List<Integer> ran = new ArrayList<>();
    private int wakesLeft;

    private void turn() {
        executor.runTasks();
        if (wakesLeft > 0) {
            wakesLeft--;
            executor.wake();
        }
    }

    private List<Integer> flood() {
        final List<Integer> all = IntStream.range(0, 2 * AgentExecutor.MAX_QUEUED).boxed().toList();
        executor.execute(() -> all.forEach(number -> executor.execute(() -> ran.add(number))));
        return all;
    }

    @Test
    void aCallerRunsItsOwnTaskWithoutAHandOver() {
        executor.execute(() -> ran.add(1));
        assertEquals(List.of(1), ran);
        assertTrue(relief.isEmpty());
        assertFalse(executor.isRunning());
    }

    @Test
    void aCallerLeavesAFloodOfTasksToTheRelief() {
        final List<Integer> all = flood();
        assertTrue(ran.size() <= AgentExecutor.MAX_STEPS && executor.isRunning());
        relief.remove().run();
        assertEquals(all, ran);
        assertFalse(executor.isRunning());
    }

    @Test
    void aCallerLeavesAFloodOfWakesToTheRelief() {
        wakesLeft = 3 * AgentExecutor.MAX_STEPS;
        executor.wake();
        assertEquals(2 * AgentExecutor.MAX_STEPS, wakesLeft);
        relief.remove().run();
        assertEquals(0, wakesLeft);
    }

    @Test
    @Tag("system")
    void aCallerWaitsWhileTheQueueIsFull() throws InterruptedException {
        flood();
        final Thread caller = Thread.ofPlatform().daemon().start(executor::awaitRoom);
        Poll.await("the caller waits", () -> caller.getState() == Thread.State.TIMED_WAITING);
        relief.remove().run();
        assertTrue(caller.join(Poll.PATIENCE));
    }

    @Test
    @Tag("system")
    void anInterruptedCallerParksAndKeepsItsInterrupt() throws InterruptedException {
        flood();
        final AtomicBoolean keptInterrupt = new AtomicBoolean();
        final Thread caller = Thread.ofPlatform().daemon().start(() -> {
            Thread.currentThread().interrupt();
            executor.awaitRoom();
            keptInterrupt.set(Thread.interrupted());
        });
        Poll.await("the caller parks",
            () -> caller.getState() == Thread.State.TIMED_WAITING && !caller.isInterrupted());
        relief.remove().run();
        assertTrue(caller.join(Poll.PATIENCE));
        assertTrue(keptInterrupt.get());
    }
}
