package io.balsa.kv.command;

import java.util.function.Supplier;

import io.balsa.kv.data.Element;
import io.balsa.kv.data.ElementTable;
import io.balsa.kv.data.HashValue;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.ListValue;
import io.balsa.kv.data.Sequence;
import io.balsa.kv.data.SetValue;
import io.balsa.kv.data.SortedSetValue;
import io.balsa.kv.data.StreamValue;
import io.balsa.kv.data.StringValue;
import io.balsa.kv.data.TableValue;
import io.balsa.kv.data.Value;

/** Reads and writes keys of an expected type. An absent key reads as an empty collection. */
final class TypedKeys {
    /** A run of packed elements, with the nodes above it. */
    private static final long RUN_BYTES = 640;

    private TypedKeys() {
    }

    /** Returns the string of a key, or null. */
    static byte[] string(Keyspace keys, byte[] key) {
        final StringValue string = stringValue(keys, key);
        return string == null ? null : string.bytes();
    }

    /** Returns the string of a key as a value that can be stored again, or null. */
    static StringValue stringValue(Keyspace keys, byte[] key) {
        return read(keys, key, StringValue.class, null);
    }

    static HashValue hash(Keyspace keys, byte[] key) {
        return read(keys, key, HashValue.class, HashValue.EMPTY);
    }

    static SetValue set(Keyspace keys, byte[] key) {
        return read(keys, key, SetValue.class, SetValue.EMPTY);
    }

    static SortedSetValue sortedSet(Keyspace keys, byte[] key) {
        return read(keys, key, SortedSetValue.class, SortedSetValue.EMPTY);
    }

    static ListValue list(Keyspace keys, byte[] key) {
        return read(keys, key, ListValue.class, ListValue.EMPTY);
    }

    static StreamValue stream(Keyspace keys, byte[] key) {
        return read(keys, key, StreamValue.class, StreamValue.EMPTY);
    }

    private static <V extends Value> V read(Keyspace keys, byte[] key, Class<V> type, V absent) {
        final Value value = keys.get(key);
        if (value != null && !type.isInstance(value)) {
            throw CommandException.wrongType();
        }
        return value == null ? absent : type.cast(value);
    }

    /** Returns the members by score, and counts the sorting that a packed set needs for it. */
    static Sequence<Element> ranked(Keyspace keys, SortedSetValue set) {
        keys.work().step(set.table().isPacked() ? set.size() : 0);
        return set.ranked();
    }

    /** Stores a collection if it has gained or lost elements. The key keeps its expiry. */
    static void resize(Keyspace keys, byte[] key, Value before, Value after) {
        if (after.partCount() == before.partCount()) {
            return;
        }
        if (after.partCount() == 0) {
            keys.remove(key);
        } else {
            if (before instanceof TableValue table && table.table().isPacked()) {
                // Each removal copies a run. The first is covered by what any change counts.
                final long further = Math.max(0, table.size() - ((TableValue) after).size() - 1);
                keys.work().keep(Math.min(2L * ElementTable.PACKED_BYTES * after.partCount(), RUN_BYTES * further));
            }
            keys.put(key, after);
        }
    }

    /** Removes a span of the {@link #ranked} members of a key. */
    static void removeRanks(Keyspace keys, byte[] key, SortedSetValue before, Sequence<Element> ranked, Span span) {
        removeAll(keys, key, before, span.length(), () -> before.withoutRanks(ranked, span.from(), span.to()));
    }

    /** Removes so many of a key's elements. It asks for the {@code rest} once the memory for that is charged. */
    static void removeAll(Keyspace keys, byte[] key, TableValue before, int count, Supplier<TableValue> rest) {
        if (count == 0) {
            return;
        }
        if (count == before.size()) {
            keys.remove(key);
            return;
        }
        if (count > 1) { // they lie scattered in the table, and the nodes above each are copied
            final long depth = Long.SIZE - Long.numberOfLeadingZeros(before.size() / count) + 1L;
            keys.work().keep(Work.NODE_BYTES * Math.min(before.size(), depth * count));
        }
        resize(keys, key, before, rest.get());
    }

    /** Stores the result of a STORE command over any value and expiry, and answers its size. */
    static KvReply overwrite(Keyspace keys, byte[] key, TableValue result) {
        if (result.size() == 0) {
            keys.remove(key);
        } else {
            keys.put(key, result, Keyspace.NEVER);
        }
        return new KvReply.Int(result.size());
    }
}
