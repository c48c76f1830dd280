package io.balsa.raft.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

/** Checks which of a hundred leaders may append commands. */
class CommandWindowTest {
    private static final int FIRST_IN_LINE = CommandWindow.USUAL_PLACES;

    private long nowNs;
    private final CommandWindow window = new CommandWindow(() -> nowNs);
    private final List<Integer> woken = new ArrayList<>();
    private final List<CommandWindow.Place> places =
        IntStream.range(0, 100).mapToObj(member -> window.newPlace(() -> woken.add(member))).toList();

    private long takeAll() {
        return places.stream().filter(CommandWindow.Place::take).count();
    }

    private void endPeriod() {
        nowNs += CommandWindow.PERIOD_NS;
        window.poll(nowNs);
    }

    @Test
    void aPlaceGoesToTheNextInLineOnceItsFirstBatchIsCommitted() {
        assertEquals(CommandWindow.USUAL_PLACES, takeAll());
        places.getFirst().endCycle(true, 5, 4);
        assertEquals(List.of(), woken);
        places.getFirst().endCycle(true, 9, 5);
        assertEquals(List.of(FIRST_IN_LINE), woken);
        assertFalse(places.getFirst().take());
        assertTrue(places.get(FIRST_IN_LINE).endCycle(true, 1, 1), "the place came after the cycle had asked");
        assertTrue(places.get(FIRST_IN_LINE).take());
    }

    @Test
    void aMemberThatEndsOrStopsLeadingKeepsNoPlace() {
        takeAll();
        places.get(FIRST_IN_LINE).release();
        places.get(0).endCycle(false, 5, 4);
        places.get(1).release();
        assertEquals(List.of(FIRST_IN_LINE + 1, FIRST_IN_LINE + 2), woken);
    }

    @Test
    void leadersThatHangLoseTheirPlacesInTheSmallestWindow() {
        takeAll();
        while (nowNs < CommandWindow.MAX_HOLD_NS) {
            window.onVisit(CommandWindow.LATE_VISIT_NS + 1);
            endPeriod();
        }
        assertEquals(CommandWindow.MIN_PLACES, woken.size());
    }

    @Test
    void aHostThatKeepsUpLetsAllLeadersInThoughOneIsUnanswered() {
        for (int period = 0; period < 12; period++) {
            takeAll();
            IntStream.range(0, places.size()).forEach(member -> window.onHeartbeat(member > 0));
            endPeriod();
        }
        assertEquals(places.size(), takeAll());
    }
}
