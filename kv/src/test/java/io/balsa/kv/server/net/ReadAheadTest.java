package io.balsa.kv.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the accounting of input that ends at or near the end of a chunk. */
final class ReadAheadTest {
    @ParameterizedTest
    @ValueSource(ints = {1_023, 1_024, 1_025, 1_024 + 65_536})
    void takingAllInputReturnsAllMemory(int bytes) throws IOException {
        final ClientBudget budget = new ClientBudget(1 << 20, 0, () -> 0);
        final ReadAhead ahead = new ReadAhead(budget.open(null)); // Only a full budget calls the holder.
        assertTrue(ahead.fill(Channels.newChannel(new ByteArrayInputStream(new byte[bytes]))));
        int taken = 0;
        while (ahead.hasInput()) {
            taken += ahead.take(ByteBuffer.allocate(1_000));
        }
        assertEquals(bytes, taken);
        assertEquals(0, budget.used());
        assertFalse(ahead.usesBudget());
    }
}
