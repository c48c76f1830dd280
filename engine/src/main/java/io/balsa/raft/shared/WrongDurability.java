package io.balsa.raft.shared;

import io.balsa.raft.spi.Durability;

/** Holds the advice for a member whose empty directory was formatted with another durability than its group's. */
public final class WrongDurability {
    private WrongDurability() {
    }

    /** Says how to start the member once that directory is gone. */
    public static String start(Durability ofGroup) {
        return "start it with BalsaNode.durability(" + ofGroup + "), and with BalsaNode.rebuild(true) if the group"
            + " lists it as a voter";
    }
}
