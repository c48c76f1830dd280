package io.balsa.aeron.internal.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.status.SystemCounters;
import io.balsa.aeron.internal.TransportThreads;
import io.balsa.aeron.internal.buffer.BufferPlan;
import io.balsa.aeron.internal.buffer.ClientRoom;
import io.balsa.aeron.internal.flow.Flows;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersManager;
import org.junit.jupiter.api.Test;

/** Which terms and how much room a client port grants. */
class ConnectionCapTest {
    private final AtomicLong free = new AtomicLong();

    @Test
    void aClientGetsShortTermsHoweverMuchMemoryIsFree() {
        final ConnectionCap cap = cap(1L << 30, 1L << 30);
        assertTrue(cap.tryAdmit(1, 1, 1 << 20));
        assertFalse(cap.tryAdmit(1, 1, 2 << 20));
    }

    @Test
    void clientsLeaveHalfOfTheRoomToRaftAndComeInWhenItIsBack() {
        final ConnectionCap cap = cap(1L << 30, 40 << 20);
        free.set((20 << 20) + 2 * ConnectionCap.SHORTEST_LOG - 1);
        assertFalse(cap.tryAdmit(1, 1, BufferPlan.CONTROL_TERM));
        free.incrementAndGet();
        assertTrue(cap.tryAdmit(1, 1, BufferPlan.CONTROL_TERM));
    }

    @Test
    void termsGrowOnlyWithinTheBound() {
        assertEquals(512 << 10, cap(4 << 20, 1L << 30).maxTermLength());
        assertEquals(512 << 10, cap(1L << 30, 8 << 20).maxTermLength());
    }

    private ConnectionCap cap(long mostBytes, long freeBytes) {
        free.set(freeBytes);
        final Flows flows = new Flows(address -> false, 1L << 30, null, TransportThreads.UNNAMED);
        flows.onLaunched(new MediaDriver.Context().systemCounters(new SystemCounters(
            new CountersManager(new UnsafeBuffer(ByteBuffer.allocateDirect(1 << 16)),
                new UnsafeBuffer(ByteBuffer.allocateDirect(1 << 14))))));
        return new ConnectionCap(flows, 1, ClientRoom.of(Path.of("/dev/shm"), mostBytes, free::get));
    }
}
