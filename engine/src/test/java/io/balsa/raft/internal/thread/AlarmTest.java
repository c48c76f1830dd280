package io.balsa.raft.internal.thread;

import static io.balsa.raft.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class AlarmTest {
    private static final long HOUR_NS = TimeUnit.HOURS.toNanos(1);

    private final List<Thread> made = new CopyOnWriteArrayList<>();
    private final Alarm alarm = new Alarm(this::newThread, 0, 1);

    private Thread newThread(Runnable task) {
        made.add(Thread.ofPlatform().daemon().unstarted(task));
        return made.getLast();
    }

    /** Nobody unparks the caller, so both parks end by the alarm or by a timer. */
    private static void waitsTwice(Alarm alarm, Thread.Builder threads, long timeoutNs) throws InterruptedException {
        threads.start(() -> {
            final Alarm.Sleeper sleeper = alarm.enter(timeoutNs);
            sleeper.park(alarm, 1);
            sleeper.park(alarm, 1);
            sleeper.leave();
        }).join();
    }

    @Test
    void itWakesALongWaitOnceAndItsThreadEndsWithoutCallers() throws InterruptedException {
        for (int round = 1; round <= 2; round++) {
            waitsTwice(alarm, Thread.ofVirtual(), HOUR_NS);
            assertEquals(round, made.size());
            made.getLast().join();
        }
    }

    @Test
    void shortWaitsAndPlatformThreadsSetTheirOwnTimers() throws InterruptedException {
        waitsTwice(alarm, Thread.ofVirtual(), TimeUnit.MILLISECONDS.toNanos(100));
        waitsTwice(alarm, Thread.ofPlatform(), HOUR_NS);
        assertEquals(List.of(), made);
    }

    @Test
    void soDoCallersWhenNoThreadCanStart() throws InterruptedException {
        waitsTwice(new Alarm(task -> {
            throw new OutOfMemoryError("unable to create native thread");
        }, 0, 1), Thread.ofVirtual(), HOUR_NS);
    }

    @Test
    void closingEndsItsThreadForGood() throws InterruptedException {
        Thread.startVirtualThread(() -> alarm.enter(HOUR_NS).leave()).join();
        assertTimeoutPreemptively(PATIENCE, alarm::close);
        assertFalse(made.getFirst().isAlive());
        waitsTwice(alarm, Thread.ofVirtual(), HOUR_NS);
        assertEquals(1, made.size());
    }

    @Test
    void rareWaitsSetTheirOwnTimersBeforeEachStart() throws InterruptedException {
        final Alarm reluctant = new Alarm(this::newThread, 2, 1);
        for (int waits = 1; waits <= 6; waits++) {
            waitsTwice(reluctant, Thread.ofVirtual(), HOUR_NS);
            assertEquals(waits / 3, made.size());
            for (final Thread thread : made) {
                thread.join();
            }
        }
    }

    @Test
    void itsThreadOutlastsAPauseButNotTheClose() throws InterruptedException {
        final Alarm lasting = new Alarm(this::newThread, 0, Integer.MAX_VALUE);
        waitsTwice(lasting, Thread.ofVirtual(), HOUR_NS);
        assertFalse(made.getFirst().join(Duration.ofMillis(300)));
        waitsTwice(lasting, Thread.ofVirtual(), HOUR_NS);
        lasting.close();
        assertTrue(made.getFirst().join(PATIENCE));
        assertEquals(1, made.size());
    }
}
