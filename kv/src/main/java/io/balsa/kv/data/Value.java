package io.balsa.kv.data;

import java.util.List;

/** Holds what a key stands for. A value never changes: a command makes a new one that shares most of the old. */
public sealed interface Value permits StringValue, TableValue, ListValue, StreamValue {
    ValueType type();

    /** Returns a digest of the contents, the same on every computer however they came about. O(1) for a collection. */
    long digest();

    /** Returns what it takes on this JVM's heap, in O(1). */
    long heapBytes();

    /** Returns how many {@link #parts} it has. */
    int partCount();

    /** Returns the contents as a snapshot stores them. Equal values give equal parts. */
    Iterable<byte[]> parts();

    /**
     * Makes a value of its {@link #parts}.
     *
     * @throws IllegalArgumentException when no value of this type has such parts
     */
    static Value of(ValueType type, List<byte[]> parts) {
        if (parts.isEmpty() || (type == ValueType.STRING && parts.size() > 1)) {
            throw new IllegalArgumentException("no " + type.word() + " has " + parts.size() + " parts");
        }
        return switch (type) {
            case STRING -> StringValue.of(parts.getFirst());
            case HASH, SET, ZSET -> TableValue.read(type, parts.size(), parts.iterator()::next);
            case LIST -> ListValue.EMPTY.spliced(0, 0, parts);
            case STREAM -> StreamValue.ofParts(parts);
        };
    }
}
