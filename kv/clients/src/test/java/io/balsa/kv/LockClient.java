package io.balsa.kv;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

import io.balsa.harness.Child;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Takes and releases one lock through a library. An {@link IOException} means that the outcome is unknown. */
interface LockClient extends AutoCloseable {
    /** Tries once, as a new owner, and returns the owner's name as it stands in the lock's key. */
    Optional<String> tryLock(int port, String name, Duration lease) throws IOException, InterruptedException;

    /** Releases the lock that was last granted. */
    void unlock() throws IOException, InterruptedException;

    @Override
    void close();

    /** Uses {@code RLock}, with one client for each node. */
    final class OfRedisson implements LockClient {
        private final Map<Integer, RedissonClient> clients = new HashMap<>();
        private RLock lock;
        private long threadId;

        OfRedisson(List<Integer> ports) {
            for (int port : ports) {
                final Config config = new Config().setNettyThreads(1).setThreads(1);
                config.useSingleServer().setAddress("redis://127.0.0.1:" + port).setConnectionMinimumIdleSize(1)
                    .setRetryAttempts(0);
                clients.put(port, Redisson.create(config));
            }
        }

        @Override
        public Optional<String> tryLock(int port, String name, Duration lease)
            throws IOException, InterruptedException {
            lock = clients.get(port).getLock(name);
            final boolean granted = await(lock.tryLockAsync(0, lease.toMillis(), MILLISECONDS, ++threadId));
            return granted ? Optional.of(clients.get(port).getId() + ":" + threadId) : Optional.empty();
        }

        @Override
        public void unlock() throws IOException, InterruptedException {
            await(lock.unlockAsync(threadId));
        }

        private static <T> T await(Future<T> call) throws IOException, InterruptedException {
            try {
                return call.get();
            } catch (ExecutionException e) {
                throw new IOException(e.getCause());
            }
        }

        @Override
        public void close() {
            clients.values().forEach(RedissonClient::shutdown);
        }
    }

    /** Uses {@code Redis.lock()} in a Python process. */
    final class OfRedisPy implements LockClient {
        private final Child python;

        OfRedisPy() throws IOException {
            python = Interpreters.python("lock_client.py", List.of()).start();
        }

        @Override
        public Optional<String> tryLock(int port, String name, Duration lease) throws IOException {
            return Optional.of(ask("lock " + port + " " + name + " " + lease.toMillis())).filter(s -> !s.isEmpty());
        }

        @Override
        public void unlock() throws IOException {
            ask("unlock");
        }

        private String ask(String request) throws IOException {
            assertTrue(python.isAlive(), "Python has ended; see stderr");
            python.send(request);
            final String line = python.output().readLine();
            if (line == null || line.startsWith("-")) {
                throw new IOException(line);
            }
            return line;
        }

        @Override
        public void close() {
            python.close();
        }
    }
}
