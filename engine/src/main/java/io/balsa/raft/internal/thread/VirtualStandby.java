package io.balsa.raft.internal.thread;

import java.util.concurrent.Executor;

/**
 * Stands in for the standby thread where an agent runs in virtual time. The simulator passes one as the agent's
 * executor, and can then take the loop from a call of the state machine without a second thread.
 */
public interface VirtualStandby extends Executor {
    /** Receives the agent's baton, before the first cycle. */
    void watch(Baton baton);

    /** Returns the time by which calls are measured, on the clock of the cycles. */
    long nowNs();
}
