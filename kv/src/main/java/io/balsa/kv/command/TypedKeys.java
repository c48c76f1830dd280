package io.balsa.kv.command;

import io.balsa.kv.data.Element;
import io.balsa.kv.data.HashValue;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.ListValue;
import io.balsa.kv.data.SetValue;
import io.balsa.kv.data.SortedSetValue;
import io.balsa.kv.data.StringValue;
import io.balsa.kv.data.TableValue;
import io.balsa.kv.data.Value;

/** Reads and writes keys of an expected type. An absent key and an empty collection are the same. */
final class TypedKeys {
    private TypedKeys() {
    }

    /** Returns the string of a key, or null. */
    static byte[] string(Keyspace keys, byte[] key) {
        final StringValue string = read(keys, key, StringValue.class, null);
        return string == null ? null : string.bytes();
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

    private static <V extends Value> V read(Keyspace keys, byte[] key, Class<V> type, V absent) {
        final Value value = keys.get(key);
        if (value != null && !type.isInstance(value)) {
            throw CommandException.wrongType();
        }
        return value == null ? absent : type.cast(value);
    }

    /** Stores a collection if it has gained or lost elements. The key keeps its expiry. */
    static void resize(Keyspace keys, byte[] key, Value before, Value after) {
        if (after.partCount() == before.partCount()) {
            return;
        }
        if (after.partCount() == 0) {
            keys.remove(key);
        } else {
            keys.put(key, after);
        }
    }

    /** Removes some of a key's elements. */
    static void removeAll(Keyspace keys, byte[] key, TableValue before, Iterable<Element> present) {
        TableValue after = before;
        for (final Element element : present) {
            after = after.without(element);
        }
        resize(keys, key, before, after);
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
