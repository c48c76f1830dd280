package io.balsa.benchmarks;

import org.jspecify.annotations.Nullable;

/** Is the record that the large states of the benchmarks keep under each key. */
public record Account(long balance, long limit, int entries, String owner) {
    private static final long LIMIT = 50_000;
    private static final int FIRST_OWNER = 10_000;
    private static final int OWNERS = 90_000;

    /** Returns {@code old} with one more entry, or for null a new account, whose owner follows from {@code key}. */
    public static Account after(@Nullable Account old, Object key, long amount) {
        if (old == null) {
            return new Account(amount, LIMIT, 1, "owner-" + (FIRST_OWNER + Math.floorMod(key.hashCode(), OWNERS)));
        }
        return new Account(old.balance + amount, old.limit, old.entries + 1, old.owner);
    }
}
