package io.balsa.raft.shared;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.FutureTask;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
class ThreadsTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInterruptedThreadSleepsInEachPauseAndKeepsItsFlag(boolean isVirtual) throws Exception {
        final FutureTask<Integer> polls = new FutureTask<>(() -> {
            Thread.currentThread().interrupt();
            final long startNs = System.nanoTime();
            int count = 0;
            for (; System.nanoTime() - startNs < 100_000_000; count++) {
                Threads.pause(10_000_000);
            }
            assertTrue(Thread.interrupted());
            return count;
        });
        (isVirtual ? Thread.ofVirtual() : Thread.ofPlatform()).start(polls);
        assertTrue(polls.get() <= 30, polls.get() + " polls");
    }
}
