package io.balsa.aeron.internal.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.balsa.aeron.internal.seal.Gate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A reader spares the calls on a socket that the bell has found empty, and overlooks no datagram for that. */
@Tag("system")
class SocketReaderTest {
    private static final long FOR_EVER_NS = TimeUnit.HOURS.toNanos(1);

    private final SocketBell bell = new SocketBell();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(64);
    private final SocketReader reader = new SocketReader(this::receive, new Gate() {
        @Override
        public int send(ByteBuffer datagram, InetSocketAddress to) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean admit(ByteBuffer received, InetSocketAddress from) {
            return true;
        }
    });
    private DatagramChannel socket;
    private int calls;
    private long batch;

    @BeforeEach
    void findTheSocketEmpty() throws IOException {
        socket = DatagramChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        socket.configureBlocking(false);
        bell.register(socket, reader);
        assertNull(next(true));
        assertEquals(1, calls, "a new socket is read");
    }

    @AfterEach
    void close() throws IOException {
        bell.close();
        socket.close();
    }

    private InetSocketAddress receive(ByteBuffer into) {
        calls++;
        try {
            return (InetSocketAddress) socket.receive(into.clear());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private InetSocketAddress next(boolean trustsBell) {
        return reader.next(buffer, ++batch, trustsBell);
    }

    private DriverSockets afterTheFirstBatch() {
        final DriverSockets sockets = new DriverSockets(bell, null, null, Optional.empty(), null);
        sockets.beginBatch();
        return sockets;
    }

    private void send() throws IOException {
        assertEquals(1, socket.send(ByteBuffer.allocate(1), socket.getLocalAddress()));
    }

    @Test
    void aRingCostsNoRead() {
        bell.ring();
        bell.await(FOR_EVER_NS);
        assertNull(next(true));
        assertEquals(1, calls);
    }

    @Test
    void aDatagramThatWasPassedOverEndsEachWaitUntilItIsRead() throws IOException {
        send();
        assertNull(next(true));
        bell.await(FOR_EVER_NS);
        bell.await(FOR_EVER_NS);
        assertNotNull(next(true));
        assertNull(next(true));
        assertNull(next(true));
        assertEquals(3, calls, "it is read until it is empty, and then left alone");
    }

    /** A leader with cycles of 1 ms once read its followers' answers ever later, and stepped down. */
    @Test
    void aSocketThatIsNeverFoundEmptyIsReadToItsEnd() throws IOException {
        final DriverSockets sockets = afterTheFirstBatch();
        int unread = 0;
        for (int cycle = 0; cycle < 100; cycle++) {
            for (int i = 0; i < 3; i++, unread++) {
                send();
            }
            sockets.beginBatch();
            do {
                unread -= sockets.receive(reader, buffer) == null ? 0 : 1;
            } while (sockets.takeMore());
            assertTrue(unread <= 6, unread + " unread in cycle " + cycle);
        }
    }

    @Test
    void aSingleDatagramAsksForNoFurtherTurn() throws IOException {
        final DriverSockets sockets = afterTheFirstBatch();
        for (int cycle = 0; cycle < 10; cycle++) {
            send();
            sockets.beginBatch();
            assertNotNull(sockets.receive(reader, buffer));
            assertFalse(sockets.takeMore());
            assertNull(sockets.receive(reader, buffer));
        }
    }

    @Test
    void aClosedSocketIsReleasedWithoutAWaitAndNoRingIsLost() throws IOException {
        final DriverSockets sockets = new DriverSockets(bell, null, null, Optional.empty(), null);
        sockets.beginBatch();
        assertTrue(socket.isRegistered());
        socket.close();
        bell.ring();
        sockets.beginBatch();
        assertFalse(socket.isRegistered());
        bell.await(FOR_EVER_NS);
    }

    @Test
    void oneSelectionReplacesTheEmptyReadsAndKeepsARing() throws IOException {
        try (DatagramChannel second = DatagramChannel.open(); DatagramChannel third = DatagramChannel.open()) {
            for (final DatagramChannel other : List.of(second, third)) {
                other.configureBlocking(false);
                bell.register(other, reader);
            }
            assertFalse(bell.trySelectNow(), "a loop that has never slept");
            send();
            bell.await(FOR_EVER_NS);
            assertNotNull(next(true));
            bell.ring();
            assertTrue(bell.trySelectNow());
            assertNull(next(true));
            assertEquals(2, calls);
            bell.await(FOR_EVER_NS);
        }
    }

    @Test
    void aWaitVouchesForTheSockets() {
        final long beforeNs = System.nanoTime();
        assertFalse(bell.hasJustSelected(beforeNs));
        bell.ring();
        bell.await(FOR_EVER_NS);
        assertTrue(bell.hasJustSelected(beforeNs));
    }

    @Test
    void aThreadThatStaysAwakeReadsAgain() {
        assertFalse(bell.hasJustSelected(System.nanoTime()), "before any wait");
        bell.ring();
        bell.await(FOR_EVER_NS);
        assertFalse(bell.hasJustSelected(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(1)));
        assertNull(next(false));
        assertEquals(2, calls);
    }
}
