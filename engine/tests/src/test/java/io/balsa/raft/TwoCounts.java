package io.balsa.raft;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;

/** Counts each command twice, in place. The sum is odd exactly while a call is half done. */
final class TwoCounts implements StateMachine<Long> {
    enum Call { APPLY, HASH, FREEZE, RESTORE, CHECKPOINT, LOOK }

    private static final Long REPLY = 0L;

    final long[] counts = new long[2];
    /** Is added to the hash, so that a test can make the states differ. */
    long drift;
    private volatile Call slowCall;
    private volatile int slowCalls;
    private volatile Runnable halfway;

    /** Runs {@code action} in the middle of the next {@code times} calls of this kind. */
    void halfwayThrough(Call call, int times, Runnable action) {
        halfway = action;
        slowCall = call;
        slowCalls = times;
    }

    /** Also a call that adds nothing changes the state for a while, as one that tidies it would. */
    long add(Call call, long amount) {
        counts[0] += amount + 1;
        counts[1] += amount;
        final int left = slowCalls;
        if (left > 0 && call == slowCall) {
            slowCalls = left - 1;
            halfway.run();
        }
        return --counts[0];
    }

    @Override
    public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
        add(Call.APPLY, 1);
        return REPLY;
    }

    @Override
    public long stateHash() {
        return 1 + add(Call.HASH, 0) + drift;
    }

    @Override
    public Optional<View> freeze() {
        final int frozen = (int) add(Call.FREEZE, 0);
        return Optional.of(out -> out.write(frozen));
    }

    @Override
    public void restore(InputStream state) throws IOException {
        add(Call.RESTORE, state.read() - counts[0]);
    }
}
