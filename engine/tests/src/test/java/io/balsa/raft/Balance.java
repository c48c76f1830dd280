package io.balsa.raft;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;

/** Adds 1 for each command to a sum that a test may load before the start. */
final class Balance implements StateMachine<Long> {
    long sum;
    boolean hasView = true;
    boolean isViewBroken;

    private final boolean hasHash;

    Balance(long loaded, boolean hasHash) {
        sum = loaded;
        this.hasHash = hasHash;
    }

    @Override
    public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
        return ++sum;
    }

    @Override
    public long stateHash() {
        return hasHash ? sum + 1 : NO_HASH;
    }

    @Override
    public Optional<View> freeze() {
        final long frozen = sum;
        return !hasView ? Optional.empty() : Optional.of(out -> {
            if (isViewBroken) {
                throw new UnsupportedOperationException("not written yet");
            }
            new DataOutputStream(out).writeLong(frozen);
        });
    }

    @Override
    public void restore(InputStream state) throws IOException {
        sum = new DataInputStream(state).readLong();
    }
}
