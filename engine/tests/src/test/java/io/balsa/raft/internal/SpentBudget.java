package io.balsa.raft.internal;

import io.balsa.raft.shared.MemoryBudget;

/** Stands for a host whose other groups have taken all memory. */
public final class SpentBudget {
    private SpentBudget() {
    }

    /** Leaves a leader's queue of session entries only the room of the longest command. */
    public static void imposeOn(Wiring<?> member) {
        member.sessions.forwarded.borrowFrom(new MemoryBudget(0, () -> 0).newShare());
    }
}
