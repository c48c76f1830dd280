package io.balsa.monitor;

import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

import io.balsa.harness.FullHeap;
import io.balsa.harness.Jvm;
import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class VirtualRoundsTest {
    @Test
    void roundsGoOnAfterAFullHeap() throws IOException, InterruptedException {
        Jvm.withFlags(VirtualRoundsTest.class, "-Xmx16m", "-XX:+UseSerialGC").run().expect(0);
    }

    public static void main(String[] args) {
        final AtomicInteger rounds = new AtomicInteger();
        final AtomicReference<Throwable> failure = new AtomicReference<>();
        new VirtualRounds("rounds", rounds::incrementAndGet, () -> 20, () -> false, failure::set).run();
        Poll.await("the rounds run", () -> rounds.get() > 2);
        for (int period = 0; period < 5; period++) {
            LockSupport.parkNanos(20_000_000); // Rounds fall due while the heap is full.
            FullHeap.fill();
        }
        FullHeap.free();
        final int before = rounds.get();
        Poll.await("the rounds go on", () -> rounds.get() > before + 2);
        assertNull(failure.get());
    }
}
