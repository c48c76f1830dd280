package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.balsa.raft.shared.StateMark;
import io.balsa.raft.spi.OnDisk;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;

/** Counts commands on a database in memory, which outlives it. A command of one byte throws when it is half done. */
class DiskCounter implements StateMachine<Long>, OnDisk {
    /** What one transaction has left. */
    record Commit(Optional<byte[]> mark, long count) {
        static final Commit EMPTY = new Commit(Optional.empty(), 0);

        long index() {
            return mark.map(bytes -> StateMark.decode(bytes).index()).orElse(0L);
        }
    }

    /** A database whose commits are durable only once they are forced. */
    static final class Database {
        Commit committed = Commit.EMPTY;
        Commit forced = Commit.EMPTY;
        boolean failsForces;
        /** The calls that change it, in their order. */
        final List<String> calls = new ArrayList<>();

        void losesPower() {
            committed = forced;
        }

        void wipe() {
            committed = Commit.EMPTY;
            forced = Commit.EMPTY;
        }
    }

    final Database database;
    long count;
    /** The commands that this process has applied. */
    int applied;

    DiskCounter(Database database) {
        this.database = database;
    }

    @Override
    public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
        count++;
        applied++;
        if (length == 1) {
            throw new IllegalStateException("half done");
        }
        return count;
    }

    @Override
    public long stateHash() {
        return count + 1;
    }

    @Override
    public Optional<byte[]> open() {
        count = database.committed.count;
        return database.committed.mark;
    }

    @Override
    public Force checkpoint(byte[] mark) {
        final Commit commit = new Commit(Optional.of(mark), count);
        database.calls.add("checkpoint");
        database.committed = commit;
        return () -> {
            database.calls.add("force");
            if (database.failsForces) {
                throw new IOException("the disk is gone");
            }
            database.forced = commit;
        };
    }

    @Override
    public void clear() {
        database.calls.add("clear");
        database.wipe();
        count = 0;
    }

    @Override
    public Optional<View> freeze() {
        assertEquals(database.committed.count, count, "all is committed");
        final long frozen = count;
        return Optional.of(out -> new DataOutputStream(out).writeLong(frozen));
    }

    /** Adds to what is there, as a restore that inserts rows does. */
    @Override
    public void restore(InputStream state) throws IOException {
        database.calls.add("restore");
        count += new DataInputStream(state).readLong();
        database.committed = new Commit(database.committed.mark, count);
    }
}
