package io.balsa.raft.testkit.internal;

import java.util.function.BooleanSupplier;

/**
 * Kills a simulated process in the middle of its work. The simulated disk and network report their calls to
 * {@link #onCall}. Once the switch has fired, every such call throws, so the dying code has no further visible effect.
 */
final class KillSwitch {
    /** Thrown through the node's code when its process dies. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1L;

        Killed() {
            super("killed by the simulator", null, false, false);
        }
    }

    private static final int NEVER = -1;

    private final BooleanSupplier mayFire;
    private int callsLeft = NEVER;
    private long calls;
    private boolean fired;

    /** Creates a switch that may fire at any time. */
    KillSwitch() {
        this(() -> true);
    }

    /** @param mayFire whether the process may die now */
    KillSwitch(BooleanSupplier mayFire) {
        this.mayFire = mayFire;
    }

    /** Kills the process at the {@code calls}-th call from now, if it may die then. */
    void arm(int calls) {
        callsLeft = calls;
    }

    void disarm() {
        callsLeft = NEVER;
    }

    void fire() {
        fired = true;
        throw new Killed();
    }

    boolean mayFire() {
        return fired || mayFire.getAsBoolean();
    }

    boolean fired() {
        return fired;
    }

    /** Returns the number of calls so far, which distinguishes a busy cycle from an idle one. */
    long calls() {
        return calls;
    }

    void onCall() {
        calls++;
        if (fired) {
            fire();
        }
        if (callsLeft != NEVER && --callsLeft <= 0) {
            callsLeft = NEVER;
            if (mayFire()) {
                fire();
            }
        }
    }
}
