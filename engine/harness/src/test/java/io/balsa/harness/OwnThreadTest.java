package io.balsa.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Test;

class OwnThreadTest {
    @Test
    @OwnThread
    void aMarkedTestLeavesJUnitsThread() {
        assertEquals("test", Thread.currentThread().getName());
    }

    @Test
    void aFailureReachesJUnit() {
        final AssertionError failure = new AssertionError("wrong");
        assertSame(failure, assertThrows(AssertionError.class, () -> OwnThread.Interceptor.run(() -> {
            throw failure;
        })));
    }

    @Test
    void theTimeLimitEndsATestThatIgnoresInterrupts() {
        final CompletableFuture<Void> end = new CompletableFuture<>();
        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class, () -> OwnThread.Interceptor.run(end::join));
        end.complete(null);
    }
}
