package io.balsa.raft;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.balsa.raft.shared.StateContents;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;

/** Counts commands, and shows its contents as a typed machine does. Its fee is a setting that members may differ in. */
final class Fees implements StateMachine<Long>, StateContents.Source {
    long fee;
    long values = 3;
    boolean hasHash;
    boolean hasContents = true;
    int hashVersion;
    Runnable whileTaking = () -> {};
    Runnable whileWalking = () -> {};
    /** How often the state was taken for a digest, and how many of those walks reached their end. */
    int taken;
    int walked;
    private long count;

    static Fees of(long fee) {
        final Fees machine = new Fees();
        machine.fee = fee;
        return machine;
    }

    @Override
    public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
        count++;
        return count;
    }

    @Override
    public long stateHash() {
        return hasHash ? count + 1 : NO_HASH;
    }

    @Override
    public int stateHashVersion() {
        return hashVersion;
    }

    @Override
    public Optional<View> freeze() {
        final long frozen = count;
        return Optional.of(out -> new DataOutputStream(out).writeLong(frozen));
    }

    @Override
    public void restore(InputStream state) throws IOException {
        count = new DataInputStream(state).readLong();
    }

    @Override
    public Optional<StateContents> stateContents() {
        return hasContents ? Optional.of(this::take) : Optional.empty();
    }

    private StateContents.Frozen take() {
        taken++;
        whileTaking.run();
        final StateContents.Digest digest =
            new StateContents.Digest(1, new TreeMap<>(Map.of("count", count, "fees", fee << 32)), values);
        return onProgress -> {
            whileWalking.run();
            onProgress.run();
            walked++;
            return digest;
        };
    }
}
