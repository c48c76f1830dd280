package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HexFormat;

import io.balsa.raft.core.Rows;
import io.balsa.raft.core.TermRuns;
import io.balsa.raft.internal.peer.FollowerReport;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.status.StateChecks;
import io.balsa.raft.wire.AppendResultDecoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pins the bytes of each second meaning in an AppendResult, as 2.0.0 writes and reads them. All are little-endian. */
class FollowerReportTest {
    private static final int RESERVED = 36;
    private static final int PREV_LOG_INDEX = 72;
    private static final int CHECK_INDEX = 88;
    private static final int DISK_FULL = 106;
    private static final TermRuns NO_RUNS = new TermRuns() {
        @Override
        public int count() {
            return 0;
        }

        @Override
        public long termOf(int run) {
            throw new IndexOutOfBoundsException(run);
        }

        @Override
        public long firstIndexOf(int run) {
            throw new IndexOutOfBoundsException(run);
        }
    };

    private final Loopback network = new Loopback(2, 4 << 10);
    private final StateChecks checks = AgentGroup.noChecks(1, 2);
    private final Outbox outbox = outbox();
    private final FollowerReport report = outbox.report();
    private byte[] frame;

    @ParameterizedTest
    @CsvSource({
        "7,           7,          false, 01000000, 7",
        "7,           7,          true,  01000080, 7",
        "300,         42,         false, 03010000, 42",
        "300,         42,         true,  03010080, 42",
        "7,           9,          false, 01000000, 7",
        "5000000002,  5000000000, false, 03000000, 5000000000",
        "5000000000,  0,          false, ffffff7f, 2852516354",
        "5000000000,  0,          true,  ffffffff, 2852516354"})
    void reservedHoldsTheBacklogAndTheReadiness(long held, long applied, boolean ready, String bytes, long read) {
        report.setAppliedIndex(applied);
        report.setReadyToLead(ready);
        for (final boolean isSuccess : new boolean[] {true, false}) {
            final AppendResultDecoder result = isSuccess ? success(held) : rejection(1, held);
            assertBytes(bytes, RESERVED);
            assertEquals(read, FollowerReport.appliedIndex(result));
            assertEquals(ready, FollowerReport.isReadyToLead(result));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0,          false, 0000000000000000, 0",
        "0,          true,  0100000000000000, 0",
        "259,        false, 0201000000000000, 258",
        "4294967554, true,  0301000001000000, 4294967554"})
    void prevLogIndexOfASuccessHoldsTheLagAndTheRefusalOfOffers(long lagNs, boolean declines, String bytes, long read) {
        report.setDiskLag(lagNs);
        report.setDeclinesOffers(declines);
        final AppendResultDecoder result = success(1);
        assertBytes(bytes, PREV_LOG_INDEX);
        assertEquals(read, FollowerReport.diskLagNs(result));
        assertEquals(declines, FollowerReport.declinesOffers(result));

        rejection(6, 1);
        assertBytes("0600000000000000", PREV_LOG_INDEX);
    }

    @Test
    void checkIndexTakesTurnsBetweenAHashAndARequest() {
        final String hash = "0800000000000000" + "cdab000000000000";
        final String request = "1000000000000000" + "0000000000000000";
        assertFalse(FollowerReport.asksForCheck(success(1)));
        assertBytes("00".repeat(16), CHECK_INDEX);

        checks.ask(16);
        for (int i = 0; i < 2; i++) {
            assertTrue(FollowerReport.asksForCheck(success(1)));
            assertBytes(request, CHECK_INDEX);
        }

        checks.computed(8, 0xABCD);
        for (int i = 0; i < 2; i++) {
            assertFalse(FollowerReport.asksForCheck(success(1)));
            assertBytes(hash, CHECK_INDEX);
            assertTrue(FollowerReport.asksForCheck(rejection(1, 1)));
            assertBytes(request, CHECK_INDEX);
        }

        checks.ask(0);
        for (int i = 0; i < 2; i++) {
            assertFalse(FollowerReport.asksForCheck(success(1)));
            assertBytes(hash, CHECK_INDEX);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 00", "true, 01"})
    void bothAnswersTellOfAFullDisk(boolean isFull, String bytes) {
        report.setDiskFull(isFull);
        success(1);
        assertBytes(bytes, DISK_FULL);
        rejection(1, 1);
        assertBytes(bytes, DISK_FULL);
    }

    private Outbox outbox() {
        final Links links = new Links(new Rows(2), 1, 1, 0);
        links.onHello(0, 2, Links.UNKNOWN, 1, Links.NO_CLAIM, Links.NO_CLAIM, "");
        return new Outbox(network.port(1), new RingLog(1, 1), links, checks, MemoryStorage.CLUSTER, 1, 1, 1, true, "");
    }

    private AppendResultDecoder success(long matchIndex) {
        outbox.appendSuccess(0, 1, 1, matchIndex, matchIndex);
        return received();
    }

    private AppendResultDecoder rejection(long prevLogIndex, long lastLogIndex) {
        outbox.appendRejection(0, 1, 1, prevLogIndex, lastLogIndex, NO_RUNS);
        return received();
    }

    private AppendResultDecoder received() {
        assertEquals(1, network.port(2).poll((buffer, offset, length) -> {
            frame = new byte[length];
            buffer.getBytes(offset, frame);
        }, 100));
        return new AppendResultDecoder().wrapAndApplyHeader(new UnsafeBuffer(frame), 0, new MessageHeaderDecoder());
    }

    private void assertBytes(String expected, int offset) {
        assertEquals(expected, HexFormat.of().formatHex(frame, offset, offset + expected.length() / 2));
    }
}
