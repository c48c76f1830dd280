package io.balsa.kv.server.connection;

import static io.balsa.kv.server.connection.WriteRounds.FEWEST_AWAITED;
import static io.balsa.kv.server.connection.WriteRounds.LONGEST_WAIT_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.balsa.kv.server.connection.WriteRounds.Writer;
import org.junit.jupiter.api.Test;

class WriteRoundsTest {
    private static final int CLIENTS = 20;
    private static final long COMMIT_NS = LONGEST_WAIT_NS / 10;

    private final WriteRounds rounds = new WriteRounds();
    private final List<Integer> released = new ArrayList<>();
    private final List<Writer> writers =
        IntStream.range(0, CLIENTS).mapToObj(id -> rounds.writer(() -> released.add(id))).toList();
    private long nowNs = -5;

    @Test
    void writesWaitUntilMostAwaitedClientsHaveComeAndGoInTheirOrder() {
        awaitAll(COMMIT_NS);
        for (int id = 0; id <= CLIENTS - FEWEST_AWAITED; id++) {
            assertEquals(List.of(), released);
            assertTrue(writers.get(id).holds(nowNs));
            rounds.release(nowNs);
        }
        assertEquals(IntStream.rangeClosed(0, CLIENTS - FEWEST_AWAITED).boxed().toList(), released);
        assertFalse(rounds.isHolding());
    }

    @Test
    void aWriteWaitsForTwoCommitsAtMostAndTheAbsentAreForgotten() {
        awaitAll(COMMIT_NS);
        assertHeldFor(2 * COMMIT_NS);
        assertFalse(writers.getLast().holds(nowNs));
    }

    @Test
    void slowCommitsLeaveTheWaitBounded() {
        awaitAll(10 * LONGEST_WAIT_NS);
        assertHeldFor(LONGEST_WAIT_NS);
    }

    @Test
    void aWriteGoesAtOnceAfterTheLoadHasEnded() {
        awaitAll(COMMIT_NS);
        assertFalse(writers.getFirst().holds(nowNs + LONGEST_WAIT_NS));
    }

    @Test
    void clientsThatReadOrLeaveAreNoLongerAwaited() {
        awaitAll(COMMIT_NS);
        assertTrue(writers.getFirst().holds(nowNs));
        writers.subList(1, CLIENTS).forEach(Writer::stopsWriting);
        rounds.release(nowNs);
        assertEquals(List.of(0), released);
    }

    @Test
    void fewClientsNeverWait() {
        for (int round = 0; round < 5; round++) {
            assertEquals(0, round(writers.subList(0, FEWEST_AWAITED), COMMIT_NS));
        }
    }

    @Test
    void clientsThatPauseNeverWait() {
        for (int round = 0; round < 5; round++) {
            assertEquals(0, round(writers, COMMIT_NS));
            nowNs += LONGEST_WAIT_NS;
        }
    }

    @Test
    void clientsThatReadBetweenTheirWritesNeverWait() {
        for (int round = 0; round < 5; round++) {
            assertEquals(0, round(writers, COMMIT_NS));
            writers.forEach(Writer::stopsWriting);
        }
    }

    private void assertHeldFor(long waitNs) {
        assertTrue(writers.getFirst().holds(nowNs));
        nowNs += waitNs;
        rounds.release(nowNs - 1);
        assertTrue(rounds.isHolding());
        rounds.release(nowNs);
        assertEquals(List.of(0), released);
    }

    /** Lets all clients write twice without a pause, and answers them. All but the first are then awaited. */
    private void awaitAll(long commitNs) {
        round(writers, commitNs);
        writers.subList(0, FEWEST_AWAITED).forEach(writer -> assertFalse(writer.holds(nowNs)));
        writers.subList(FEWEST_AWAITED, CLIENTS).forEach(writer -> assertTrue(writer.holds(nowNs)));
        writers.getFirst().stopsWriting(); // leaves too few awaited
        rounds.release(nowNs);
        answer(writers, commitNs);
        released.clear();
    }

    /** Returns how many writes were held. */
    private int round(List<Writer> clients, long commitNs) {
        int held = 0;
        for (final Writer writer : clients) {
            held += writer.holds(nowNs) ? 1 : 0;
        }
        answer(clients, commitNs);
        return held;
    }

    private void answer(List<Writer> clients, long commitNs) {
        nowNs += commitNs;
        clients.forEach(writer -> writer.answered(nowNs));
    }
}
