package io.balsa.mapreduce.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;

import io.balsa.raft.RaftStatus;
import org.junit.jupiter.api.Test;

final class SnapshotRetryTest {
    private int attempts;
    private long nowNs;
    private final SnapshotRetry retry = new SnapshotRetry(() -> attempts++);

    @Test
    void aFailedSnapshotIsRepeatedAfterEachPauseUntilOneSucceeds() {
        final Optional<String> full = Optional.of("no space");
        assertEquals(0, attemptsAfterAPause(false, Optional.empty()));
        assertEquals(1, attemptsAfterAPause(false, full));
        assertEquals(1, attemptsAfterAPause(true, full));
        assertEquals(2, attemptsAfterAPause(false, full));
        assertEquals(2, attemptsAfterAPause(false, Optional.empty()));
    }

    private int attemptsAfterAPause(boolean writing, Optional<String> failure) {
        for (int tick = 0; tick <= 10; tick++) {
            retry.poll(new RaftStatus.Snapshots(0, 1, 0, 0, writing, 0, 0, failure), nowNs);
            nowNs += SnapshotRetry.PAUSE_NS / 10;
        }
        return attempts;
    }
}
