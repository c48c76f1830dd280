package io.balsa.kv.server.connection;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class ScanCursorsTest {
    @Test
    void aFastWalkPushesNoSlowOneOut() {
        final ScanCursors cursors = new ScanCursors(2, 100);
        final long slow = cursors.remember(new byte[] {7});
        long fast = 0;
        long before = 0;
        for (int step = 0; step < 1_000; step++) {
            before = fast;
            cursors.leave(before);
            fast = cursors.remember(new byte[40]);
        }
        assertArrayEquals(new byte[] {7}, cursors.lastKey(slow).orElseThrow());
        assertTrue(cursors.lastKey(before).isPresent(), "the last step can be repeated");

        cursors.remember(new byte[1]);
        assertTrue(cursors.lastKey(slow).isEmpty(), "a third walk takes the oldest place");
    }
}
