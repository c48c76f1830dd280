package io.balsa.benchmarks.drill;

import java.util.concurrent.TimeUnit;

/**
 * Estimates until when one process may keep leading with a slow disk or a hung machine, because it has handed over for
 * a stall before. The estimate assumes that each fault which can cause such a hand-over did so at its end.
 */
final class HandOverWait {
    private static final long FIRST_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long MAX_NS = TimeUnit.MINUTES.toNanos(5);

    private long waitNs;
    private long endNs;

    void onFaultEnded(long nowNs) {
        waitNs = Math.clamp(2 * waitNs, FIRST_NS, MAX_NS);
        endNs = nowNs + waitNs;
    }

    boolean mayLastAt(long nowNs) {
        return nowNs < endNs;
    }
}
