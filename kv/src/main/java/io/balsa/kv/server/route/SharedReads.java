package io.balsa.kv.server.route;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

import io.balsa.kv.server.Replica;
import io.balsa.raft.Reading;

/**
 * Asks the replica once for all reads that came before the question, of whatever connection. Not for several threads.
 */
public final class SharedReads {
    private final Replica replica;
    private final SequencedMap<Reading, ReadBarrier> next = new LinkedHashMap<>();

    public SharedReads(Replica replica) {
        this.replica = replica;
    }

    /** The answer to the next question of this kind. */
    ReadBarrier next(Reading reading) {
        return next.computeIfAbsent(reading, ReadBarrier::new);
    }

    /** Asks, if there was a read since the last question. */
    public void ask() {
        while (!next.isEmpty()) {
            next.pollFirstEntry().getValue().ask(replica); // a read that comes from here on may need a later index
        }
    }
}
