package io.balsa.raft.testkit.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import io.balsa.raft.spi.Versioned;
import org.agrona.DirectBuffer;

/** Holds a seat for each command, for ever, and answers how many are held. It knows neither versions nor the time. */
public class Holds implements StateMachine<Long> {
    private static final int SEATS = 16;

    /** The end of each hold, by its seat. */
    protected final Map<Long, Long> ends = new TreeMap<>();
    protected long now;

    public int held() {
        return ends.size();
    }

    protected void hold(long seat) {
        ends.put(seat, Timed.NEVER);
    }

    @Override
    public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
        hold(index % SEATS);
        return (long) held();
    }

    @Override
    public long stateHash() {
        return ends.values().stream().reduce(now, Mix::in) | 1;
    }

    @Override
    public Optional<View> freeze() {
        final byte[] bytes = new byte[(1 + 2 * held()) * Long.BYTES];
        final ByteBuffer state = ByteBuffer.wrap(bytes).putLong(now);
        ends.forEach((seat, end) -> state.putLong(seat).putLong(end));
        return Optional.of(out -> out.write(bytes));
    }

    @Override
    public void restore(InputStream in) throws IOException {
        final ByteBuffer state = ByteBuffer.wrap(in.readAllBytes());
        now = state.getLong();
        ends.clear();
        while (state.hasRemaining()) {
            ends.put(state.getLong(), state.getLong());
        }
    }

    /** Is the next release, in which holds end. It follows the recipe of docs/new-versions.md, which quotes it. */
    public static class Expiring extends Holds implements Timed, Versioned {
        public static final long LIFETIME_MS = 2_000;

        private record Timer(long end, long seat) {}

        private final NavigableSet<Timer> timers =
            new TreeSet<>(Comparator.comparingLong(Timer::end).thenComparingLong(Timer::seat));
        private final boolean countsLifetimes;
        private int version;

        public Expiring(boolean countsLifetimes) {
            this.countsLifetimes = countsLifetimes;
        }

        @Override
        public void onVersion(int from, int to) {
            version = to;
            if (from < 1 && to >= 1) {
                ends.replaceAll((seat, end) -> now + LIFETIME_MS);
                rebuildTimers();
            }
        }

        @Override
        public void onTime(long index, long millis) {
            if (version < 1) {
                return;
            }
            if (now == 0) {
                ends.replaceAll((seat, end) -> millis + end);
                rebuildTimers();
            }
            now = millis;
            while (!timers.isEmpty() && timers.first().end() <= now) {
                ends.remove(timers.removeFirst().seat());
            }
        }

        @Override
        public long wakeAt() {
            final long next = version < 1 || timers.isEmpty() ? NEVER : timers.first().end();
            return now == 0 && next != NEVER ? 1 : next;
        }

        @Override
        protected void hold(long seat) {
            final long end = version < 1 ? NEVER : now + LIFETIME_MS;
            final Long replaced = ends.put(seat, end);
            if (replaced != null) {
                timers.remove(new Timer(replaced, seat));
            }
            timers.add(new Timer(end, seat));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            super.restore(in);
            rebuildTimers();
        }

        protected final void rebuildTimers() {
            timers.clear();
            ends.forEach((seat, end) -> timers.add(new Timer(end, seat)));
        }

        @Override
        public int newestVersion() {
            return 1;
        }

        @Override
        public long now() {
            return now;
        }

        @Override
        public boolean countsLifetimes() {
            return countsLifetimes;
        }
    }
}
