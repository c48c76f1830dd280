package io.balsa.typed;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

import io.balsa.raft.spi.StateMachine;

/** Keeps a sum in a database that outlives it. */
final class Sum implements TypedOnDisk<Sum.Add, Long> {
    record Add(long amount) {
    }

    record Commit(Optional<byte[]> mark, long sum) {
        static final Commit EMPTY = new Commit(Optional.empty(), 0);
    }

    private final AtomicReference<Commit> database;
    private long sum;
    int applied;

    Sum(AtomicReference<Commit> database) {
        this.database = database;
    }

    @Override
    public Long apply(Add command) {
        applied++;
        sum += command.amount();
        return sum;
    }

    @Override
    public long stateHash() {
        return sum + 1;
    }

    @Override
    public Optional<byte[]> open() {
        sum = database.get().sum();
        return database.get().mark();
    }

    @Override
    public Force checkpoint(byte[] mark) {
        database.set(new Commit(Optional.of(mark), sum));
        return () -> {};
    }

    @Override
    public void clear() {
        database.set(Commit.EMPTY);
        sum = 0;
    }

    @Override
    public StateMachine.View freeze() {
        final long frozen = database.get().sum();
        return out -> new DataOutputStream(out).writeLong(frozen);
    }

    @Override
    public void restore(InputStream state) throws IOException {
        sum += new DataInputStream(state).readLong();
    }
}
