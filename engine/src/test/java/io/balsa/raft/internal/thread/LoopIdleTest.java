package io.balsa.raft.internal.thread;

import static io.balsa.raft.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.balsa.raft.spi.Transport;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LoopIdleTest {
    private static final long SECOND = 1_000_000_000;

    private final Bell bell = new Bell();
    private final LoopIdle idle = new LoopIdle(wake -> true, Optional.of(bell), false);

    /** Has a permit for each ring, and keeps how long it was asked to wait. */
    private static class Bell implements Transport.Bell {
        final List<Long> waits = new ArrayList<>();
        final Semaphore rings = new Semaphore(0);
        Runnable meanwhile = () -> {};

        @Override
        public void await(long timeoutNs) {
            waits.add(timeoutNs);
            meanwhile.run();
        }

        @Override
        public void ring() {
            rings.release();
        }
    }

    @Test
    @DisplayName("a loop with nothing to do sleeps until a timer is due")
    void aLoopWithNothingToDoSleeps() {
        idle.begin();
        idle.rest(0, 7);
        assertEquals(List.of(7L), bell.waits);
        idle.begin();
        idle.rest(0, 8);
        assertEquals(List.of(7L, 8L), bell.waits);
    }

    @Test
    @DisplayName("what is handed over during a cycle is looked at before the loop sleeps")
    void whatIsHandedOverDuringACycleIsLookedAtFirst() {
        idle.begin();
        idle.wake();
        idle.rest(0, SECOND);
        assertEquals(List.of(), bell.waits);
        assertEquals(0, bell.rings.availablePermits(), "nobody slept");
        idle.begin();
        idle.rest(0, SECOND);
        assertEquals(List.of(SECOND), bell.waits);
    }

    @Test
    @DisplayName("of all who hand something to a sleeping loop one wakes it")
    void oneWakesTheLoop() {
        bell.meanwhile = () -> {
            idle.wake();
            idle.wake();
        };
        idle.begin();
        idle.rest(0, SECOND);
        assertEquals(1, bell.rings.availablePermits());
    }

    @Test
    @DisplayName("nothing that is handed over is left lying while the loop sleeps")
    void nothingIsLeftLying() throws InterruptedException {
        final int count = 100_000;
        final AtomicInteger handedOver = new AtomicInteger();
        final Bell real = new Bell() {
            @Override
            public void await(long timeoutNs) {
                try {
                    assertTrue(rings.tryAcquire(timeoutNs, TimeUnit.NANOSECONDS), "it sleeps though there is work");
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            }
        };
        final LoopIdle loop = new LoopIdle(wake -> true, Optional.of(real), false);
        final Thread caller = Thread.ofPlatform().start(() -> {
            for (int i = 0; i < count; i++) {
                handedOver.incrementAndGet();
                loop.wake();
            }
        });
        int seen = 0;
        while (seen < count) {
            loop.begin();
            final int now = handedOver.get();
            if (now == seen) {
                loop.rest(0, PATIENCE.toNanos());
            }
            seen = now;
        }
        caller.join();
    }

    @Test
    @DisplayName("a log that wakes nobody is asked again and again")
    void aLogThatWakesNobodyIsAskedAgain() {
        final LoopIdle looking = new LoopIdle(wake -> false, Optional.of(bell), false);
        assertTimeoutPreemptively(PATIENCE, () -> {
            looking.worked(SECOND);
            looking.begin();
            looking.rest(SECOND, TimeUnit.HOURS.toNanos(1));
        });
        assertEquals(List.of(), bell.waits);
    }

    @Test
    @DisplayName("a thrifty loop that has to look by itself sleeps for milliseconds when all is quiet")
    @Tag("system")
    void aThriftyLoopSleepsForMilliseconds() {
        final LoopIdle thrifty = new LoopIdle(wake -> true, Optional.empty(), true);
        long sleptNs = 0;
        for (int i = 0; i < 20; i++) { // a park may end for no reason; not all of them do
            final long beforeNs = System.nanoTime();
            thrifty.begin();
            thrifty.rest(SECOND, SECOND);
            sleptNs = Math.max(sleptNs, System.nanoTime() - beforeNs);
        }
        assertTrue(sleptNs >= 2_000_000, () -> "each park was over before two milliseconds were");
    }
}
