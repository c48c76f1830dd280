package io.balsa.kv;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;

import io.balsa.harness.Poll;
import io.balsa.kv.server.RespSocket;

/** Runs the processes of a replicated store for the tests of locks, and makes its leader fail. */
interface LockStore extends AutoCloseable {
    Duration PATIENCE = Poll.PATIENCE.multipliedBy(2);

    /** Starts Balsa, or with {@code -Dstore=redis} the redis-server that shows what a test should expect. */
    static LockStore chosen(Path dir) throws Exception {
        return "redis".equals(System.getProperty("store")) ? new RedisPair(dir) : new BalsaGroup(dir);
    }

    List<Integer> ports();

    /** Returns a port that takes writes: that of a follower where followers forward them. */
    int clientPort() throws IOException;

    /** Keeps the followers from replicating for a time, then kills the leader with SIGKILL and awaits the next. */
    void killLeader(Duration stall) throws Exception;

    /** Starts the killed process again and waits until it has caught up. */
    void recover() throws Exception;

    /** Returns a Lua expression that gives the holder of the lock {@code KEYS[1]} its fencing token. */
    String tokenExpression();

    /** Returns a command that sets a key to the token if that is the lock's newest, and otherwise answers REVISION. */
    String[] fencedWrite(String lock, String token, String key);

    @Override
    void close();

    /** Polls until the condition holds; a refused connection counts as not yet. */
    static void await(String what, Callable<Boolean> condition) {
        final AtomicReference<IOException> last = new AtomicReference<>();
        new Poll(Duration.ofMillis(20), () -> "the last failure was " + last).until(() -> {
            try {
                return condition.call();
            } catch (IOException e) {
                last.set(e);
                return false;
            } catch (Exception e) {
                throw new AssertionError("the wait for " + what + " failed", e);
            }
        }, PATIENCE, what + " did not come");
    }

    static Object ask(int port, String... words) throws IOException {
        try (RespSocket socket = new RespSocket(port)) {
            return socket.ask(words);
        }
    }
}
