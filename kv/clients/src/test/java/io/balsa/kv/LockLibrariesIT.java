package io.balsa.kv;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.redis.lettuce.Bucket4jLettuce;
import io.lettuce.core.RedisClient;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.data.redis.RedisIndexedSessionRepository;
import org.springframework.session.data.redis.RedisSessionRepository;

/** Uses the locks, sessions and rate limiters of common libraries, unchanged, through a follower. */
@Tag("clients")
class LockLibrariesIT {
    private static final Duration LEASE = Duration.ofMinutes(10);

    private static LockStore store;
    private static int port;
    private static LettuceConnectionFactory connections;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        store = LockStore.chosen(dir);
        port = store.clientPort();
        connections = new LettuceConnectionFactory("127.0.0.1", port);
        connections.start();
    }

    @AfterAll
    static void stop() {
        connections.destroy();
        store.close();
    }

    @ParameterizedTest
    @EnumSource
    void springsRegistryPassesALockToAWaiter(RedisLockRegistry.RedisLockType type) throws Exception {
        final RedisLockRegistry first = new RedisLockRegistry(connections, type.name(), LEASE);
        final RedisLockRegistry second = new RedisLockRegistry(connections, type.name(), LEASE);
        try {
            first.setRedisLockType(type);
            second.setRedisLockType(type);
            assertTrue(first.obtain("a").tryLock());
            assertFalse(second.obtain("a").tryLock(200, MILLISECONDS));
            final Future<Void> waiter = CompletableFuture.runAsync(second.obtain("a")::lock);
            first.renewLock("a");
            first.obtain("a").unlock();
            waiter.get();
            assertFalse(first.obtain("a").tryLock());
        } finally {
            first.destroy();
            second.destroy();
        }
    }

    @Test
    void springSessionKeepsRenamesAndDeletesSessions() {
        final RedisTemplate<String, Object> template = new RedisTemplate<>();
        template.setConnectionFactory(connections);
        template.setKeySerializer(RedisSerializer.string());
        template.setHashKeySerializer(RedisSerializer.string());
        template.afterPropertiesSet();
        final SessionRepository<?> plain = new RedisSessionRepository(template);
        final String id = logIn(plain);
        plain.deleteById(id);
        assertNull(plain.findById(id));

        final FindByIndexNameSessionRepository<?> indexed = new RedisIndexedSessionRepository(template);
        final String indexedId = logIn(indexed);
        assertEquals(Set.of(indexedId), indexed.findByPrincipalName("ada").keySet());
        indexed.deleteById(indexedId);
        assertEquals(Map.of(), indexed.findByPrincipalName("ada"));
    }

    private static <S extends Session> String logIn(SessionRepository<S> sessions) {
        final S session = sessions.createSession();
        session.setAttribute("cart", 3);
        sessions.save(session);
        final String anonymous = session.getId();
        session.changeSessionId();
        session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "ada");
        sessions.save(session);
        assertNull(sessions.findById(anonymous));
        assertEquals(3, sessions.findById(session.getId()).<Integer>getAttribute("cart"));
        return session.getId();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shedLockAdmitsOneRunAtATime(boolean byScripts) {
        final LockProvider locks = new RedisLockProvider.Builder(connections).safeUpdate(byScripts).build();
        final LockConfiguration job = new LockConfiguration(Instant.now(), "job" + byScripts, LEASE, Duration.ZERO);
        final SimpleLock held = locks.lock(job).orElseThrow().extend(LEASE, Duration.ZERO).orElseThrow();
        assertTrue(locks.lock(job).isEmpty());
        held.unlock();
        assertTrue(locks.lock(job).isPresent());
    }

    @Test
    void bucket4jHandsOutItsCapacity() {
        try (RedisClient client = RedisClient.create("redis://127.0.0.1:" + port)) {
            final BucketConfiguration ten = BucketConfiguration.builder()
                .addLimit(limit -> limit.capacity(10).refillIntervally(10, LEASE)).build();
            final Bucket bucket = Bucket4jLettuce.casBasedBuilder(client).build().getProxy(new byte[] {'b'}, () -> ten);
            assertEquals(10, IntStream.range(0, 30).parallel().filter(i -> bucket.tryConsume(1)).count());
        }
    }

    @Test
    void redisPyLocks() throws Exception {
        Interpreters.python("lock_features.py", List.of(Integer.toString(port))).run().expect(0);
    }

    @Test
    void redlockAndRateLimiterFlexible() throws Exception {
        Interpreters.node("locks.js", List.of(Integer.toString(port))).run().expect(0);
    }
}
