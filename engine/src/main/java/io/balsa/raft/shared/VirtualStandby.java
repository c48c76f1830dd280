package io.balsa.raft.shared;

import java.util.concurrent.Executor;

/**
 * Stands in for the standby thread where a {@code RaftAgent} runs in virtual time. The test kit passes one as the
 * agent's executor, and can then take the loop from a call of the state machine without a second thread.
 *
 * <p>The <i>standby</i> thread takes over a node's loop while a slow call holds the loop's thread.
 */
public interface VirtualStandby extends Executor {
    /** Receives the agent's loop, before the first cycle. */
    void watch(Loop loop);

    /** Returns the time by which calls are measured, on the clock of the cycles. */
    long nowNs();

    /** Lets a simulation take the steps of a slow call of the state machine. The methods are in the order of use. */
    interface Loop {
        /**
         * Takes the loop from the state machine's current call, as the standby thread would. Returns false if no call
         * holds the loop.
         */
        boolean take();

        /**
         * Makes the call that lost the loop appear to be still running, until {@link #releaseResult}. Call this after
         * the cycle in which that call has returned.
         */
        void holdResult();

        /** Lets the next cycle find the call's result. */
        void releaseResult();
    }
}
