package io.balsa.client.internal.port;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

import io.balsa.client.internal.Quota;
import io.balsa.client.internal.message.PortOperation;

/**
 * Decides when a port stops vouching for requests because its member's state machine seems to hang: calls have waited
 * for {@code diskStallTimeout}, the machine has served none, and the member does not lead. A leader compares itself
 * with the others and hands over if they do better, so under overload it keeps its clients.
 *
 * <p>Only {@link #onProgress} may be called from other threads than the port's.
 */
final class HangWatch {
    private final List<Quota> calls = new ArrayList<>(2);
    private final AtomicBoolean hasProgressed = new AtomicBoolean();
    private BooleanSupplier runsQuery = () -> false;
    private long limitNs = Long.MAX_VALUE;
    private boolean wereCallsWaiting;
    private long stillSinceNs;
    private boolean hangs;

    /** Watches the calls that {@code atMember} counts. Requests that wait at the port say nothing of the machine. */
    void watch(Quota atMember, Duration stallTimeout) {
        calls.add(atMember);
        limitNs = stallTimeout.toNanos();
    }

    /** Keeps the port vouching for queries while one runs. A copy of it would stall the next member as well. */
    void excuseQueriesWhile(BooleanSupplier isRunning) {
        runsQuery = isRunning;
    }

    /** Notes that the state machine has served a call. */
    void onProgress() {
        hasProgressed.setRelease(true);
    }

    /** Judges the machine, at each keep-alive. */
    void poll(boolean leads, long nowNs) {
        final boolean areCallsWaiting = calls.stream().anyMatch(quota -> quota.held() > 0);
        if (hasProgressed.getAndSet(false) || !areCallsWaiting || !wereCallsWaiting) {
            stillSinceNs = nowNs;
        }
        wereCallsWaiting = areCallsWaiting;
        hangs = !leads && nowNs - stillSinceNs >= limitNs;
    }

    /** Returns whether an unanswered request of this operation should go to another member too. */
    boolean holdsUp(int operation) {
        return hangs && (operation != PortOperation.QUERY.number() || !runsQuery.getAsBoolean());
    }
}
