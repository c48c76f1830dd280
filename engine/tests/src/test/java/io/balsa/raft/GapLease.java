package io.balsa.raft;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongSupplier;

import io.balsa.raft.shared.CountsGaps;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import org.agrona.DirectBuffer;

/** Grants one lease, whose lifetime counts gaps. A command takes it if it is free, and then gets the reply 1. */
class GapLease implements StateMachine<Long>, Timed, CountsGaps {
    private final long leaseMs;
    private final LongSupplier clock;
    private boolean keepsBound;
    private long now;
    private long date;
    private long latestDate = UNBOUNDED;
    private long until = NEVER;
    private boolean isGapCounted;

    GapLease(long leaseMs, LongSupplier clock) {
        this.leaseMs = leaseMs;
        this.clock = clock;
    }

    boolean isHeld() {
        return until != NEVER;
    }

    boolean isGapCounted() {
        return isGapCounted;
    }

    @Override
    public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
        if (isHeld()) {
            return 0L;
        }
        until = now + leaseMs;
        return 1L;
    }

    @Override
    public void onLevel(int level) {
        keepsBound = level >= Levels.GAPS;
    }

    @Override
    public void onDate(long millis) {
        date = millis;
    }

    @Override
    public void onLatestDate(long millis) {
        latestDate = keepsBound ? millis : UNBOUNDED;
    }

    @Override
    public void onTime(long index, long millis) {
        now = millis;
        until = until <= now ? NEVER : until;
    }

    @Override
    public void onGapCounted() {
        isGapCounted = true;
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public long date() {
        return date == 0 ? now : date;
    }

    @Override
    public long latestDate() {
        return latestDate;
    }

    @Override
    public long wakeAt() {
        return until;
    }

    @Override
    public boolean countsLifetimes() {
        return true;
    }

    @Override
    public long ownClock() {
        return clock.getAsLong();
    }

    private long[] state() {
        return new long[] {now, date, latestDate, until};
    }

    @Override
    public long stateHash() {
        return Arrays.hashCode(state()) | 1;
    }

    @Override
    public Optional<View> freeze() {
        final long[] frozen = state();
        return Optional.of(stream -> {
            final DataOutputStream out = new DataOutputStream(stream);
            for (final long number : frozen) {
                out.writeLong(number);
            }
        });
    }

    @Override
    public void restore(InputStream state) throws IOException {
        final DataInputStream in = new DataInputStream(state);
        now = in.readLong();
        date = in.readLong();
        latestDate = in.readLong();
        until = in.readLong();
    }
}
