package io.balsa.kv.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.LongConsumer;

import io.balsa.kv.command.Keyspace;
import io.balsa.kv.data.HeapCost;
import io.balsa.kv.data.ListValue;
import io.balsa.kv.data.StreamValue;
import io.balsa.kv.data.StringValue;
import io.balsa.kv.data.TableValue;
import io.balsa.kv.data.Value;
import io.balsa.kv.data.ValueType;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * Reads the key/value pairs of a snapshot. It poses as a sorted map, because a {@link TreePMap} can be built from one
 * in linear time and without a second copy of the pairs. The map can be iterated only once, since that consumes the
 * input. Its ranges and its first and last key are unsupported.
 */
final class SnapshotPairs extends AbstractMap<byte[], Item> implements SortedMap<byte[], Item> {
    /** The most parts, that is byte strings of one value, that are read at once for a list or a stream. */
    private static final int BATCH_PARTS = 4_096;

    private final SnapshotInput in;
    private final KvView empty;
    private final int size;
    private TreePSet<KvView.Expiry> expiries = KvView.EMPTY.expiries();
    private int read;
    private byte[] last;
    private long digest;
    private long heapBytes;
    /** The heap bytes of the parts that were read of the current hash, set or sorted set. */
    private long tableBytes;
    private final LongConsumer onGrowth;

    /**
     * Prepares to read {@code size} pairs from {@code in}.
     *
     * @param empty    a view without keys that supplies the result's time and revisions. If it has no time, each value
     *                 is a plain string without type, revision or expiry
     * @param onGrowth gets the heap bytes of all that was read so far, after each pair and each part of a value
     */
    SnapshotPairs(SnapshotInput in, KvView empty, int size, LongConsumer onGrowth) {
        this.in = in;
        this.empty = empty;
        this.size = size;
        this.onGrowth = onGrowth;
    }

    /** Reads all pairs, and returns the view that holds them. */
    KvView read() throws IOException {
        try {
            final TreePMap<byte[], Item> map = TreePMap.fromSortedMap(this);
            return new KvView(map, expiries, digest, heapBytes, empty.moment(), empty.revision(), empty.written());
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /**
     * Reads all pairs and keeps none. Returns a view without keys or expiries, but with their digest and heap bytes.
     */
    KvView skim() throws IOException {
        while (read < size) {
            readNext();
        }
        return new KvView(empty.map(), expiries, digest, heapBytes, empty.moment(), empty.revision(), empty.written());
    }

    @Override
    public Set<Entry<byte[], Item>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<byte[], Item>> iterator() {
                return new Walk();
            }

            @Override
            public int size() {
                return size;
            }
        };
    }

    @Override
    public Comparator<? super byte[]> comparator() {
        return KvView.EMPTY.map().comparator();
    }

    /**
     * Reads one pair, and adds it to {@code digest} and {@code heapBytes}. Throws unless its key is above the last one.
     */
    private Entry<byte[], Item> readNext() throws IOException {
        final byte[] key = in.bytes();
        if (last != null && Arrays.compareUnsigned(last, key) >= 0) {
            throw in.damaged("a key does not come after the one before it");
        }
        final Item item = empty.knowsTime() ? readItem()
            : Item.of(StringValue.of(in.bytes()), Item.FIRST_REVISION, Keyspace.NEVER);
        read++;
        last = key;
        digest += item.digest(key);
        heapBytes += item.heapBytes(key);
        onGrowth.accept(heapBytes);
        return Map.entry(key, item);
    }

    /** Reads a value after its type, revision and expiry. A stored expiry of 0 means that there is none. */
    private Item readItem() throws IOException {
        final long id = in.number();
        final long revision = in.number();
        final long expiry = in.number();
        for (final ValueType type : ValueType.values()) {
            if (type.id() == id) {
                try {
                    return Item.of(readValue(type), revision, expiry == 0 ? Keyspace.NEVER : expiry);
                } catch (IllegalArgumentException e) {
                    throw in.damaged(e.getMessage());
                }
            }
        }
        throw in.damaged("there is no value of type " + id);
    }

    /**
     * Reads a count of parts, and the value that they form. Lists and streams are read in batches, because their parts
     * take several times the memory until they are packed.
     */
    private Value readValue(ValueType type) throws IOException {
        final int count = in.count("parts", Integer.MAX_VALUE);
        if (count > 0 && (type == ValueType.HASH || type == ValueType.SET || type == ValueType.ZSET)) {
            tableBytes = 0;
            return TableValue.read(type, count, this::readTablePart);
        }
        final int batch = type == ValueType.LIST || type == ValueType.STREAM ? BATCH_PARTS : count;
        Value value = Value.of(type, readParts(Math.min(count, batch), 0));
        while (value.partCount() < count) {
            final List<byte[]> parts = readParts(Math.min(count - value.partCount(), batch), value.heapBytes());
            value = value instanceof ListValue list ? list.spliced(list.size(), list.size(), parts)
                : ((StreamValue) value).withParts(parts);
        }
        return value;
    }

    private byte[] readTablePart() throws IOException {
        final byte[] part = in.bytes();
        tableBytes += HeapCost.HERE.array(part.length);
        onGrowth.accept(heapBytes + tableBytes);
        return part;
    }

    /**
     * Reads {@code count} parts, and reports to {@code onGrowth}. {@code valueBytes} is the heap that the value's
     * earlier parts take.
     */
    private List<byte[]> readParts(int count, long valueBytes) throws IOException {
        return in.parts(count, bytes -> onGrowth.accept(heapBytes + valueBytes + bytes));
    }

    /** Reads one pair for each {@code next}, and collects the {@code expiries}. */
    private final class Walk implements Iterator<Entry<byte[], Item>> {
        @Override
        public boolean hasNext() {
            return read < size;
        }

        @Override
        public Entry<byte[], Item> next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            try {
                final Entry<byte[], Item> pair = readNext();
                if (pair.getValue().expiresAt() != Keyspace.NEVER) {
                    expiries = expiries.plus(new KvView.Expiry(pair.getValue().expiresAt(), pair.getKey()));
                }
                return pair;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public SortedMap<byte[], Item> subMap(byte[] from, byte[] to) {
        throw onlyWalked();
    }

    @Override
    public SortedMap<byte[], Item> headMap(byte[] to) {
        throw onlyWalked();
    }

    @Override
    public SortedMap<byte[], Item> tailMap(byte[] from) {
        throw onlyWalked();
    }

    @Override
    public byte[] firstKey() {
        throw onlyWalked();
    }

    @Override
    public byte[] lastKey() {
        throw onlyWalked();
    }

    private static UnsupportedOperationException onlyWalked() {
        return new UnsupportedOperationException("the pairs of a snapshot come one after the other");
    }
}
