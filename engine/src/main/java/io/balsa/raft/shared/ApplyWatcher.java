package io.balsa.raft.shared;

import org.agrona.DirectBuffer;

/**
 * Hears of each call that may have changed a state machine, right after it and on its thread. What a method throws ends
 * the member's cycle.
 *
 * @param <R> the state machine's result
 */
public interface ApplyWatcher<R> {
    /** Follows {@code apply}. The buffer is valid during the call only. */
    void onCommand(long index, DirectBuffer command, int offset, int length, R reply);

    /** Follows {@code onTime}. */
    void onTime(long index, long millis);

    /** Follows an {@code onVersion} that has raised the version. */
    void onVersion(long index, int version);
}
