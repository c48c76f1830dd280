package io.balsa.raft.testkit.internal;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import org.agrona.DirectBuffer;

/** Adds the time and the date to {@link Registers}, and one lifetime, which a command starts if none runs. */
final class TimedRegisters implements StateMachine<Long>, Timed {
    private final Registers registers = new Registers();
    private long now;
    private long date;
    private long wakeAt = NEVER;

    @Override
    public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
        final long reply = registers.apply(index, term, command, offset, length);
        if (wakeAt == NEVER) {
            wakeAt = now + (reply & 0xFF);
        }
        return reply;
    }

    @Override
    public void onTime(long index, long millis) {
        now = millis;
        if (wakeAt <= now) {
            wakeAt = NEVER;
        }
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
    public boolean countsLifetimes() {
        return true;
    }

    @Override
    public void onDate(long millis) {
        date = millis;
    }

    @Override
    public long date() {
        return date == 0 ? now : date;
    }

    @Override
    public long stateHash() {
        return Mix.in(Mix.in(Mix.in(registers.stateHash(), now), date), wakeAt);
    }

    @Override
    public Optional<View> freeze() {
        final long[] times = {now, date, wakeAt};
        return registers.freeze().map(frozen -> stream -> {
            final DataOutputStream out = new DataOutputStream(stream);
            for (final long time : times) {
                out.writeLong(time);
            }
            frozen.writeTo(stream);
        });
    }

    @Override
    public void restore(InputStream state) throws IOException {
        final DataInputStream in = new DataInputStream(state);
        now = in.readLong();
        date = in.readLong();
        wakeAt = in.readLong();
        registers.restore(state);
    }
}
