package io.balsa.raft.testkit.contract;

import java.io.DataOutputStream;
import java.util.Optional;
import java.util.random.RandomGenerator;

import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import org.agrona.DirectBuffer;

/** Keeps stock on a few shelves with copy on write, and can make one mistake. A timer empties the first shelf. */
class Shelves implements StateMachine<Long>, Timed {
    enum Mistake {
        NONE,
        /** The rare command that empties a shelf forgets the copy. */
        RARE_COMMAND,
        /** The timer, which runs for a day, forgets the copy. */
        TIMER,
        /** Only the first few views mark the shelves as shared. */
        LATER_VIEW,
        /** The copy of one shelf makes all count as copied, which shows only at a second change. */
        SECOND_CHANGE
    }

    private static final byte EMPTY = 0;
    private static final byte ADD = 1;
    private static final int COUNT = 4;
    private static final long DAY_MILLIS = 86_400_000;

    private final Mistake mistake;
    private final long[][] shelves = new long[COUNT][1];
    /** Has a bit for each shelf that a view holds. */
    private int shared;
    private int views;
    private long now;
    private long wakeAt = NEVER;

    Shelves(Mistake mistake) {
        this.mistake = mistake;
    }

    static byte[] command(RandomGenerator random) {
        return new byte[] {random.nextInt(100) == 0 ? EMPTY : ADD, (byte) random.nextInt(COUNT)};
    }

    @Override
    public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
        final int at = command.getByte(offset + 1);
        if (command.getByte(offset) == EMPTY) {
            (mistake == Mistake.RARE_COMMAND ? shelves[at] : writable(at))[0] = 0;
            return 0L;
        }
        wakeAt = Math.min(wakeAt, now + DAY_MILLIS);
        return ++writable(at)[0];
    }

    private long[] writable(int at) {
        if ((shared & 1 << at) != 0) {
            shelves[at] = shelves[at].clone();
            shared = mistake == Mistake.SECOND_CHANGE ? 0 : shared & ~(1 << at);
        }
        return shelves[at];
    }

    @Override
    public void onTime(long index, long millis) {
        now = millis;
        if (wakeAt <= now) {
            wakeAt = NEVER;
            (mistake == Mistake.TIMER ? shelves[0] : writable(0))[0] = 0;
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

    long stock() {
        long sum = 0;
        for (final long[] shelf : shelves) {
            sum += shelf[0];
        }
        return sum;
    }

    @Override
    public Optional<View> freeze() {
        views++;
        if (mistake != Mistake.LATER_VIEW || views <= 4) {
            shared = (1 << COUNT) - 1;
        }
        final long[][] frozen = shelves.clone();
        return Optional.of(stream -> {
            final DataOutputStream out = new DataOutputStream(stream);
            for (final long[] shelf : frozen) {
                out.writeLong(shelf[0]);
            }
        });
    }
}
