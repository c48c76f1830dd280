package io.balsa.monitor;

import java.time.Instant;

import io.balsa.raft.RaftMetrics;
import io.balsa.raft.RaftStatus;

/** Holds a reading of a node and the one before it, about a second earlier. */
record Sample(Instant at, RaftMetrics now, RaftMetrics before, Health health) {
    RaftStatus status() {
        return now.status();
    }
}
