package io.balsa.kv.data;

import java.util.Locale;

/** Names the types of values. */
public enum ValueType {
    STRING(0), HASH(1), SET(2), ZSET(3), LIST(4), STREAM(5);

    private final int id;

    ValueType(int id) {
        this.id = id;
    }

    /** Returns the number that stands for it in snapshots and digests. */
    public int id() {
        return id;
    }

    /** Returns the answer of TYPE. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
