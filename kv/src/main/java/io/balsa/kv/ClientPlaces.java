package io.balsa.kv;

import java.util.Optional;

import io.balsa.monitor.shared.Descriptors;

/**
 * Fits the number of clients to the file descriptors of the process, so that they never take those of the log.
 *
 * @param notice what the operator should know where fewer are admitted than were asked for
 */
record ClientPlaces(int count, Optional<String> notice) {
    /** For the log, snapshots, the HTTP port and idle connections to other nodes. */
    private static final int RESERVE = 256;
    /** A follower passes a client's request on over a second connection. */
    private static final int EACH = 2;
    private static final int FEWEST = 8;

    static ClientPlaces of(int wanted, Optional<Descriptors> descriptors) {
        return descriptors.map(known -> of(wanted, known)).orElse(new ClientPlaces(wanted, Optional.empty()));
    }

    private static ClientPlaces of(int wanted, Descriptors descriptors) {
        final long fitting = Math.max(FEWEST, (descriptors.limit() - descriptors.open() - RESERVE) / EACH);
        if (fitting >= wanted) {
            return new ClientPlaces(wanted, Optional.empty());
        }
        final long enough = 2 * Long.highestOneBit(descriptors.open() + RESERVE + (long) EACH * wanted);
        return new ClientPlaces((int) fitting, Optional.of("this node admits " + fitting + " clients instead of "
            + wanted + ", since it may open only " + descriptors.limit() + " files; raise the limit to " + enough
            + " (ulimit -n, or LimitNOFILE of systemd)"));
    }
}
