package io.balsa.aeron.internal.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.balsa.aeron.internal.flow.Bottleneck.Shape;
import io.balsa.aeron.internal.flow.ModelPath.Sender;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks congestion control and loss repair in virtual time. */
class CongestionTest {
    private static final int ENDLESS = 1 << 30;
    private static final Shape FAR = new Shape(1_000, 80, 10_000, 0);

    @ParameterizedTest(name = "{0} Mbit/s, {1} ms, a queue of {2} KiB, {3} % loss")
    @CsvSource({"10, 2, 64, 0", "10, 20, 16, 0", "10, 20, 64, 1", "10, 20, 4096, 0", "10, 80, 64, 0", "100, 2, 128, 0",
        "100, 20, 256, 0", "100, 80, 256, 0", "100, 80, 1000, 1", "1000, 0.2, 256, 0", "1000, 2, 256, 1",
        "1000, 80, 256, 0", "1000, 80, 10000, 0"})
    @Tag("slow")
    void twoSendersFillAPathAndShareItWithLittleWaste(int megabits, double roundTripMs, int queueKib, double loss) {
        final ModelPath path = new ModelPath(new Shape(megabits, roundTripMs, queueKib, loss));
        final Sender first = path.add(CongestionWindow.BULK_FLOOR);
        final Sender second = path.add(CongestionWindow.BULK_FLOOR);
        first.transfer(1); // heartbeats measure a path before it is loaded
        second.transfer(1);
        first.offered = ENDLESS;
        second.offered = ENDLESS;
        path.run(10_000);
        final int delivered = first.delivered + second.delivered;
        assertAtMost(delivered, 0.8 * datagramsPerSecond(megabits) * 10, "four fifths of the path");
        assertAtMost(1.1, (double) path.out.offeredBytes / ModelPath.DATAGRAM / delivered, "sent for each delivered");
        assertAtMost(0.75 * delivered, Math.max(first.delivered, second.delivered), "the larger share");
    }

    /** The second sender takes the first one's queue for a part of the path, and so gets the larger share. */
    @ParameterizedTest
    @CsvSource({"2, 0", "2, 1000", "20, 0", "20, 1000", "80, 0", "80, 1000"})
    void aSenderThatBeginsOnAFullPathStarvesNeither(int roundTripMs, int laterMs) {
        final ModelPath path = new ModelPath(new Shape(10, roundTripMs, 64, 0));
        final Sender first = endless(path);
        path.run(laterMs);
        final int before = first.delivered;
        final Sender second = endless(path);
        path.run(10_000);
        assertAtMost(Math.min(first.delivered - before, second.delivered), 0.2 * datagramsPerSecond(10) * 10,
            "a fifth of the path");
    }

    @Test
    @Tag("slow")
    void aHeartbeatPassesADeepBufferThatBulkWouldFill() {
        final ModelPath path = new ModelPath(new Shape(10, 20, 4096, 0));
        final Sender control = path.add(CongestionWindow.CONTROL_FLOOR);
        for (int follower = 0; follower < 4; follower++) {
            endless(path);
            for (int heartbeat = 0; heartbeat < 200; heartbeat++) {
                assertAtMost(120, control.transfer(1), "milliseconds of a heartbeat");
                path.run(50);
            }
        }
    }

    @Test
    void allGapsOfAWindowAreRepairedInOneRoundTripWithOneCopyEach() {
        final ModelPath path = new ModelPath(FAR);
        final Sender sender = warm(path);
        final int cleanMs = sender.transfer(170);
        path.run(200);
        final long first = sender.repair.nextNumber();
        sender.loses = number -> number - first < 30 && (number - first) % 3 == 0;
        assertAtMost(cleanMs + 110, sender.transfer(170), "milliseconds");
        path.run(1_000);
        assertEquals(180, sender.repair.nextNumber() - first);
    }

    @ParameterizedTest
    @CsvSource({"2, 6", "20, 35", "80, 130"})
    void aLostLastDatagramCostsAboutOneRoundTrip(int roundTripMs, int withinMs) {
        final ModelPath path = new ModelPath(new Shape(1_000, roundTripMs, 10_000, 0));
        final Sender sender = warm(path);
        final long first = sender.repair.nextNumber();
        sender.loses = number -> number == first;
        assertAtMost(withinMs, sender.transfer(1), "milliseconds");
        path.run(1_000);
        assertEquals(2, sender.repair.nextNumber() - first);
        assertEquals(Long.MAX_VALUE, sender.repair.restNs(0), "no timer is left");
    }

    @Test
    void aStoppedProcessDoesNotLengthenTheTimers() {
        final ModelPath path = new ModelPath(FAR);
        final Sender sender = warm(path);
        sender.transfer(1);
        path.pause(60_000);
        path.run(200);
        assertEquals(80e6, (double) sender.roundTrip.smoothedNs(), 1e6);
    }

    @Test
    void shortPausesOfABusyHostAreNotTakenForAQueue() {
        final ModelPath path = new ModelPath(FAR);
        final Sender sender = endless(path);
        for (int pause = 0; pause < 40; pause++) {
            path.run(23);
            path.pause(14);
        }
        assertAtMost(sender.delivered, 8e6 / ModelPath.DATAGRAM, "the datagrams of 8 MB");
    }

    @Test
    void aDeadPathIsOnlyProbedAndIsFilledAgainAfterwards() {
        final ModelPath path = new ModelPath(new Shape(100, 20, 256, 0));
        final Sender sender = endless(path);
        path.run(1_000);
        sender.loses = number -> true;
        path.run(500);
        final long before = sender.repair.nextNumber();
        path.run(2_000);
        assertEquals(10, sender.repair.nextNumber() - before);
        sender.loses = number -> false;
        assertFillsSoon(path, sender, 100);
    }

    @Test
    @Tag("slow")
    void theWindowFollowsAPathThatChanges() {
        final ModelPath path = new ModelPath(new Shape(1_000, 2, 1_000, 0));
        final Sender sender = endless(path);
        for (final Shape shape : new Shape[] {new Shape(1_000, 2, 1_000, 0), new Shape(10, 20, 64, 0),
            new Shape(100, 80, 1_000, 0), new Shape(1_000, 20, 2_500, 0)}) {
            path.reshape(shape);
            assertFillsSoon(path, sender, shape.megabits());
        }
    }

    @Test
    void aReportOfDatagramsThatWereNeverSentIsIgnored() {
        final Sender sender = warm(new ModelPath(FAR));
        final long rebuilt = sender.repair.rebuilt();
        final Report report = new Report();
        report.add(Long.MAX_VALUE);
        report.rebuilt = Long.MAX_VALUE;
        sender.repair.onReport(report, 0);
        assertEquals(rebuilt, sender.repair.rebuilt());
    }

    @Test
    void aReportNeverNamesADatagramThatWasSkipped() {
        final Report report = new Report();
        for (int number = 1; number <= 300; number++) {
            report.add(number);
        }
        report.add(400);
        report.add(350);
        report.add(100);
        for (int number = 1; number < 700; number++) {
            assertEquals((number > 144 && number <= 300) || number == 350 || number == 400, report.has(number));
        }
        report.add(10_000);
        assertFalse(report.has(9_999) || report.has(10_000 - 255));
    }

    private static void assertFillsSoon(ModelPath path, Sender sender, int megabits) {
        path.run(3_000);
        final int before = sender.delivered;
        path.run(1_000);
        assertAtMost(sender.delivered - before, 0.8 * datagramsPerSecond(megabits), "four fifths of the path");
    }

    private static Sender endless(ModelPath path) {
        final Sender sender = path.add(CongestionWindow.BULK_FLOOR);
        sender.offered = ENDLESS;
        return sender;
    }

    private static Sender warm(ModelPath path) {
        final Sender sender = path.add(CongestionWindow.BULK_FLOOR);
        sender.transfer(1_000);
        for (int i = 0; i < 30; i++) {
            path.run(100);
            sender.transfer(1);
        }
        path.run(200);
        return sender;
    }

    private static double datagramsPerSecond(int megabits) {
        return megabits * 125_000.0 / ModelPath.DATAGRAM;
    }

    private static void assertAtMost(double limit, double value, String what) {
        assertTrue(value <= limit, what + ": " + value + " is above " + limit);
    }
}
