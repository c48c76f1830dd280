package io.balsa.benchmarks.drill;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Checks that a write with an unknown outcome takes no effect behind a later command of its connection, which a
 * linearizable history would allow. The client is the only writer of its key, and each swap returns the former value.
 */
final class OrderClient {
    private static final String SWAP = "return redis.call('GETSET', KEYS[1], ARGV[1])";

    private final String key;
    private final Function<List<List<String>>, StoreConnection.Answer> store;
    private final BooleanSupplier keepsOrder;
    private final Journal journal;
    /** The unknown writes since the last answer. The next answer may show one of them, and no later answer may. */
    private final Set<String> unsettled = new TreeSet<>();
    /** The unknown writes that may take effect at any time, such as those of a broken connection. */
    private final Set<String> unordered = new HashSet<>();
    private final AtomicLong settled = new AtomicLong();
    private String value = "";
    private long commands;

    /** @param keepsOrder tells after a command whether its connection is still open */
    OrderClient(int id, Function<List<List<String>>, StoreConnection.Answer> store, BooleanSupplier keepsOrder,
                Journal journal) {
        this.key = "order-" + id;
        this.store = store;
        this.keepsOrder = keepsOrder;
        this.journal = journal;
    }

    /** Returns how many unknown writes were followed by an answer on their connection. For any thread. */
    long settled() {
        return settled.get();
    }

    /** Sends one command. It reads only after an unknown outcome, so that a fault meets a write. */
    void step() {
        final String next = Long.toString(++commands);
        final boolean reads = !unsettled.isEmpty() && commands % 2 == 0;
        switch (store.apply(reads ? List.of(List.of("GET", key)) : write(next))) {
            case StoreConnection.Done(List<String> reply) -> {
                judge(reply.getFirst());
                value = reads ? reply.getFirst() : next;
            }
            case StoreConnection.Unknown unknown -> {
                if (!reads) {
                    unsettled.add(next);
                }
            }
            case StoreConnection.Refused refused -> {}
        }
        if (!keepsOrder.getAsBoolean()) {
            unordered.addAll(unsettled);
            unsettled.clear();
        }
    }

    private List<List<String>> write(String next) {
        final List<String> swap = List.of("GETSET", key, next);
        return switch ((int) (commands % 3)) {
            case 0 -> List.of(swap);
            case 1 -> List.of(List.of("MULTI"), swap, List.of("EXEC"));
            default -> List.of(List.of("EVAL", SWAP, "1", key, next));
        };
    }

    private void judge(String seen) {
        if (!seen.equals(value) && !unsettled.contains(seen) && !unordered.remove(seen)) {
            journal.finding("store: a connection's commands took effect out of order: its command " + commands
                + " found the value of write '" + seen + "' in " + key + ", after an answer had confirmed '" + value
                + "'");
        }
        settled.addAndGet(unsettled.size());
        unsettled.clear();
    }
}
