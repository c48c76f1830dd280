package io.balsa.raft.testkit.internal.checks;

import java.util.Map;
import java.util.TreeMap;

import io.balsa.raft.testkit.checks.Violation;

/**
 * Checks that the time given to state machines rises from entry to entry, is the same on all servers, and never exceeds
 * what the clocks of a majority have shown.
 */
public final class TimeSafety {
    private final TreeMap<Long, Long> told = new TreeMap<>();

    /**
     * Checks a time entry that a state machine applies.
     *
     * @param index    the index of the time entry
     * @param latestMs the latest time that the clocks of a majority can justify
     */
    public void onTime(int node, long index, long millis, long latestMs) {
        final Long elsewhere = told.putIfAbsent(index, millis);
        if (elsewhere != null && elsewhere != millis) {
            throw new Violation(
                "n" + node + " is told the time " + millis + " at index " + index + ", elsewhere it was "
                    + elsewhere);
        }
        final Map.Entry<Long, Long> before = told.lowerEntry(index);
        if (before != null && before.getValue() >= millis) {
            throw new Violation("n" + node + " is told the time " + millis + " at index " + index + ", after "
                + before.getValue() + " at " + before.getKey());
        }
        if (millis > latestMs) {
            throw new Violation("n" + node + " is told the time " + millis + " at index " + index
                + ", when most clocks show " + latestMs + " at most");
        }
    }

    /** Returns how many distinct time entries were applied. */
    public int count() {
        return told.size();
    }
}
