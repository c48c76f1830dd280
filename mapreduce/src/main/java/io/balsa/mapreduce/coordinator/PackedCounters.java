package io.balsa.mapreduce.coordinator;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

import io.balsa.mapreduce.Counters;

/**
 * Holds the counters of one task in a few bytes each: the number in the job's {@link CounterNames} and the amount, both
 * in groups of seven bits. Never changes.
 */
final class PackedCounters {
    static final PackedCounters NONE = new PackedCounters(new CounterNames(), new byte[0]);

    private static final int MAX_PAIR_BYTES = 15;
    /** Of the number of a name, in a job that is within its limit. */
    private static final int MAX_NUMBER_LENGTH = 3;

    private final CounterNames names;
    private final byte[] pairs;

    private PackedCounters(CounterNames names, byte[] pairs) {
        this.names = names;
        this.pairs = pairs;
    }

    /** Packs counters, and adds their names to the job's. */
    static PackedCounters of(Counters counters, CounterNames names) {
        if (counters.values().isEmpty()) {
            return NONE;
        }
        final ByteBuffer out = ByteBuffer.allocate(MAX_PAIR_BYTES * counters.values().size());
        counters.values().forEach((name, amount) -> {
            put(names.add(name), out);
            put(amount, out);
        });
        return new PackedCounters(names, Arrays.copyOf(out.array(), out.position()));
    }

    /** Returns the most that {@link #length} would be for these counters. */
    static long lengthOf(Counters counters) {
        return counters.values().values().stream()
            .mapToLong(amount -> MAX_NUMBER_LENGTH + Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(amount | 1), 7))
            .sum();
    }

    /** Returns the sums over all tasks of a job that are done. */
    static Counters sum(JobState job) {
        final long[] sums = new long[job.names().count()];
        final boolean[] used = new boolean[sums.length];
        for (final Tasks tasks : new Tasks[] {job.maps(), job.reduces()}) {
            for (final Task task : tasks.tasks()) {
                for (final ByteBuffer in = ByteBuffer.wrap(task.counters().pairs); in.hasRemaining();) {
                    final int number = (int) get(in);
                    used[number] = true;
                    sums[number] += get(in);
                }
            }
        }
        final Map<String, Long> values = new TreeMap<>();
        for (int number = 0; number < sums.length; number++) {
            if (used[number]) {
                values.put(job.names().get(number), sums[number]);
            }
        }
        return Counters.of(values);
    }

    /** Returns the bytes that it holds, without the names. */
    int length() {
        return pairs.length;
    }

    Counters unpack() {
        if (pairs.length == 0) {
            return Counters.NONE;
        }
        final TreeMap<String, Long> values = new TreeMap<>();
        for (final ByteBuffer in = ByteBuffer.wrap(pairs); in.hasRemaining();) {
            values.merge(names.get((int) get(in)), get(in), Long::sum);
        }
        return new Counters(values);
    }

    private static void put(long value, ByteBuffer out) {
        long rest = value;
        for (; rest >>> 7 != 0; rest >>>= 7) {
            out.put((byte) (rest | 0x80));
        }
        out.put((byte) rest);
    }

    private static long get(ByteBuffer in) {
        long value = 0;
        for (int shift = 0;; shift += 7) {
            final byte next = in.get();
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof PackedCounters same && unpack().equals(same.unpack());
    }

    @Override
    public int hashCode() {
        return unpack().hashCode();
    }
}
