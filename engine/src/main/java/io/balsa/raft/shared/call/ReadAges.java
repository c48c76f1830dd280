package io.balsa.raft.shared.call;

import io.balsa.raft.Reading;
import org.jspecify.annotations.NullMarked;

/** Turns a {@link Reading} into the one number that queues and clients' messages carry. The numbers must stay. */
@NullMarked
public final class ReadAges {
    public static final long LEASE = -2;
    public static final long LEADER = -1;
    public static final long ANYWHERE = 0;
    public static final long STALE = Long.MAX_VALUE;

    private ReadAges() {
    }

    /** Returns the constant of the reading's name, or the greatest age in nanoseconds. It allocates nothing. */
    public static long of(Reading reading) {
        if (reading.maxAge().isPresent()) {
            return reading.maxAge().get().toNanos();
        }
        return reading.equals(Reading.LEASE) ? LEASE : reading.equals(Reading.LEADER) ? LEADER
            : reading.equals(Reading.ANYWHERE) ? ANYWHERE : STALE;
    }
}
