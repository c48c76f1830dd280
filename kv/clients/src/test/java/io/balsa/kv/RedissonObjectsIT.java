package io.balsa.kv;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.Redisson;
import org.redisson.api.RBlockingQueue;
import org.redisson.api.RCountDownLatch;
import org.redisson.api.RFencedLock;
import org.redisson.api.RLock;
import org.redisson.api.RMapCache;
import org.redisson.api.RPermitExpirableSemaphore;
import org.redisson.api.RRateLimiter;
import org.redisson.api.RReadWriteLock;
import org.redisson.api.RSemaphore;
import org.redisson.api.RateType;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Uses Redisson's locks and other scripted objects, through one node and through Sentinel. */
@Tag("clients")
@ParameterizedClass
@ValueSource(strings = {"node", "sentinel"})
@SuppressWarnings("LockNotBeforeTry") // the moment of each release is under test
class RedissonObjectsIT {
    /** Outlasts the test, so only the message of the release can wake a waiter. */
    private static final long LEASE_SECONDS = 600;
    private static final long OTHER_THREAD = 1_000_000;

    private static LockStore store;
    private static RedissonClient client;

    @Parameter
    String route;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        store = new BalsaGroup(dir);
    }

    @BeforeParameterizedClassInvocation
    static void connect(String route) throws IOException {
        final Config config = new Config().setNettyThreads(2).setLockWatchdogTimeout(9_000);
        final String address = "redis://127.0.0.1:" + store.clientPort();
        if (route.equals("node")) {
            config.useSingleServer().setAddress(address).setTimeout(30_000);
        } else {
            config.useSentinelServers().setMasterName("mymaster").addSentinelAddress(address).setTimeout(30_000);
        }
        client = Redisson.create(config);
        client.getKeys().flushall();
    }

    @AfterParameterizedClassInvocation
    static void disconnect() {
        client.shutdown();
    }

    @AfterAll
    static void stop() {
        store.close();
    }

    @Test
    void everyKindOfLockIsReentrantAndPassesToAWaiter() throws Exception {
        for (RLock lock : List.of(client.getLock("plain"), client.getFairLock("fair"), client.getSpinLock("spin"),
            client.getFencedLock("fenced"), client.getReadWriteLock("write").writeLock())) {
            lock.lock(LEASE_SECONDS, SECONDS);
            final Future<Void> waiter = lock.lockAsync(LEASE_SECONDS, SECONDS, OTHER_THREAD);
            lock.lock(LEASE_SECONDS, SECONDS);
            assertEquals(2, lock.getHoldCount(), lock.getName());
            lock.unlock();
            assertFalse(waiter.isDone(), lock.getName());
            lock.unlock();
            waiter.get();
            assertThrows(IllegalMonitorStateException.class, lock::unlock, lock.getName());
            assertTrue(lock.forceUnlock(), lock.getName());
        }
    }

    @Test
    void contendingThreadsLoseNoUpdate() throws Exception {
        final RLock lock = client.getLock("contended");
        final Callable<Void> increment = () -> {
            lock.lock(LEASE_SECONDS, SECONDS);
            client.getAtomicLong("sum").set(client.getAtomicLong("sum").get() + 1);
            lock.unlock();
            return null;
        };
        try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
            for (Future<Void> done : threads.invokeAll(Collections.nCopies(100, increment))) {
                done.get();
            }
        }
        assertEquals(100, client.getAtomicLong("sum").get());
    }

    @Test
    void theWatchdogRenewsALease() throws Exception {
        final RLock lock = client.getLock("watched");
        lock.lock();
        final long first = client.getBucket("watched").getExpireTime();
        LockStore.await("a renewal", () -> client.getBucket("watched").getExpireTime() > first);
        lock.unlock();
    }

    @Test
    void readersShareALockAndExcludeAWriter() throws Exception {
        final RReadWriteLock lock = client.getReadWriteLock("shared");
        assertTrue(lock.readLock().tryLock());
        assertTrue(lock.readLock().tryLockAsync(OTHER_THREAD).get());
        lock.readLock().unlock();
        assertFalse(lock.writeLock().tryLock());
        lock.readLock().unlockAsync(OTHER_THREAD).get();
        assertTrue(lock.writeLock().tryLock());
        lock.writeLock().unlock();
    }

    @Test
    void theNextHolderOfAnExpiredFencedLockGetsAHigherToken() throws Exception {
        final RFencedLock lock = client.getFencedLock("tokens");
        final long first = lock.tryLockAndGetToken(60, 1, SECONDS); // Redisson's lockAndGetToken ignores a lease
        assertTrue(CompletableFuture.supplyAsync(() -> lock.tryLockAndGetToken(60, 1, SECONDS)).get() > first);
    }

    @Test
    void semaphoresCountPermits() throws Exception {
        final RSemaphore semaphore = client.getSemaphore("semaphore");
        assertTrue(semaphore.trySetPermits(2));
        semaphore.acquire(2);
        final Future<Void> waiter = semaphore.acquireAsync();
        assertFalse(semaphore.tryAcquire());
        semaphore.release();
        waiter.get();
        assertEquals(0, semaphore.availablePermits());

        final RPermitExpirableSemaphore leased = client.getPermitExpirableSemaphore("leased");
        assertTrue(leased.trySetPermits(1));
        final String expired = leased.acquire(200, MILLISECONDS);
        final String held = leased.acquire(LEASE_SECONDS, SECONDS);
        assertFalse(leased.tryRelease(expired));
        assertTrue(leased.tryRelease(held));
    }

    @Test
    void aLatchOpensAtZero() throws Exception {
        final RCountDownLatch latch = client.getCountDownLatch("latch");
        assertTrue(latch.trySetCount(2));
        final Future<Void> waiter = latch.awaitAsync();
        latch.countDown();
        assertFalse(waiter.isDone());
        latch.countDown();
        waiter.get();
    }

    @Test
    void aRateLimiterRefusesAndRefills() {
        final RRateLimiter slow = client.getRateLimiter("slow");
        assertTrue(slow.trySetRate(RateType.OVERALL, 3, Duration.ofHours(1)));
        assertTrue(slow.tryAcquire(2));
        assertFalse(slow.tryAcquire(2));
        assertEquals(1, slow.availablePermits());

        final RRateLimiter fast = client.getRateLimiter("fast");
        assertTrue(fast.trySetRate(RateType.PER_CLIENT, 1, Duration.ofMillis(200)));
        fast.acquire();
        assertTrue(fast.tryAcquire(Duration.ofMinutes(1)));
    }

    @Test
    void aBlockingQueueHandsOverInOrder() throws Exception {
        final RBlockingQueue<String> queue = client.getBlockingQueue("queue");
        final Future<String> taker = queue.takeAsync();
        assertNull(queue.poll(1, SECONDS));
        queue.addAll(List.of("a", "b", "c"));
        assertEquals("a", taker.get());
        final List<String> rest = new ArrayList<>();
        queue.drainTo(rest);
        assertEquals(List.of("b", "c"), rest);
    }

    @Test
    void aMapCacheExpiresAndEvictsEntries() throws Exception {
        final RMapCache<String, String> cache = client.getMapCache("cache");
        cache.put("brief", "1", 200, MILLISECONDS);
        cache.put("kept", "2", LEASE_SECONDS, SECONDS, LEASE_SECONDS, SECONDS);
        assertEquals("2", cache.putIfAbsent("kept", "3"));
        assertTrue(cache.replace("kept", "2", "4"));
        LockStore.await("the expiry", () -> cache.get("brief") == null);
        assertEquals(Map.of("kept", "4"), cache.readAllMap());
        assertEquals("kept", cache.keySet().iterator().next());

        final RMapCache<Integer, Integer> small = client.getMapCache("small");
        small.setMaxSize(2);
        IntStream.range(0, 5).forEach(i -> small.fastPut(i, i));
        assertEquals(2, small.size());
    }
}
