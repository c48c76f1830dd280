package io.balsa.benchmarks.rig.plan;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;

import io.balsa.benchmarks.rig.load.Subject;

/**
 * Describes what the rig emulates during a load.
 *
 * @param forceNs the time of a force on each member's own disk; 0: the members share the real disk
 * @param stalled whose disks stall
 * @param oneIn   one of so many forces of such a disk stalls
 * @param stallNs the length of a stall
 * @param seed    picks the forces that stall
 * @param applyNs the time that the state machine takes for each command
 */
public record Emulation(long forceNs, Stalled stalled, int oneIn, long stallNs, long seed, long applyNs) {
    /** Names the members whose disks stall. */
    public enum Stalled {
        NONE("no member"),
        LEADER("the leader"),
        /** The member after the leader, which is the one that {@code followerstream} calls. */
        FOLLOWER("a follower"),
        ALL("each member");

        private final String words;

        Stalled(String words) {
            this.words = words;
        }

        public boolean includes(int id, int leader) {
            return switch (this) {
                case NONE -> false;
                case LEADER -> id == leader;
                case FOLLOWER -> id == (leader + 1) % Subject.NODES;
                case ALL -> true;
            };
        }
    }

    public boolean hasDisks() {
        return forceNs > 0;
    }

    public boolean hasStalls() {
        return stalled != Stalled.NONE;
    }

    /** Returns the same disks without stalls, and a state machine that takes no time. */
    public Emulation calm() {
        return new Emulation(forceNs, Stalled.NONE, oneIn, stallNs, seed, 0);
    }

    public Emulation withoutApply() {
        return new Emulation(forceNs, stalled, oneIn, stallNs, seed, 0);
    }

    /** Returns the words that go with each of its figures. They are empty where nothing is emulated. */
    public String label() {
        final List<String> parts = new ArrayList<>();
        if (hasDisks()) {
            parts.add("disks of " + forceNs / 1000 + " us");
        }
        if (hasStalls()) {
            parts.add("1 force in " + oneIn + " stalls " + ms(stallNs) + " at " + stalled.words + ", seed " + seed);
        }
        if (applyNs > 0) {
            parts.add("apply of " + ms(applyNs));
        }
        return String.join(", ", parts);
    }

    private static String ms(long ns) {
        return BigDecimal.valueOf(ns, 6).stripTrailingZeros().toPlainString() + " ms";
    }
}
