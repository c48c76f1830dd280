package parking;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.balsa.raft.spi.Timed;
import org.pcollections.TreePMap;

/** Holds 10,000 names that end one after the other, in a map that counts its comparisons. */
final class CountedEnds {
    private int comparisons;
    private TreePMap<String, Long> all = TreePMap.empty((one, other) -> {
        comparisons++;
        return one.compareTo(other);
    });

    CountedEnds() {
        for (long end = 10; end <= 100_000; end += 10) {
            all = all.plus("until " + end, end);
        }
    }

    TreePMap<String, Long> all() { return all; }

    /** Fires the first timer of a state machine whose state is {@link #all}. */
    void assertFirstTimerIsCheap(Timed machine) {
        comparisons = 0;
        assertEquals(10, machine.wakeAt());
        machine.onTime(1, 10);
        assertEquals(20, machine.wakeAt());
        assertTrue(comparisons < 100, comparisons + " comparisons");
    }
}
