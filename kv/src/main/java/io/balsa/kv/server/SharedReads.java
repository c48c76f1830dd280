package io.balsa.kv.server;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

import io.balsa.kv.server.LocalRoute.Permission;
import io.balsa.raft.Reading;

/**
 * Asks the replica once for all reads that came before the question, of whatever connection. Not for several threads.
 */
final class SharedReads {
    private final Replica replica;
    private final SequencedMap<Reading, Permission> next = new LinkedHashMap<>();

    SharedReads(Replica replica) {
        this.replica = replica;
    }

    /** The answer to the next question of this kind. */
    Permission next(Reading reading) {
        return next.computeIfAbsent(reading, Permission::new);
    }

    /** Asks, if there was a read since the last question. */
    void ask() {
        while (!next.isEmpty()) {
            next.pollFirstEntry().getValue().ask(replica); // a read that comes from here on may need a later index
        }
    }
}
