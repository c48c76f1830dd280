package io.balsa.kv.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

import io.balsa.kv.data.Digest;
import io.balsa.kv.data.HeapCost;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.wire.OpCode;
import org.pcollections.TreePMap;

/**
 * The store as it was at one moment; never changes, for any thread. Keys are ordered as unsigned bytes.
 *
 * @param map       key to value, neither array ever changed
 * @param digest    of all of it: the sum of its pairs' digests
 * @param heapBytes what its pairs take on this JVM's heap
 */
public record KvView(TreePMap<byte[], byte[]> map, long digest, long heapBytes) {
    static final KvView EMPTY = new KvView(TreePMap.empty(Arrays::compareUnsigned), 0, 0);

    /** Stands where a state was given up for another that is not whole yet: nothing may be read from it. */
    static final KvView REPLACED = new KvView(TreePMap.empty(Arrays::compareUnsigned), 0, 0);

    /**
     * Holds keys of a range in their order.
     *
     * @param more whether keys of the range were left out because a bound was reached
     */
    public record Range(List<byte[]> keys, boolean more) {
    }

    /** Answers a command that only reads. */
    public KvReply read(Command command) {
        return switch (command.op()) {
            case GET -> get(command.key());
            case STRLEN -> strlen(command.key());
            case EXISTS -> exists(command.arguments());
            case MGET -> mget(command.arguments());
            case SET, APPEND, DEL, CAS, CASABSENT, INCRBY, MSET, NULL_VAL ->
                throw new IllegalArgumentException(command.op() + " does not only read");
        };
    }

    /**
     * The keys that start with {@code prefix}, in order, at most {@code limit} of them and {@link Limits#RANGE_BYTES}.
     *
     * @param after only keys greater than this one; null: from the start
     */
    public Range range(byte[] prefix, byte[] after, int limit) {
        final boolean resumes = after != null && Arrays.compareUnsigned(after, prefix) >= 0;
        final List<byte[]> keys = new ArrayList<>();
        int bytes = 0;
        for (final byte[] key : map.tailMap(resumes ? after : prefix, !resumes).keySet()) {
            if (!startsWith(key, prefix)) {
                break;
            }
            bytes += key.length;
            if (keys.size() == limit || (bytes > Limits.RANGE_BYTES && !keys.isEmpty())) {
                return new Range(keys, true);
            }
            keys.add(key);
        }
        return new Range(keys, false);
    }

    private KvReply get(byte[] key) {
        final byte[] value = map.get(key);
        return value == null ? KvReply.Bulk.ABSENT : new KvReply.Bulk(value);
    }

    private KvReply strlen(byte[] key) {
        final byte[] value = map.get(key);
        return value == null ? KvReply.Int.ZERO : new KvReply.Int(value.length);
    }

    private KvReply exists(List<byte[]> keys) {
        long found = 0;
        for (final byte[] key : keys) {
            found += map.containsKey(key) ? 1 : 0;
        }
        return new KvReply.Int(found);
    }

    private KvReply mget(List<byte[]> keys) {
        final List<byte[]> values = new ArrayList<>(keys.size());
        long bytes = 0;
        for (final byte[] key : keys) {
            final byte[] value = map.get(key);
            bytes += value == null ? 0 : value.length;
            values.add(value);
        }
        if (bytes > Limits.REPLY_BYTES) {
            return KvReply.Failure.error("the values are " + bytes + " bytes, the limit for one reply is "
                + Limits.REPLY_BYTES + "; ask for fewer keys");
        }
        return new KvReply.Values(values);
    }

    private static boolean startsWith(byte[] key, byte[] prefix) {
        return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }

    KvView with(byte[] key, byte[] value) {
        final byte[] old = map.get(key);
        return new KvView(map.plus(key, value), digest - digest(key, old) + Digest.of(key, value),
            heapBytes - heapBytes(key, old) + heapBytes(key, value));
    }

    KvView without(byte[] key) {
        final byte[] old = map.get(key);
        return new KvView(map.minus(key), digest - digest(key, old), heapBytes - heapBytes(key, old));
    }

    private static long digest(byte[] key, byte[] value) {
        return value == null ? 0 : Digest.of(key, value);
    }

    private static long heapBytes(byte[] key, byte[] value) {
        return value == null ? 0 : HeapCost.HERE.pair(key, value);
    }

    /** Whether this stands for a state that is not whole yet, and answers nothing. */
    @SuppressWarnings("ReferenceEquality") // an empty state is equal, and may be read
    public boolean isReplaced() {
        return this == REPLACED;
    }

    /** How long the values are that this command would be answered with. */
    public long replyBytes(Command command) {
        return switch (command.op()) {
            case GET, MGET -> {
                long bytes = 0;
                for (final byte[] key : command.arguments()) {
                    final byte[] value = map.get(key);
                    bytes += value == null ? 0 : value.length;
                }
                yield bytes;
            }
            case EXISTS, STRLEN, SET, APPEND, DEL, CAS, CASABSENT, INCRBY, MSET, NULL_VAL -> 0;
        };
    }

    /** At least what {@link #growth} finds in any state, and found without a look at it. */
    public static long growthAtMost(Command command) {
        return EMPTY.growth(command) + (command.op() == OpCode.APPEND ? HeapCost.HERE.regionBytes() : 0);
    }

    /** How many bytes more the state would take if this command were executed now; 0 where it would not grow. */
    public long growth(Command command) {
        final List<byte[]> arguments = command.arguments();
        return Math.max(0, switch (command.op()) {
            case GET, EXISTS, STRLEN, MGET, DEL, NULL_VAL -> 0;
            case SET, CASABSENT -> growth(command.key(), arguments.get(1).length);
            case CAS -> growth(command.key(), arguments.get(2).length);
            case INCRBY -> map.containsKey(command.key()) ? 0 : growth(command.key(), Long.BYTES);
            case APPEND -> {
                final byte[] old = map.get(command.key());
                yield growth(command.key(), (old == null ? 0 : old.length) + arguments.get(1).length);
            }
            case MSET -> {
                long sum = 0;
                for (int i = 0; i < arguments.size(); i += 2) {
                    sum += growth(arguments.get(i), arguments.get(i + 1).length);
                }
                yield sum;
            }
        });
    }

    private long growth(byte[] key, int valueLength) {
        return HeapCost.HERE.pair(key.length, valueLength) - heapBytes(key, map.get(key));
    }

    /** Two views are equal when they hold the same bytes under the same keys. */
    @Override
    public boolean equals(Object other) {
        if (!(other instanceof KvView view) || view.map.size() != map.size()) {
            return false;
        }
        final Iterator<Map.Entry<byte[], byte[]>> theirs = view.map.entrySet().iterator();
        for (final Map.Entry<byte[], byte[]> ours : map.entrySet()) {
            final Map.Entry<byte[], byte[]> their = theirs.next();
            if (!Arrays.equals(ours.getKey(), their.getKey()) || !Arrays.equals(ours.getValue(), their.getValue())) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int hashCode() {
        int hash = 1;
        for (final Map.Entry<byte[], byte[]> entry : map.entrySet()) {
            hash = 31 * hash + 31 * Arrays.hashCode(entry.getKey()) + Arrays.hashCode(entry.getValue());
        }
        return hash;
    }
}
