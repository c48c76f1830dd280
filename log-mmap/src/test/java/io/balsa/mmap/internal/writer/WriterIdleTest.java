package io.balsa.mmap.internal.writer;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.Optional;

import io.balsa.mmap.internal.tail.Progress;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.junit.jupiter.api.Test;

class WriterIdleTest {
    @Test
    void anInterruptEndsOnlyOneWait() {
        final Progress progress = new Progress();
        for (final WriterIdle writer : List.of(new WriterIdle(progress, Optional.empty(), 1),
            new WriterIdle(progress, Optional.of(new SleepingIdleStrategy(1)), 1))) {
            Thread.currentThread().interrupt();
            writer.idle(progress.appended());
            assertFalse(Thread.interrupted());
        }
    }
}
