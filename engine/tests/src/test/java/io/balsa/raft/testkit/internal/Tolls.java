package io.balsa.raft.testkit.internal;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import io.balsa.raft.spi.Versioned;
import io.balsa.raft.testkit.Commands;
import org.agrona.DirectBuffer;

/**
 * Serves as any release of one machine. Each version has its own fee, kind of command and layout of snapshots, and each
 * migration changes the state. A recorded history depends on these rules, so they must stay.
 */
public class Tolls implements StateMachine<Long>, Versioned {
    private static final int AMOUNT_AT = Long.BYTES;
    private static final int VERSION_AT = AMOUNT_AT + 1;

    private final int oldest;
    private final int newest;
    public int version;
    public long fees;
    /** Shows in no reply. */
    public long audit;

    /** A release whose newest version is 0 declares nothing. */
    public Tolls(int oldest, int newest) {
        this.oldest = oldest;
        this.newest = newest;
    }

    /** Returns commands of the versions up to {@code newest}. */
    public static Commands commandsUpTo(int newest) {
        return (random, number, maxLength) -> ByteBuffer.allocate(VERSION_AT + 1).putLong(number)
            .put((byte) random.nextInt(100)).put((byte) random.nextInt(newest + 1)).array();
    }

    @Override
    public Optional<Versioned> versioned() {
        return newest == 0 ? Optional.empty() : Optional.of(this);
    }

    @Override
    public int oldestVersion() {
        return oldest;
    }

    @Override
    public int newestVersion() {
        return newest;
    }

    @Override
    public void onVersion(int from, int to) {
        version = to;
        audit += 1_000L * (to - from);
    }

    @Override
    public int versionOf(DirectBuffer command, int offset, int length) {
        return command.getByte(offset + VERSION_AT);
    }

    @Override
    public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
        if (command.getByte(offset + VERSION_AT) > version || version < oldest) {
            throw new IllegalStateException("version " + version + " has no rule for the command at " + index);
        }
        final int amount = command.getByte(offset + AMOUNT_AT);
        audit = Mix.in(audit, amount);
        fees += fee(amount);
        return fees;
    }

    public long fee(int amount) {
        return amount * (1L + version);
    }

    @Override
    public String describe(DirectBuffer command, int offset, int length) {
        return "a toll of " + command.getByte(offset + AMOUNT_AT);
    }

    @Override
    public Optional<View> freeze() {
        final byte[] bytes = ByteBuffer.allocate(2 * Long.BYTES + version).putLong(fees).putLong(audit).array();
        return Optional.of(out -> out.write(bytes));
    }

    @Override
    public void restore(InputStream state) throws IOException {
        final DataInputStream in = new DataInputStream(state);
        fees = in.readLong();
        audit = in.readLong();
        if (in.readAllBytes().length != version) {
            throw new IOException("this snapshot is not of version " + version);
        }
    }

    /** Adds a state hash, and a timer that a command starts if none runs, and that refunds a unit. */
    public static class WithTime extends Tolls implements Timed {
        private long now;
        public long wakeAt = NEVER;

        public WithTime(int oldest, int newest) {
            super(oldest, newest);
        }

        @Override
        public long fee(int amount) {
            wakeAt = wakeAt == NEVER ? now + amount + version : wakeAt;
            return super.fee(amount);
        }

        @Override
        public void onTime(long index, long millis) {
            now = millis;
            if (isDue()) {
                wakeAt = NEVER;
                fees--;
            }
        }

        public boolean isDue() {
            return wakeAt <= now;
        }

        @Override
        public long now() {
            return now;
        }

        @Override
        public long wakeAt() {
            return wakeAt;
        }

        @Override
        public long stateHash() {
            return Mix.in(Mix.in(Mix.in(fees, audit), now), wakeAt) + stateHashVersion();
        }

        /** The release that drops version 0 changes its hash too. */
        @Override
        public int stateHashVersion() {
            return oldestVersion();
        }

        @Override
        public Optional<View> freeze() {
            final long[] times = {now, wakeAt};
            return super.freeze().map(rest -> stream -> {
                for (final long time : times) {
                    new DataOutputStream(stream).writeLong(time);
                }
                rest.writeTo(stream);
            });
        }

        @Override
        public void restore(InputStream state) throws IOException {
            now = new DataInputStream(state).readLong();
            wakeAt = new DataInputStream(state).readLong();
            super.restore(state);
        }
    }
}
