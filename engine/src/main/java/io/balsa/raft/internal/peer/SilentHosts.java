package io.balsa.raft.internal.peer;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

import io.balsa.raft.internal.thread.NodeLog;

/**
 * Logs one warning when another host stops answering, so that the groups with a member there need not log one each. A
 * group reports its missing member itself only if no outage {@link #explains} it, as when the member is still missing a
 * minute after its host's return. This class is thread-safe.
 */
public final class SilentHosts {
    /** A group waits at least this long for a follower, since only then a dead host is known to be silent. */
    static final long MIN_SILENCE_NS = 3_000_000_000L;

    /** A host that has returned gets this time to start its members. */
    private static final long GRACE_NS = 60_000_000_000L;
    /** An outage is forgotten when no group has asked for this long, as after the host's retirement. */
    private static final long FORGET_NS = 10 * GRACE_NS;

    private final IntPredicate isHeard;
    private final LongSupplier clock;
    private final NodeLog log;
    private final Map<Integer, Outage> outages = new TreeMap<>();

    private static final class Outage {
        /** The host's id and address, as the log shows them. */
        final String host;
        final long foundNs;
        /** When a group last found the host silent. */
        long askedNs;
        boolean isLogged;
        /** Whether {@code logOutages} has logged the host's return, which it did at {@code overNs}. */
        boolean isOver;
        long overNs;

        Outage(String host, long foundNs) {
            this.host = host;
            this.foundNs = foundNs;
        }
    }

    /**
     * Creates a record without outages.
     *
     * @param isHeard tells whether the host with this id has sent something within about a second
     */
    public SilentHosts(IntPredicate isHeard, LongSupplier clock, NodeLog log) {
        this.isHeard = isHeard;
        this.clock = clock;
        this.log = log;
    }

    /**
     * Returns whether the host of a missing member is silent. If so, it records or renews an outage for
     * {@code logOutages}.
     */
    synchronized boolean reportIfSilent(int id, String address) {
        if (isHeard.test(id)) {
            return false;
        }
        Outage outage = outages.get(id);
        if (outage == null || outage.isOver) {
            outage = new Outage("host " + id + (address.isEmpty() ? "" : " at " + address), clock.getAsLong());
            outages.put(id, outage);
        }
        outage.askedNs = clock.getAsLong();
        return true;
    }

    /**
     * Returns whether an outage of host {@code id} explains a missing member. That is so if the host is silent, or if
     * {@code logOutages} has yet to forget its last outage. A silent host is recorded as by {@code reportIfSilent}.
     */
    synchronized boolean explains(int id, String address) {
        return reportIfSilent(id, address) || outages.containsKey(id);
    }

    /**
     * Logs each outage once, {@code heldNs} or more after it was found, even if the host has returned by then. It logs
     * the end once the host is heard again. Call it at intervals.
     */
    public synchronized void logOutages(long heldNs) {
        if (outages.isEmpty()) {
            return;
        }
        final long nowNs = clock.getAsLong();
        outages.forEach((id, outage) -> {
            if (!outage.isLogged && nowNs - outage.foundNs >= heldNs) {
                log.warn(outage.host + " has not answered for seconds. Its groups go on where they have a majority"
                    + " without it. Check its process and the network to it");
                outage.isLogged = true;
            }
            if (outage.isLogged && !outage.isOver && isHeard.test(id)) {
                log.info(outage.host + " answers again");
                outage.isOver = true;
                outage.overNs = nowNs;
            }
        });
        outages.values()
            .removeIf(outage -> outage.isOver ? nowNs - outage.overNs >= GRACE_NS : nowNs - outage.askedNs > FORGET_NS);
    }
}
