package io.balsa.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class PollTest {
    @Test
    void theFirstValueEndsTheAttempts() {
        final AtomicInteger attempts = new AtomicInteger();
        final int value = Poll.awaitValue("the third attempt",
            () -> Optional.of(attempts.incrementAndGet()).filter(attempt -> attempt >= 3));
        assertEquals(3, value);
        assertEquals(3, attempts.get());
    }

    @Test
    void anInterruptNamesTheEvent() {
        Thread.currentThread().interrupt();
        assertEquals("\"node 2 leads\" did not happen before an interrupt",
            assertThrows(AssertionError.class, () -> Poll.await("node 2 leads", () -> false)).getMessage());
    }

    @Test
    void anExceptionOfTheConditionFailsTheTest() {
        final IOException broken = new IOException("broken");
        assertSame(broken, assertThrows(AssertionError.class, () -> Poll.await("a reply", () -> {
            throw broken;
        })).getCause());
    }
}
