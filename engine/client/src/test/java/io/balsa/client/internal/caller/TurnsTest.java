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

class TurnsTest {
    private final Queue<Runnable> relief = new ArrayDeque<>();
    private final Turns turns = new Turns(this::turn, relief::add);
    private final List<Integer> ran = new ArrayList<>();
    private int wakesLeft;

    private void turn() {
        turns.runTasks();
        if (wakesLeft > 0) {
            wakesLeft--;
            turns.wake();
        }
    }

    private List<Integer> flood() {
        final List<Integer> all = IntStream.range(0, 2 * Turns.MAX_QUEUED).boxed().toList();
        turns.execute(() -> all.forEach(number -> turns.execute(() -> ran.add(number))));
        return all;
    }

    @Test
    void aCallerRunsItsOwnTaskWithoutAHandOver() {
        turns.execute(() -> ran.add(1));
        assertEquals(List.of(1), ran);
        assertTrue(relief.isEmpty());
        assertFalse(turns.isRunning());
    }

    @Test
    void aCallerLeavesAFloodOfTasksToTheRelief() {
        final List<Integer> all = flood();
        assertTrue(ran.size() <= Turns.MAX_STEPS && turns.isRunning());
        relief.remove().run();
        assertEquals(all, ran);
        assertFalse(turns.isRunning());
    }

    @Test
    void aCallerLeavesAFloodOfWakesToTheRelief() {
        wakesLeft = 3 * Turns.MAX_STEPS;
        turns.wake();
        assertEquals(2 * Turns.MAX_STEPS, wakesLeft);
        relief.remove().run();
        assertEquals(0, wakesLeft);
    }

    @Test
    @Tag("system")
    void aCallerWaitsWhileTheQueueIsFull() throws InterruptedException {
        flood();
        final Thread caller = Thread.ofPlatform().daemon().start(turns::awaitRoom);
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
            turns.awaitRoom();
            keptInterrupt.set(Thread.interrupted());
        });
        Poll.await("the caller parks",
            () -> caller.getState() == Thread.State.TIMED_WAITING && !caller.isInterrupted());
        relief.remove().run();
        assertTrue(caller.join(Poll.PATIENCE));
        assertTrue(keptInterrupt.get());
    }
}
