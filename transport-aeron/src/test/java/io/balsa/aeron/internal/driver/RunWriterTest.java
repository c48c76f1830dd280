package io.balsa.aeron.internal.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunWriterTest {
    private static final int FULL = 1216;

    private final Random random = new Random(1);
    private final Kernel kernel = new Kernel();
    private final List<ByteBuffer> accepted = new ArrayList<>();
    private final List<IOException> refusals = new ArrayList<>();
    private final List<IOException> errors = new ArrayList<>();
    private long nowNs = -5;
    private RunWriter writer = writer(FULL);

    @Test
    void aLoneDatagramLeavesAtOnceWithoutACopyOrAnOption() {
        final ByteBuffer datagram = ByteBuffer.allocate(128);
        assertEquals(128, writer.send(datagram));
        assertSame(datagram, kernel.lastBuffer);
        send(FULL);
        assertTrue(writer.flush());
        assertEquals(List.of(128, FULL), kernel.writes);
        assertEquals(List.of(), kernel.options);
    }

    @Test
    void aShortDatagramEndsItsRunAndTheOptionIsSetOnce() {
        send(FULL, FULL, 64, 96, FULL, 32);
        assertWritten(2 * FULL + 64, 96, FULL + 32);
        assertEquals(List.of(FULL), kernel.options);
    }

    @ParameterizedTest
    @CsvSource({"512, 64", "992, 64", "1024, 63", "1216, 53", "8192, 7"})
    void aRunKeepsToTheLimitsOfTheKernel(int length, int most) {
        writer = writer(length);
        for (int i = 0; i < most + 2; i++) {
            send(length);
        }
        assertTrue(writer.flush());
        assertWritten(most * length, 2 * length);
    }

    @Test
    void aLongerDatagramStaysWhole() {
        send(FULL, FULL, 2000, 2000, FULL);
        assertWritten(2 * FULL, 4000 + FULL);
    }

    @Test
    void aFullSocketKeepsTheRunAndRefusesWhatFollows() {
        kernel.fullPercent = 100;
        send(FULL, FULL, 64);
        assertFalse(writer.flush());
        assertFalse(offer(32));
        kernel.fullPercent = 0;
        send(32);
        assertWritten(2 * FULL + 64, 32);
    }

    @Test
    void afterARefusalDatagramsGoSinglyForAMinute() {
        kernel.refuses = true;
        send(FULL, FULL, 64);
        kernel.refuses = false;
        nowNs += RunWriter.PAUSE_NS - 1;
        send(FULL, 32);
        assertEquals(List.of(FULL, 0), kernel.options);
        nowNs++;
        send(FULL, 32);
        assertWritten(FULL, FULL, 64, FULL, 32, FULL + 32);
        assertEquals(1, refusals.size());
    }

    @Test
    void aLoneDatagramThatIsRefusedGoesWithoutTheOption() {
        send(FULL, 64);
        kernel.refuses = true;
        send(32);
        assertWritten(FULL + 64, 32);
        assertEquals(1, refusals.size());
    }

    @Test
    void aKernelWithoutTheOptionGetsSingleDatagrams() {
        kernel.hasOption = false;
        send(FULL, 64, FULL, 32);
        assertWritten(FULL, 64, FULL, 32);
        assertEquals(1, refusals.size());
    }

    @Test
    void aFirewallIsAnErrorAndRunsGoOnAfterIt() {
        send(FULL, 64);
        final IOException forbidden = new IOException("Operation not permitted");
        kernel.failures.addAll(List.of(forbidden, forbidden, forbidden));
        assertFalse(offer(32));
        send(FULL, 32);
        assertWritten(FULL + 64, FULL + 32);
        assertEquals(List.of(forbidden), errors);
        assertEquals(List.of(), refusals);
    }

    @Test
    void aPeerThatIsAwayIsNoRefusal() {
        for (final IOException away : List.of(new PortUnreachableException(), new IOException("No route to host"))) {
            kernel.failures.add(away);
            send(FULL, 64);
        }
        assertWritten(FULL, 64, FULL + 64);
        assertEquals(List.of(FULL), kernel.options);
        assertEquals(List.of(), refusals);
        assertEquals(2, errors.size());
    }

    @Test
    void eachAcceptedDatagramLeavesOnceAndInOrderAmongRefusalsAndFullSockets() {
        kernel.fullPercent = 30;
        for (int i = 0; i < 10_000; i++) {
            kernel.refuses = random.nextInt(5) == 0;
            offer(random.nextInt(8) == 0 ? random.nextInt(1, FULL) : FULL);
            if (random.nextInt(8) == 0) {
                nowNs += RunWriter.PAUSE_NS / 2;
                writer.flush();
            }
        }
        kernel.fullPercent = 0;
        assertTrue(writer.flush());
        assertEquals(accepted, kernel.datagrams);
        assertEquals(List.of(), errors);
    }

    private RunWriter writer(int fullLength) {
        return new RunWriter(kernel, fullLength, () -> nowNs, new OffloadTrial(symptom -> {}), refusals::add,
            errors::add);
    }

    private void send(int... lengths) {
        for (final int length : lengths) {
            assertTrue(offer(length));
        }
    }

    private boolean offer(int length) {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return writer.send(ByteBuffer.wrap(bytes)) == length && accepted.add(ByteBuffer.wrap(bytes));
    }

    private void assertWritten(Integer... lengths) {
        assertEquals(List.of(lengths), kernel.writes);
        assertEquals(accepted, kernel.datagrams);
    }

    /** Cuts writes as Linux does. */
    private final class Kernel implements SegmentingSocket {
        final List<Integer> options = new ArrayList<>();
        final List<Integer> writes = new ArrayList<>();
        final List<ByteBuffer> datagrams = new ArrayList<>();
        final Queue<IOException> failures = new ArrayDeque<>();
        ByteBuffer lastBuffer;
        boolean hasOption = true;
        int fullPercent;
        boolean refuses;

        @Override
        public void setSegmentLength(int length) throws IOException {
            if (!hasOption) {
                throw new IOException("Protocol not available");
            }
            options.add(length);
        }

        @Override
        public int write(ByteBuffer bytes) throws IOException {
            final int segment = options.isEmpty() ? 0 : options.getLast();
            if (!failures.isEmpty()) {
                throw failures.remove();
            }
            if (segment > 0 && refuses) {
                throw new IOException("Input/output error");
            }
            if (random.nextInt(100) < fullPercent) {
                return 0;
            }
            lastBuffer = bytes;
            writes.add(bytes.remaining());
            while (bytes.hasRemaining()) {
                final byte[] cut = new byte[segment == 0 ? bytes.remaining() : Math.min(segment, bytes.remaining())];
                bytes.get(cut);
                datagrams.add(ByteBuffer.wrap(cut));
            }
            return writes.getLast();
        }
    }
}
