package io.balsa.typed;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.AbstractList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

import io.balsa.raft.spi.StateHash;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import io.balsa.typed.Sum.Add;
import io.balsa.typed.Sum.Commit;

/** Sums up fees in memory or on disk, with the faults of a {@link Program}. */
abstract class Fees<S> implements TypedMachine<Add, Long, S> {
    /**
     * Describes what a process computes.
     *
     * @param rate the fee for an amount of 1
     * @param salt enters the hash once there are fees, as the {@code hashCode()} of an enum would
     * @param sharesState whether a snapshot in memory shows the live total, as after a forgotten copy
     */
    record Program(long rate, long salt, int hashVersion, boolean sharesState) {
        static final Program RIGHT = new Program(1, 0, 0);

        Program(long rate, long salt, int hashVersion) {
            this(rate, salt, hashVersion, false);
        }
    }

    final Program program;
    /** Runs once, on the thread that writes a snapshot which shares the state. */
    final AtomicReference<Runnable> beforeWrite = new AtomicReference<>(() -> {});
    volatile long total;

    private Fees(Program program) {
        this.program = program;
    }

    @Override
    public Long apply(Add add) {
        final long raised = total + add.amount() * program.rate();
        total = raised;
        return raised;
    }

    @Override
    public long stateHash() {
        return StateHash.of(total, total * program.salt());
    }

    @Override
    public int stateHashVersion() {
        return program.hashVersion();
    }

    static class InMemory extends Fees<List<Long>> {
        InMemory(Program program) {
            super(program);
        }

        @Override
        public List<Long> snapshot() {
            return !program.sharesState() ? List.of(total) : new AbstractList<>() {
                @Override
                public Long get(int index) {
                    beforeWrite.getAndSet(() -> {}).run();
                    return total;
                }

                @Override
                public int size() {
                    return 1;
                }
            };
        }

        @Override
        public void restore(List<Long> state) {
            total = state.getFirst();
        }
    }

    static final class WithoutHash extends InMemory {
        WithoutHash(Program program) {
            super(program);
        }

        @Override
        public long stateHash() {
            return StateMachine.NO_HASH;
        }
    }

    /** Charges 1 for each day that passes on the test's clock. */
    static final class WithTimer extends InMemory implements Timed {
        static final long DAY_MILLIS = 86_400_000;
        static final long FIRST_MILLIS = 20_000 * DAY_MILLIS;

        private final LongSupplier clock;
        private long now;

        WithTimer(Program program, LongSupplier clock) {
            super(program);
            this.clock = clock;
        }

        private long day() {
            return Math.max(now, FIRST_MILLIS) / DAY_MILLIS;
        }

        @Override
        public void onTime(long index, long millis) {
            final long before = day();
            now = millis;
            apply(new Add(day() - before));
        }

        @Override
        public long now() {
            return now;
        }

        @Override
        public long wakeAt() {
            return (day() + 1) * DAY_MILLIS;
        }

        @Override
        public long ownClock() {
            return clock.getAsLong();
        }

        @Override
        public List<Long> snapshot() {
            final List<Long> fees = super.snapshot();
            final long frozen = now;
            return new AbstractList<>() {
                @Override
                public Long get(int index) {
                    return index == 0 ? fees.getFirst() : frozen;
                }

                @Override
                public int size() {
                    return 2;
                }
            };
        }

        @Override
        public void restore(List<Long> state) {
            super.restore(state);
            now = state.getLast();
        }
    }

    static final class InDatabase extends Fees<byte[]> implements TypedOnDisk<Add, Long> {
        private final AtomicReference<Commit> database;

        InDatabase(Program program, AtomicReference<Commit> database) {
            super(program);
            this.database = database;
        }

        @Override
        public Optional<byte[]> open() {
            final Commit last = database.get();
            total = last.sum();
            return last.mark();
        }

        @Override
        public Force checkpoint(byte[] mark) {
            database.set(new Commit(Optional.of(mark), total));
            return () -> {};
        }

        @Override
        public void clear() {
            total = 0;
            database.set(Commit.EMPTY);
        }

        @Override
        public StateMachine.View freeze() {
            final long frozen = total;
            return out -> new DataOutputStream(out).writeLong(frozen);
        }

        @Override
        public void restore(InputStream state) throws IOException {
            total = new DataInputStream(state).readLong();
        }
    }
}
