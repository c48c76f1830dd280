package io.balsa.kv.server.route;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

import io.balsa.kv.server.Replica;
import io.balsa.raft.Reading;

/**
 * Batches the read index requests of one socket loop's connections, so that all waiting reads of one consistency share
 * one request. The class is not thread-safe.
 */
public final class SharedReads {
    private final Replica replica;
    private final SequencedMap<Reading, ReadBarrier> next = new LinkedHashMap<>();

    public SharedReads(Replica replica) {
        this.replica = replica;
    }

    /** Returns the barrier that the next {@link #ask} submits for {@code reading}, and creates it if there is none. */
    ReadBarrier next(Reading reading) {
        return next.computeIfAbsent(reading, ReadBarrier::new);
    }

    /**
     * Submits each barrier that was created since the last call to the replica, without waiting. Later reads get new
     * barriers.
     */
    public void ask() {
        while (!next.isEmpty()) {
            next.pollFirstEntry().getValue().ask(replica); // a read that comes from here on may need a later index
        }
    }
}
