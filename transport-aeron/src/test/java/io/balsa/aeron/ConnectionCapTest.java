package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.status.SystemCounters;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersManager;
import org.junit.jupiter.api.Test;

/** Which terms a client port grants. */
class ConnectionCapTest {
    @Test
    void aClientGetsShortTermsHoweverMuchMemoryIsFree() {
        final Flows flows = new Flows(address -> false, 1L << 30, null, TransportThreads.UNNAMED);
        flows.onLaunched(new MediaDriver.Context().systemCounters(new SystemCounters(
            new CountersManager(new UnsafeBuffer(ByteBuffer.allocateDirect(1 << 16)),
                new UnsafeBuffer(ByteBuffer.allocateDirect(1 << 14))))));
        final ConnectionCap cap = new ConnectionCap(flows, 1);
        assertTrue(cap.admits(1, 1, 1 << 20));
        assertFalse(cap.admits(1, 1, 2 << 20));
    }
}
