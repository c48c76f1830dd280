package io.balsa.raft.testkit.internal.checks;

import java.util.Optional;

import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.LogEntry;

/** Checks that a node concludes that it is out only after a committed removal or replacement of its directory. */
public final class Removals {
    private Removals() {
    }

    /**
     * Requires a committed membership that lacks this server, or has given its id to another directory after this one.
     * The entry that named this directory may have been lost, so its own log counts too.
     *
     * @param own       the last entry of the server's log; null if there is none
     * @param committed the last committed entry; null if there is none
     */
    public static void requireProof(int server, long store, LogEntry own, LogEntry committed) {
        final long namedAt = namingIndex(server, store, own);
        boolean isSucceeded = false;
        boolean wasAbsent = false;
        boolean wasNamed = false;
        LogEntry entry = committed == null ? null : committed.configuration();
        while (entry != null) {
            final Optional<Long> named = Deciders.members(entry).find(server).map(Member::store);
            if (named.isEmpty()) {
                if (entry.index() >= namedAt) {
                    return;
                }
                wasAbsent = true;
            } else if (named.get() == store) {
                if (isSucceeded || wasAbsent) {
                    return;
                }
                wasNamed = true;
            } else {
                isSucceeded |= named.get() != Membership.ANY_STORE;
            }
            entry = entry.previous() == null ? null : entry.previous().configuration();
        }
        if (!wasAbsent || wasNamed) {
            throw new Violation("Who is out: n" + server + " takes itself for out, but no committed membership has"
                + " removed or replaced its directory");
        }
    }

    /** Returns the index of a log's newest membership if that lists this directory, else {@code Long.MAX_VALUE}. */
    private static long namingIndex(int server, long store, LogEntry last) {
        final LogEntry newest = last == null ? null : last.configuration();
        return newest != null && Deciders.members(newest).find(server).filter(seat -> seat.store() == store).isPresent()
            ? newest.index() : Long.MAX_VALUE;
    }
}
