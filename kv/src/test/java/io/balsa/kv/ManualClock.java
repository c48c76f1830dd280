package io.balsa.kv;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

import io.balsa.harness.Poll;
import io.balsa.kv.client.ClientCalls;
import io.balsa.kv.resp.CallClock;
import io.balsa.kv.resp.Connector;
import io.balsa.kv.resp.HostPort;

/**
 * Moves only by the pauses between attempts, and by the waits that the test lets expire. A call therefore reaches its
 * deadline after the same attempts on every machine.
 */
public final class ManualClock implements CallClock {
    /** A short real pause leaves the processors to the threads that the next attempt needs. */
    private static final long REAL_PAUSE_NS = 1_000_000;

    private final AtomicLong nowNs = new AtomicLong();
    private final AtomicLong longestWaitNs = new AtomicLong();
    private volatile BooleanSupplier expires = () -> false;

    /** Returns a deadline by the system's clock that a wait reaches only if it hangs. */
    public static long patientDeadlineNs() {
        return SYSTEM.nowNs() + Poll.PATIENCE.toNanos();
    }

    /** Returns a client whose calls go by this clock. */
    public KvClient client(List<String> addresses, Duration timeout) {
        return new KvClient(
            new ClientCalls(addresses.stream().map(HostPort::parse).toList(), timeout, this, Connector.PLAIN));
    }

    /** Asks the condition before each wait. Where it holds, the clock jumps to the deadline and the wait ends. */
    public void expireWaits(BooleanSupplier condition) {
        expires = condition;
    }

    public void expireNextWait() {
        final AtomicBoolean isFirst = new AtomicBoolean(true);
        expireWaits(() -> isFirst.getAndSet(false));
    }

    /** Returns the longest time that a wait was allowed since the last call. */
    public long takeLongestWaitNs() {
        return longestWaitNs.getAndSet(0);
    }

    @Override
    public long nowNs() {
        return nowNs.get();
    }

    @Override
    public void pause(long durationNs) {
        final long endNs = nowNs() + durationNs;
        SYSTEM.pause(Math.min(durationNs, REAL_PAUSE_NS));
        nowNs.accumulateAndGet(endNs, Math::max);
    }

    @Override
    public long toSystemNs(long deadlineNs) {
        longestWaitNs.accumulateAndGet(deadlineNs - nowNs(), Math::max);
        if (!expires.getAsBoolean()) {
            return SYSTEM.nowNs() + Poll.NEVER.toNanos();
        }
        nowNs.accumulateAndGet(deadlineNs, Math::max);
        return SYSTEM.nowNs();
    }
}
