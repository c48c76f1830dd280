package io.balsa.benchmarks.drill;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** Contends for one lock of the store. It releases half of its grants, and lets the others expire. */
final class LockClient {
    private static final String LOCK = "lock";
    private static final long LIFETIME_MS = 1_500;
    /** A lifetime may end early by 1 ms and 1 % of drift. */
    private static final long EARLY_MS = 1 + LIFETIME_MS / 100;
    /** Below level 4 it may end early by an election timeout. */
    private static final long EARLY_BEFORE_UPGRADE_MS = EARLY_MS + 300;

    private final int id;
    private final StoreConnection store;
    private final Tenures tenures;
    private final BooleanSupplier isUpgraded;
    private final LongSupplier clockNs;
    private final RandomGenerator random;

    LockClient(int id, StoreConnection store, Tenures tenures, BooleanSupplier isUpgraded, LongSupplier clockNs,
               RandomGenerator random) {
        this.id = id;
        this.store = store;
        this.tenures = tenures;
        this.isUpgraded = isUpgraded;
        this.clockNs = clockNs;
        this.random = random;
    }

    /** Tries once to take the lock. */
    void step() throws InterruptedException {
        final long promisedMs = LIFETIME_MS - (isUpgraded.getAsBoolean() ? EARLY_MS : EARLY_BEFORE_UPGRADE_MS);
        final long askedNs = clockNs.getAsLong();
        final StoreConnection.Answer answer = store.ask(Workload.transaction(
            List.of("SET", LOCK, "c" + id, "NX", "PX", "" + LIFETIME_MS), List.of("BALSA.REVISION", LOCK)));
        if (!(answer instanceof StoreConnection.Done(List<String> reply)) || reply.getFirst().isEmpty()) {
            return;
        }
        final long grantedNs = clockNs.getAsLong();
        long untilNs = askedNs + TimeUnit.MILLISECONDS.toNanos(promisedMs);
        if (random.nextBoolean()) {
            Thread.sleep(random.nextLong(LIFETIME_MS / 2));
            untilNs = Math.min(untilNs, clockNs.getAsLong());
            store.ask(List.of(List.of("BALSA.IF", LOCK, reply.getLast(), "DEL", LOCK)));
        }
        tenures.add(new Tenures.Tenure(id, Long.parseLong(reply.getLast()), askedNs, grantedNs, untilNs));
    }
}
