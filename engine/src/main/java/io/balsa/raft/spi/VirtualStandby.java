package io.balsa.raft.spi;

import java.util.concurrent.Executor;

/**
 * Stands in for the standby thread where an agent runs in virtual time. The test kit passes one as the agent's
 * executor, and can then take the loop from a call of the state machine without a second thread.
 *
 * <p>The <i>standby</i> thread takes over a node's loop while a slow call holds the loop's thread. The <i>agent</i>
 * runs the node's duty cycles.
 *
 * @hidden
 */
@SuppressWarnings("InvalidBlockTag") // Javadoc allows the tag on a type
public interface VirtualStandby extends Executor {
    /** Receives the agent's loop, before the first cycle. */
    void watch(Loop loop);

    /** Returns the time by which calls are measured, on the clock of the cycles. */
    long nowNs();

    /** The steps of a slow call, in their order. */
    interface Loop {
        /** Takes the loop from the call that runs now. Returns false if there is none. */
        boolean take();

        /** Hides from the next cycles that this call has returned. Called after its cycle. */
        void holdResult();

        /** Lets the next cycle find the call's result. */
        void releaseResult();
    }
}
