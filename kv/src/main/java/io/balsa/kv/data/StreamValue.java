package io.balsa.kv.data;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Holds entries by rising id, and the highest id that it has ever had. Unlike other collections it may be empty. Its
 * parts are encoded {@link StreamEntry entries}: first one without words that has the last id, then the real ones.
 */
public final class StreamValue implements Value {
    public static final StreamValue EMPTY = new StreamValue(Sequence.empty(), StreamId.LOWEST, 0,
        HeapCost.HERE.object(2, 2 * Long.BYTES) + HeapCost.HERE.object(0, 2 * Long.BYTES));

    private final Sequence<byte[]> entries;
    private final StreamId lastId;
    /** The ids fix the order, so the sum of the entries' digests is enough. */
    private final long sum;
    private final long heapBytes;

    private StreamValue(Sequence<byte[]> entries, StreamId lastId, long sum, long heapBytes) {
        this.entries = entries;
        this.lastId = lastId;
        this.sum = sum;
        this.heapBytes = heapBytes;
    }

    static StreamValue ofParts(List<byte[]> parts) {
        final StreamEntry head = checked(parts.getFirst());
        require(head.words().isEmpty());
        return new StreamValue(EMPTY.entries, head.id(), 0, EMPTY.heapBytes).withParts(parts.subList(1, parts.size()));
    }

    /** Appends further parts of a stream that is being read. */
    public StreamValue withParts(List<byte[]> parts) {
        StreamId previous = topId();
        for (final byte[] part : parts) {
            final StreamEntry entry = checked(part);
            require(!entry.words().isEmpty() && entry.id().isAbove(previous) && !entry.id().isAbove(lastId));
            previous = entry.id();
        }
        return spliced(size(), size(), parts, lastId);
    }

    private static StreamEntry checked(byte[] part) {
        final StreamEntry entry = StreamEntry.of(part);
        require(entry.words().size() % 2 == 0 && Arrays.equals(entry.encoded(), part));
        return entry;
    }

    private static void require(boolean sound) {
        if (!sound) {
            throw new IllegalArgumentException("an entry of a stream is malformed or out of order");
        }
    }

    /** Returns the encoded entries. */
    public Sequence<byte[]> entries() {
        return entries;
    }

    public int size() {
        return entries.size();
    }

    /** Returns the highest id that was ever added. */
    public StreamId lastId() {
        return lastId;
    }

    /** Returns the highest id that is still there; {@link StreamId#LOWEST} without entries. */
    public StreamId topId() {
        return size() == 0 ? StreamId.LOWEST : StreamEntry.idOf(entries.get(size() - 1));
    }

    /** Counts the entries below an id. */
    public int countBelow(StreamId id) {
        return entries.countLeading(entry -> id.isAbove(StreamEntry.idOf(entry)));
    }

    /** Counts the entries up to and with an id. */
    public int countUpTo(StreamId id) {
        return entries.countLeading(entry -> !StreamEntry.idOf(entry).isAbove(id));
    }

    /** Adds an entry whose id is above {@link #lastId}. */
    public StreamValue with(StreamEntry added) {
        return spliced(size(), size(), List.of(added.encoded()), added.id());
    }

    /** Removes the entries from one position up to another, which is left out. */
    public StreamValue without(int from, int to) {
        return from == to ? this : spliced(from, to, List.of(), lastId);
    }

    private StreamValue spliced(int from, int to, List<byte[]> added, StreamId last) {
        final Sequence<byte[]> after = Packer.ENTRIES.spliced(entries, from, to, Packer.ENTRIES.sequenceOf(added));
        final long sumAfter =
            to - from > after.size() ? digests(after) : sum + digests(added) - digests(entries.slice(from, to));
        return new StreamValue(after, last, sumAfter, heapBytes + Packer.ENTRIES.growth(entries, from, to, after));
    }

    private static long digests(Iterable<byte[]> encoded) {
        long sum = 0;
        for (final byte[] entry : encoded) {
            sum += Digest.of(entry);
        }
        return sum;
    }

    @Override
    public ValueType type() {
        return ValueType.STREAM;
    }

    @Override
    public long digest() {
        return Digest.of(Digest.of(type().id(), sum), Digest.of(lastId.millis(), lastId.sequence()));
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    @Override
    public int partCount() {
        return 1 + size();
    }

    @Override
    public Iterable<byte[]> parts() {
        return () -> Stream.concat(Stream.of(new StreamEntry(lastId, List.of()).encoded()),
            StreamSupport.stream(entries.spliterator(), false)).iterator();
    }
}
