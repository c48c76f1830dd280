package io.balsa.raft.testkit.contract;

import java.util.concurrent.TimeUnit;

/** Holds how long a suite waits for an event that must happen. {@code -Dtest.patience=SECONDS} sets it. */
final class Patience {
    static final long NANOS = TimeUnit.SECONDS.toNanos(Long.getLong("test.patience", 60));

    private Patience() {
    }
}
