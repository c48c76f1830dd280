package io.balsa.raft.internal.compare;

import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * Holds what the rounds have found so far.
 *
 * @param index the entry of the last round that had two digests, or 0
 * @param equalIndex the last entry after which all members were equal, or 0
 * @param finding the difference that no later round has ruled out, or null
 */
record Verdict(long index, long equalIndex, @Nullable Finding finding) {
    static final Verdict NONE = new Verdict(0, 0, null);

    /**
     * Describes a difference.
     *
     * @param index the entry after which it was last seen
     * @param warnedIndex the entry of the last warning about it, or 0
     * @param sides the members that must be found equal to rule it out, each with the lowest id among those that agreed
     *     with it, or with {@link #UNKNOWN_SIDE} if it missed that round
     * @param place names the components and the groups of members that agree
     */
    record Finding(long index, long warnedIndex, Map<Integer, Integer> sides, String place) {
        static final int UNKNOWN_SIDE = -1;
    }
}
