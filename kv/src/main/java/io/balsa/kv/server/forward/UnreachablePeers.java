package io.balsa.kv.server.forward;

import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

import io.balsa.kv.resp.DeniedException;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.OtherClusterException;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.GuardedLogger;

/**
 * Tracks the outages of peers' client ports, and explains their likely cause. It logs a lasting outage once, and once
 * more when that outage ends. The class is thread-safe.
 */
final class UnreachablePeers {
    /** An outage that was not logged is forgotten after this time without a failure. */
    private static final long GAP_NS = Duration.ofSeconds(10).toNanos();

    /** Holds the times of the first and the latest failure at one address, and their likely cause. */
    private record Outage(long sinceNs, long lastNs, String cause, boolean isLogged) {
    }

    private final Map<HostPort, Outage> outages = new HashMap<>();
    private final String consequence;
    private final long graceNs;
    private final BiConsumer<System.Logger.Level, String> log;

    /**
     * Creates a tracker that logs an outage only after {@code grace}, in which Raft notices a peer that has merely
     * stopped. The warning ends with {@code consequence}, which tells the operator what the outage does.
     */
    UnreachablePeers(String consequence, Duration grace) {
        this(consequence, grace, GuardedLogger.of("io.balsa.kv.server.RespServer")::log);
    }

    UnreachablePeers(String consequence, Duration grace, BiConsumer<System.Logger.Level, String> log) {
        this.consequence = consequence;
        this.graceNs = grace.toNanos();
        this.log = log;
    }

    /**
     * Records a failed attempt to reach {@code peer}, and returns a text that names peer, port and likely cause. It
     * logs the outage once, when that has lasted for the grace period, or at once for a denial or another cluster.
     *
     * @param wasHurried whether a deadline left the attempt little time. A timeout then keeps the cause of the outage's
     *                   earlier failure
     */
    synchronized String failed(int peer, HostPort address, IOException failure, boolean wasHurried, long nowNs) {
        outages.values().removeIf(outage -> !outage.isLogged && nowNs - outage.lastNs > GAP_NS);
        final Outage before = outages.getOrDefault(address, new Outage(nowNs, nowNs, cause(failure), false));
        final String cause = wasHurried && failure instanceof SocketTimeoutException ? before.cause : cause(failure);
        final String text = "node " + peer + " cannot be reached at TCP " + address + " (" + cause + ")";
        final boolean isDue = failure instanceof DeniedException || failure instanceof OtherClusterException
            || nowNs - before.sinceNs >= graceNs;
        if (isDue && !before.isLogged) {
            log.accept(System.Logger.Level.WARNING, text + "; " + consequence);
        }
        outages.put(address, new Outage(before.sinceNs, nowNs, cause, isDue || before.isLogged));
        return text;
    }

    /** Tells whether {@code address} has an outage that {@code failed} has logged, and that has not ended. */
    synchronized boolean lasts(HostPort address) {
        final Outage outage = outages.get(address);
        return outage != null && outage.isLogged;
    }

    /** Ends the outage at {@code address}, if any, and logs the recovery if the outage was logged. */
    synchronized void reached(int peer, HostPort address) {
        final Outage outage = outages.remove(address);
        if (outage != null && outage.isLogged) {
            log.accept(System.Logger.Level.INFO, "node " + peer + " is reached again at TCP " + address);
        }
    }

    /** Describes {@code failure} in one line, with advice for an unknown host, a timeout or a socket error. */
    private static String cause(IOException failure) {
        final String reason = Causes.of(failure).replaceAll("\\p{Cntrl}", " ");
        // A switch over types would generate a class at its first use, which is during a failover.
        if (failure instanceof UnknownHostException) {
            return "the name is unknown here: check DNS and its --advertise";
        }
        if (failure instanceof SocketTimeoutException) {
            return reason + ": if it runs, check for a firewall that drops this port, its --advertise and its load";
        }
        return failure instanceof SocketException
            ? reason + ": if it runs, check for a firewall that rejects this port, its --resp-bind and --advertise"
            : reason;
    }
}
