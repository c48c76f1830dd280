package io.balsa.raft.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Windows of streams whose callers wait for room, before a group that takes one command after the other. */
class StreamWindowTest {
    private static final long MS = 1_000_000;
    private static final long SECOND = 1_000 * MS;

    private record Call(int stream, long calledNs, long takenNs, long answerNs) {
    }

    private static final class Model {
        final List<StreamWindow> windows = new ArrayList<>();
        final List<Queue<Long>> waiting = new ArrayList<>();
        final Queue<Call> underWay = new ArrayDeque<>();
        final long commandNs;
        long roundTripNs = MS;
        long timeoutNs = SECOND;
        /** Answers leave together at multiples of this, as those of a batch do. */
        long batchNs = MS;
        long nowNs;
        long freeNs;
        int calls;

        Model(int streams, long commandNs) {
            this.commandNs = commandNs;
            for (int stream = 0; stream < streams; stream++) {
                windows.add(new StreamWindow(OrderedStream.WINDOW));
                waiting.add(new ArrayDeque<>());
            }
        }

        /** Returns how many commands were answered in their callers' time. */
        long run(long forNs, long callsPerSecond) {
            long inTime = 0;
            long made = 0;
            for (long passedNs = MS; passedNs <= forNs; passedNs += MS) {
                nowNs += MS;
                for (; made < passedNs * callsPerSecond / SECOND; made++) {
                    waiting.get(calls++ % windows.size()).add(nowNs);
                }
                while (nowNs % batchNs == 0 && !underWay.isEmpty() && underWay.element().answerNs <= nowNs) {
                    final Call call = underWay.remove();
                    windows.get(call.stream).onAnswered(1, call.takenNs, call.takenNs, timeoutNs);
                    inTime += nowNs - call.calledNs <= timeoutNs ? 1 : 0;
                }
                for (int stream = 0; stream < windows.size(); stream++) {
                    admit(stream);
                }
            }
            return inTime;
        }

        private void admit(int stream) {
            final StreamWindow window = windows.get(stream);
            final Queue<Long> callers = waiting.get(stream);
            window.adjust(nowNs);
            while (!callers.isEmpty() && nowNs - callers.element() > window.waitLimitNs(timeoutNs)) {
                callers.remove();
            }
            while (!callers.isEmpty() && window.take(1, true)) {
                freeNs = Math.max(freeNs, nowNs) + commandNs;
                underWay.add(new Call(stream, callers.remove(), nowNs, freeNs + roundTripNs));
            }
        }
    }

    @Test
    @Tag("slow")
    void underOverloadTheGroupKeepsItsRateAndHasNoBacklogASecondLater() {
        assertOverloadIsBorne(SECOND);
    }

    @Test
    @Tag("slow")
    void longTimeoutsLeaveNoLongerBacklog() {
        assertOverloadIsBorne(30 * SECOND);
    }

    private static void assertOverloadIsBorne(long timeoutNs) {
        for (final long commandNs : List.of(MS / 5, MS, 4 * MS)) {
            for (final int streams : List.of(3, 16, 64)) {
                for (final int times : List.of(2, 10)) {
                    final Model model = new Model(streams, commandNs);
                    final long best = SECOND / commandNs;
                    model.timeoutNs = timeoutNs;
                    model.batchNs = times == 2 ? MS : 20 * MS;
                    model.run(3 * SECOND, best / 2);
                    model.run(2 * SECOND, times * best);
                    final String name = streams + " streams, " + times + " times " + best + " a second: ";
                    final long inTime = model.run(10 * SECOND, times * best);
                    assertTrue(inTime >= 9 * best, name + inTime);
                    if (timeoutNs > SECOND) { // the load ends when its callers leave
                        model.waiting.forEach(Queue::clear);
                    }
                    model.run(SECOND, 0);
                    assertEquals(0, model.underWay.size(), name);
                }
            }
        }
    }

    @Test
    void aLongRoundTripKeepsTheWholeWindowAlsoWhenItComesLater() {
        for (final long firstNs : List.of(MS, 300 * MS)) {
            final Model model = new Model(1, 1_000);
            model.timeoutNs = 5 * SECOND;
            model.roundTripNs = firstNs;
            model.run(SECOND, 10_000);
            model.roundTripNs = 300 * MS;
            model.run(12 * SECOND, 10_000);
            assertEquals(OrderedStream.WINDOW, model.underWay.size());
        }
    }

    @Test
    void quickCommandsHaveTheirRateSoonAfterTheStartAndAfterAPause() {
        final Model model = new Model(1, 1_000);
        model.run(30 * MS, 200_000);
        assertTrue(model.run(100 * MS, 200_000) >= 20_000);
        model.freeNs = model.nowNs + 2 * SECOND;
        model.run(MS, 200_000);
        model.run(2 * SECOND, 0);
        model.run(30 * MS, 200_000);
        assertTrue(model.run(100 * MS, 200_000) >= 20_000);
        assertTrue(model.waiting.getFirst().isEmpty());
    }

    @Test
    void aNewStreamHasRoomForItsCallersAfterThreeRoundTrips() {
        final Model model = new Model(1, 1_000);
        model.roundTripNs = 20 * MS;
        model.run(70 * MS, 10_000);
        assertEquals(0, model.waiting.getFirst().size());
    }

    @Test
    void newStreamsThatOverloadTheGroupAtOnceLeaveLessThanASecondOfWork() {
        for (final int streams : List.of(1, 3, 16, 64)) {
            final Model model = new Model(streams, MS);
            while (model.nowNs < 2 * SECOND) {
                model.run(MS, 50_000);
                assertTrue(model.underWay.size() < 1_000, streams + " streams");
            }
        }
    }

    @Test
    void aCallerThatCannotWaitHasTheWholeWindow() {
        final StreamWindow window = new StreamWindow(OrderedStream.WINDOW);
        int taken = 0;
        while (window.take(1, true)) {
            taken++;
        }
        assertEquals(8, taken);
        while (window.take(1, false)) {
            taken++;
        }
        assertEquals(OrderedStream.WINDOW, taken);
    }

    @Test
    void aShortTimeoutIsHeldToTheRoomOnlyAfterALateAnswer() {
        final Model model = new Model(1, MS);
        final StreamWindow window = model.windows.getFirst();
        model.run(SECOND, 100);
        assertEquals(List.of(false, true), List.of(window.holdsToRoom(10 * MS), window.holdsToRoom(SECOND)));
        model.freeNs = model.nowNs + SECOND;
        model.run(2 * SECOND, 100);
        assertTrue(window.holdsToRoom(10 * MS));
    }

    @Test
    void aCommandThatIsLongerThanTheRoomNeedsNoEmptyStream() {
        final StreamWindow window = new StreamWindow(OrderedStream.WINDOW);
        assertTrue(window.take(1, true));
        assertTrue(window.take(window.placesFor(1 << 20), true));
        assertFalse(window.take(1, true));
    }

    @Test
    void theLengthOfRepliesBoundsWhatIsSent() {
        final StreamWindow window = new StreamWindow(OrderedStream.WINDOW);
        assertEquals(4, window.maxSent());
        window.onReply(8, false);
        assertEquals(OrderedStream.WINDOW, window.maxSent());
        for (int i = 0; i < 30; i++) {
            window.onReply(400_000, false);
        }
        assertEquals(10, window.maxSent());
        for (int i = 0; i < 100; i++) {
            window.onReply(0, true);
        }
        assertEquals(10, window.maxSent());
        for (int i = 0; i < 40; i++) {
            window.onReply(8, false);
        }
        assertEquals(OrderedStream.WINDOW, window.maxSent());
    }
}
