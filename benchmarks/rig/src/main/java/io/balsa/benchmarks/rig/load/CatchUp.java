package io.balsa.benchmarks.rig.load;

import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Waits until all members have applied what a caller has had answered. A group with a stuck follower does a third less
 * work, and would pass for a fast one.
 *
 * @param applied returns how far the members are, by group and member
 * @param write   writes once more in each group, since some engines tell followers of a commit only with the next entry
 * @param clock   gives the time in nanoseconds
 */
public record CatchUp(Supplier<long[][]> applied, Callable<?> write, LongSupplier clock) {
    private static final int LIMIT_SECONDS = 20;

    /** Returns whether a member was still behind after one further write. Throws if it stays behind. */
    public boolean await() throws Exception {
        final long startNs = clock.getAsLong();
        final long[][] first = applied.get();
        int writes = 0;
        for (Optional<String> lag = lag(first, first); lag.isPresent(); lag = lag(first, applied.get())) {
            if (clock.getAsLong() - startNs > TimeUnit.SECONDS.toNanos(LIMIT_SECONDS)) {
                throw new IllegalStateException(lag.get() + " after " + LIMIT_SECONDS
                    + " s, so the sample does not count and this start ends");
            }
            write.call();
            writes++;
            TimeUnit.MILLISECONDS.sleep(1);
        }
        return writes > 1;
    }

    /** The member that has answered is the furthest. Members that all report nothing prove nothing. */
    private static Optional<String> lag(long[][] first, long[][] now) {
        for (int group = 0; group < now.length; group++) {
            final long target = Arrays.stream(first[group]).reduce(now[group].length > 1 ? 1 : 0, Math::max);
            for (int id = 0; id < now[group].length; id++) {
                if (now[group][id] < target) {
                    return Optional.of(
                        "member " + id + " of group " + group + " has applied " + now[group][id] + " of " + target);
                }
            }
        }
        return Optional.empty();
    }
}
