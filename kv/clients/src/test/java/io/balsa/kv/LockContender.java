package io.balsa.kv;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Competes for a lock through random nodes. After each grant it writes with its own fencing token and with an earlier
 * holder's; then it releases the lock, or lets the lease run out as a stalled holder would.
 */
record LockContender(LockStore store, LockClient client, LockHistory history, Random random) {

    static final Duration LEASE = Duration.ofSeconds(3);
    private static final Duration PAUSE = Duration.ofMillis(40);
    private static final int GRANTS_PER_EXPIRY = 16;
    /** Returns the owner's expiry and token, or nothing. The shebang makes a replica of Redis refuse it. */
    private static final String INSPECT = """
        #!lua
        if redis.pcall('GET', KEYS[1]) ~= ARGV[1] and redis.pcall('HEXISTS', KEYS[1], ARGV[1]) ~= 1 then return {} end
        return {redis.call('PEXPIRETIME', KEYS[1]), TOKEN}
        """;

    void compete(AtomicBoolean stopped) throws Exception {
        while (!stopped.get()) {
            Thread.sleep(PAUSE);
            final long earlierToken = history.lastToken.get();
            final Answer time = insist(store, random, "TIME");
            try {
                final Optional<String> owner = client.tryLock(time.port, history.name, LEASE);
                if (owner.isPresent()) {
                    hold(owner.get(), time.millis(), earlierToken);
                }
            } catch (IOException e) {
                history.callErrors.incrementAndGet();
            }
        }
    }

    private void hold(String owner, long askedAt, long earlierToken) throws Exception {
        final List<?> held = (List<?>) insist(store, random, "EVAL", INSPECT.replace("TOKEN", store.tokenExpression()),
            "1", history.name, owner).reply;
        if (held.isEmpty()) { // expired or lost: the times around the call still bound the lease
            history.grants.add(new LockHistory.Grant(owner, now(store, random), askedAt + LEASE.toMillis()));
            return;
        }
        final long expiry = (Long) held.get(0);
        final long grantedAt = expiry - LEASE.toMillis();
        write((Long) held.get(1), earlierToken);
        final long now = now(store, random);
        assertTrue(askedAt <= grantedAt && grantedAt <= now,
            "a lease starts at " + grantedAt + ", outside its call from " + askedAt + " to " + now);
        final boolean releases = random.nextInt(GRANTS_PER_EXPIRY) > 0;
        history.grants.add(new LockHistory.Grant(owner, grantedAt, releases ? Math.min(now, expiry) : expiry));
        if (releases) {
            client.unlock();
        }
    }

    private void write(long token, long earlierToken) throws Exception {
        if (accepts(token)) {
            history.holderWrites.incrementAndGet();
        }
        if (token <= earlierToken) {
            history.tokensNotRising.incrementAndGet();
        }
        if (earlierToken > 0) {
            (accepts(earlierToken) ? history.staleAccepted : history.staleRefused).incrementAndGet();
        }
        history.lastToken.set(token);
    }

    private boolean accepts(long token) throws Exception {
        return insist(store, random,
            store.fencedWrite(history.name, Long.toString(token), history.name + ":data")).reply.equals("+OK");
    }

    static long now(LockStore store, Random random) throws Exception {
        return insist(store, random, "TIME").millis();
    }

    private record Answer(int port, Object reply) {
        long millis() {
            final List<?> time = (List<?>) reply;
            return Long.parseLong((String) time.get(0)) * 1000 + Long.parseLong((String) time.get(1)) / 1000;
        }
    }

    /** Sends a command that is safe to repeat, until a node gives a final answer. */
    private static Answer insist(LockStore store, Random random, String... words) throws Exception {
        final List<Answer> answers = new ArrayList<>();
        LockStore.await("an answer to " + words[0], () -> {
            final int port = store.ports().get(random.nextInt(store.ports().size()));
            final Object reply = LockStore.ask(port, words);
            if (reply instanceof String line && !line.equals("+OK") && !line.startsWith("-REVISION")) {
                throw new IOException(line);
            }
            return answers.add(new Answer(port, reply));
        });
        return answers.getFirst();
    }
}
