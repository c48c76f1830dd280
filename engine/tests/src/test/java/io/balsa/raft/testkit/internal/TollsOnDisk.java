package io.balsa.raft.testkit.internal;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

import io.balsa.raft.spi.OnDisk;
import org.agrona.DirectBuffer;

/** Keeps {@link Tolls} in a database that forces each commit, and whose views show only what is committed. */
public final class TollsOnDisk extends Tolls implements OnDisk {
    public record Commit(Optional<byte[]> mark, long fees, long audit) {
        public static final Commit EMPTY = new Commit(Optional.empty(), 0, 0);
    }

    private final AtomicReference<Commit> database;
    private boolean isTold;

    public TollsOnDisk(AtomicReference<Commit> database) {
        super(0, 1);
        this.database = database;
    }

    @Override
    public void onVersion(int from, int to) {
        isTold = true;
        super.onVersion(from, to);
    }

    @Override
    public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
        if (!isTold) {
            throw new IllegalStateException("no version was told");
        }
        return super.apply(index, term, command, offset, length);
    }

    @Override
    public Optional<byte[]> open() {
        fees = database.get().fees;
        audit = database.get().audit;
        return database.get().mark;
    }

    @Override
    public Force checkpoint(byte[] mark) {
        database.set(new Commit(Optional.of(mark), fees, audit));
        return () -> {};
    }

    @Override
    public void clear() {
        database.set(Commit.EMPTY);
        open();
    }

    @Override
    public void restore(InputStream state) throws IOException {
        super.restore(state);
        database.set(new Commit(Optional.empty(), fees, audit));
    }

    @Override
    public Optional<View> freeze() {
        final Tolls committed = new Tolls(0, 1);
        committed.version = version;
        committed.fees = database.get().fees;
        committed.audit = database.get().audit;
        return committed.freeze();
    }
}
