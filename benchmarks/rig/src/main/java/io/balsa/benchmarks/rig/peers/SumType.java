package io.balsa.benchmarks.rig.peers;

import java.util.Map;
import java.util.function.ToLongFunction;

import io.balsa.benchmarks.Account;
import org.jspecify.annotations.Nullable;

/** Describes the values that hold the sums: plain numbers, or the records of {@code --records}. */
record SumType<V>(Class<V> type, Addition<V> addition, ToLongFunction<V> sum) {
    static final SumType<Long> NUMBER =
        new SumType<>(Long.class, (old, name, amount) -> old == null ? amount : old + amount, Long::longValue);
    static final SumType<Account> RECORD = new SumType<>(Account.class, Account::after, Account::balance);

    /** Returns the next value of a name. {@code old} is null for a new name. */
    interface Addition<V> {
        V after(@Nullable V old, String name, long amount);
    }

    long total(Map<String, V> values) {
        return values.values().stream().mapToLong(sum).sum();
    }
}
