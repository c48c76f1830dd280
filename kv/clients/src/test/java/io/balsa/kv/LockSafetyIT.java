package io.balsa.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills leaders while Redisson and redis-py compete for locks. Before every second kill, replication stalls for the
 * length of a lease. {@code -Dkills=N} sets their number.
 */
@Tag("clients")
@Timeout(3600)
class LockSafetyIT {
    private static final int KILLS = Integer.getInteger("kills", 8);
    private static final int CONTENDERS = 3;
    private static final Duration LONG_LEASE = Duration.ofHours(1);

    private final LockHistory redisson = new LockHistory("redisson");
    private final LockHistory redisPy = new LockHistory("redis-py");
    private final List<LockHistory> histories = List.of(redisson, redisPy);
    private final List<LockClient> clients = new ArrayList<>();
    private final List<Future<?>> contenders = new ArrayList<>();
    private final AtomicBoolean stopped = new AtomicBoolean();
    private final Random random = new Random(1);
    private final List<Failover> failovers = new ArrayList<>();
    private int longLeasesLost;

    /** Holds the store's time under the old leader and under the new one. */
    private record Failover(long before, long after) {
    }

    @Test
    void balsaGrantsALockOnceAndRefusesOlderTokens(@TempDir Path dir) throws Exception {
        try (LockStore store = new BalsaGroup(dir)) {
            run(store);
        }
        for (LockHistory history : histories) {
            assertEquals(List.of(), history.doubleGrants(), () -> history.grants.toString());
            assertEquals(0, history.tokensNotRising.get() + history.staleAccepted.get(), history::toString);
            assertTrue(history.staleRefused.get() > 0, history::toString);
        }
        assertEquals(0, longLeasesLost);
    }

    @Test
    void redisWithAReplicaGrantsALockTwice(@TempDir Path dir) throws Exception {
        try (LockStore store = new RedisPair(dir)) {
            run(store);
        }
        assertTrue(histories.stream().anyMatch(history -> !history.doubleGrants().isEmpty()), histories::toString);
        assertTrue(histories.stream().anyMatch(history -> history.tokensNotRising.get() > 0), histories::toString);
    }

    private void run(LockStore store) throws Exception {
        try (LockClient java = new LockClient.OfRedisson(store.ports());
             LockClient python = new LockClient.OfRedisPy()) {
            for (int i = 0; i < CONTENDERS; i++) {
                start(store, new LockClient.OfRedisson(store.ports()), redisson);
                start(store, new LockClient.OfRedisPy(), redisPy);
            }
            for (int kill = 0; kill < KILLS; kill++) {
                awaitGrants();
                final String ofJava = takeLongLease(store, java);
                final String ofPython = takeLongLease(store, python);
                final long before = LockContender.now(store, random);
                store.killLeader(kill % 2 == 0 ? Duration.ZERO : LockContender.LEASE);
                failovers.add(new Failover(before, LockContender.now(store, random)));
                contest(store, java, ofJava);
                contest(store, python, ofPython);
                store.recover();
            }
            awaitGrants();
            stopped.set(true);
            for (Future<?> contender : contenders) {
                contender.get();
            }
        } finally {
            contenders.forEach(contender -> contender.cancel(true));
            clients.forEach(LockClient::close);
        }
        System.out.println(store.getClass().getSimpleName() + ": " + KILLS + " leaders killed, "
            + leasesAcrossFailovers() + " contested leases ran across a failover; " + longLeasesLost + " of "
            + 2 * KILLS + " long leases lost");
        histories.forEach(System.out::println);
    }

    /** Takes a new lock whose lease outlasts a failover on any machine, and returns its name. */
    private String takeLongLease(LockStore store, LockClient client) throws Exception {
        final List<String> tried = new ArrayList<>();
        LockStore.await("a free lock", () -> {
            tried.add("long" + random.nextLong());
            return client.tryLock(store.clientPort(), tried.getLast(), LONG_LEASE).isPresent();
        });
        return tried.getLast();
    }

    private void contest(LockStore store, LockClient client, String name) throws Exception {
        LockStore.await("an answer on " + name, () -> {
            if (client.tryLock(store.clientPort(), name, LONG_LEASE).isPresent()) {
                longLeasesLost++;
            }
            return true;
        });
    }

    private void start(LockStore store, LockClient client, LockHistory history) {
        clients.add(client);
        final LockContender contender = new LockContender(store, client, history, new Random(random.nextLong()));
        final FutureTask<?> task = new FutureTask<>(() -> {
            contender.compete(stopped);
            return null;
        });
        contenders.add(task);
        Thread.ofPlatform().daemon().start(task);
    }

    private void awaitGrants() throws Exception {
        final long ofRedisson = redisson.holderWrites.get();
        final long ofRedisPy = redisPy.holderWrites.get();
        LockStore.await("a new holder of each lock", () -> {
            for (Future<?> contender : contenders) {
                if (contender.isDone()) {
                    contender.get(); // throws what ended it
                }
            }
            return redisson.holderWrites.get() > ofRedisson && redisPy.holderWrites.get() > ofRedisPy;
        });
    }

    private long leasesAcrossFailovers() {
        return failovers.stream()
            .flatMap(gap -> histories.stream().filter(history -> history.wasHeldThroughout(gap.before, gap.after)))
            .count();
    }
}
