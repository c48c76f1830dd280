package locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

import io.balsa.node.BalsaNode;
import io.balsa.raft.Feed;
import io.balsa.typed.TypedNode;
import locks.Locks.Acquire;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ExpiryTest {
    private final Duration timeout = Duration.ofMinutes(1);

    @Test
    void aTimerFiresWithoutACommandAndAnotherOutlivesARestart(@TempDir Path dir) {
        final Locks locks = new Locks();
        try (TypedNode<Acquire, Boolean> node = TypedNode.start(BalsaNode.development(dir), locks)) {
            node.enableFeed(timeout).orElseThrow();
            assertTrue(node.submit(new Acquire("long", 3_600_000), timeout).orElseThrow());
            assertTrue(node.submit(new Acquire("short", 50), timeout).orElseThrow());
            Feed.Position position = Feed.Position.START;
            while (node.read(() -> locks.snapshot().ends().containsKey("short"), timeout)) {
                position = ((Feed.Batch<Acquire>) node.feed(position, 1 << 20, timeout)).next(); // waits for an entry
            }
            node.raft().takeSnapshot().join();
        }
        final Locks restarted = new Locks();
        try (TypedNode<Acquire, Boolean> node = TypedNode.start(BalsaNode.development(dir), restarted)) {
            assertEquals(Set.of("long"), node.read(() -> restarted.snapshot().ends().keySet(), timeout));
            assertFalse(node.submit(new Acquire("long", 50), timeout).orElseThrow());
            assertTrue(node.submit(new Acquire("short", 50), timeout).orElseThrow());
        }
    }

    @Test
    void aRestoreReplacesTheTimers() {
        final Locks source = new Locks();
        source.apply(new Acquire("a", 20));
        source.apply(new Acquire("b", 10));
        source.apply(new Acquire("c", 10));
        final Locks locks = new Locks();
        locks.apply(new Acquire("a", 1));
        locks.restore(source.snapshot());
        assertEquals(10, locks.wakeAt());
        locks.onTime(1, 10);
        assertEquals(Set.of("a"), locks.snapshot().ends().keySet());
        assertEquals(20, locks.wakeAt());
    }
}
