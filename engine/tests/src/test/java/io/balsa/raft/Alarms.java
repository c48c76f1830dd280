package io.balsa.raft;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import org.agrona.DirectBuffer;

/** Each command sets an alarm, some milliseconds after the time at which it is applied. The reply is that time. */
final class Alarms implements StateMachine<Long>, Timed {
    private final PriorityQueue<Long> alarms = new PriorityQueue<>();
    private final boolean countsLifetimes;
    private long now;
    private long rung;
    private long digest;
    private long clockMs;
    private boolean lags;

    Alarms() {
        this(true);
    }

    Alarms(boolean countsLifetimes) {
        this.countsLifetimes = countsLifetimes;
    }

    /** How many have rung. */
    long rung() {
        return rung;
    }

    /** Sets this member's own clock, which stands still otherwise. The simulator brings its own. */
    void setClock(long millis) {
        clockMs = millis;
    }

    /** What this member was told last about lag. */
    boolean lags() {
        return lags;
    }

    @Override
    public boolean countsLifetimes() {
        return countsLifetimes;
    }

    @Override
    public void onLag(boolean lagsNow) {
        lags = lagsNow;
    }

    @Override
    public long ownClock() {
        return clockMs;
    }

    @Override
    public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
        alarms.add(now + (length == 0 ? 0 : command.getByte(offset) & 0x7F));
        digest = digest * 31 + index;
        return now;
    }

    @Override
    public void onTime(long index, long millis) {
        now = millis;
        while (!alarms.isEmpty() && alarms.peek() <= now) {
            digest = digest * 31 + alarms.remove();
            rung++;
        }
        digest = digest * 31 + now;
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public long wakeAt() {
        return alarms.isEmpty() ? NEVER : alarms.peek();
    }

    @Override
    public long stateHash() {
        return digest | 1;
    }

    @Override
    public Optional<View> freeze() {
        final List<Long> frozen = new ArrayList<>(alarms);
        frozen.sort(null);
        final long[] rest = {now, rung, digest};
        return Optional.of(stream -> {
            final DataOutputStream out = new DataOutputStream(stream);
            for (final long number : rest) {
                out.writeLong(number);
            }
            out.writeInt(frozen.size());
            for (final long alarm : frozen) {
                out.writeLong(alarm);
            }
        });
    }

    @Override
    public void restore(InputStream state) throws IOException {
        final DataInputStream in = new DataInputStream(state);
        now = in.readLong();
        rung = in.readLong();
        digest = in.readLong();
        alarms.clear();
        for (int left = in.readInt(); left > 0; left--) {
            alarms.add(in.readLong());
        }
    }
}
