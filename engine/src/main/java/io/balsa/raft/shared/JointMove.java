package io.balsa.raft.shared;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;

import io.balsa.raft.spi.Membership;

/**
 * Recognizes a start that gives its own member and another one new addresses. Either the group has moved, or its
 * directories were copied, and the other stored addresses are the original's. A member cannot tell which, so it calls
 * only the addresses that it was given. A single copy looks like a member that has moved.
 */
public final class JointMove {
    private JointMove() {
    }

    /**
     * Returns whether the start is such a move.
     *
     * @param stored the stored addresses by member id; an unknown one is empty
     * @param given returns the address that the start was given for a member, or an empty string
     */
    public static boolean isMade(int selfId, Map<Integer, String> stored, IntFunction<String> given) {
        final List<Integer> moved = moved(stored, given);
        return moved.contains(selfId) && moved.size() > 1;
    }

    /** Returns the sorted ids of the members whose stored and given addresses are both known, and differ. */
    public static List<Integer> moved(Map<Integer, String> stored, IntFunction<String> given) {
        return stored.keySet().stream().filter(id -> differ(stored.get(id), given.apply(id))).sorted().toList();
    }

    private static boolean differ(String stored, String given) {
        return !stored.isEmpty() && !given.isEmpty() && !stored.equals(given);
    }

    /** Returns the addresses in a membership by member id. */
    public static SortedMap<Integer, String> addressesIn(Membership membership) {
        final SortedMap<Integer, String> addresses = new TreeMap<>();
        membership.members().forEach(member -> addresses.put(member.id(), member.address()));
        return addresses;
    }
}
