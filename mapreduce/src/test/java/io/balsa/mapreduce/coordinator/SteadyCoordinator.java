package io.balsa.mapreduce.coordinator;

import java.time.Duration;

import io.balsa.harness.Poll;

/** Starts a coordinator whose group keeps its leader through a pause of the JVM. */
public final class SteadyCoordinator {
    /** A new group waits this long for its first election. */
    private static final Duration ELECTION_TIMEOUT = Poll.PATIENCE.dividedBy(20);

    private SteadyCoordinator() {
    }

    public static CoordinatorNode start(CoordinatorNode.Options options) {
        return CoordinatorNode.start(options, machine -> machine, ELECTION_TIMEOUT);
    }
}
