package io.balsa.raft;

import java.time.Duration;

/** Holds the limit of a wait for the engine's own tests, which are built without the harness. */
public final class Patience {
    public static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("test.patience", 60));

    private Patience() {
    }
}
