package io.balsa.aeron.internal.buffer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogAllocatorTest {
    @Test
    void aLinkOnLoopbackAllocatesALongImageBesideItsLoop(@TempDir Path folder) {
        final BufferPlan plan = BufferPlan.ofAsker(new SocketBuffers(1 << 20, 1 << 20), true);
        final BufferDirectory directory =
            new BufferDirectory(folder, plan, Long.MAX_VALUE, Optional.empty(), Optional.empty());
        final List<Runnable> tasks = new ArrayList<>();
        try (LogAllocator allocator =
            new LogAllocator(new LogFiles(directory, new Space(), line -> {}), plan, tasks::add)) {
            assertTrue(allocator.image(1, BufferPlan.CONTROL_TERM).isDone());
            assertFalse(allocator.image(2, 32 << 20).isDone());
            assertEquals(1, tasks.size());
        }
    }
}
