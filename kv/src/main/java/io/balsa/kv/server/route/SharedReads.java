package io.balsa.kv.server.route;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

import io.balsa.kv.server.Replica;
import io.balsa.raft.Reading;

/**
 * Asks the replica for one read index on behalf of the waiting reads of all connections. Not for several threads.
 */
public final class SharedReads {
    private final Replica replica;
    private final SequencedMap<Reading, ReadBarrier> next = new LinkedHashMap<>();

    public SharedReads(Replica replica) {
        this.replica = replica;
    }

    /** Returns the barrier that the next {@link #ask} serves for this kind of read. */
    ReadBarrier next(Reading reading) {
        return next.computeIfAbsent(reading, ReadBarrier::new);
    }

    /** Asks the replica, if a read has come since the last call. */
    public void ask() {
        while (!next.isEmpty()) {
            next.pollFirstEntry().getValue().ask(replica); // a read that comes from here on may need a later index
        }
    }
}
