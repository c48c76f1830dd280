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
import io.balsa.raft.spi.Causes;
import io.balsa.raft.spi.GuardedLogger;

/** Explains why the client port of a peer is out of reach, and logs its loss and its return once each. Any thread. */
final class UnreachablePeers {
    /** Failures that lie further apart belong to different outages. */
    private static final long GAP_NS = Duration.ofSeconds(10).toNanos();

    private record Outage(long sinceNs, long lastNs, String cause, boolean isLogged) {
    }

    private final Map<HostPort, Outage> outages = new HashMap<>();
    private final String consequence;
    private final long graceNs;
    private final BiConsumer<System.Logger.Level, String> log;

    /** Logs an outage after {@code grace}, in which Raft notices a peer that has merely stopped. */
    UnreachablePeers(String consequence, Duration grace) {
        this(consequence, grace, GuardedLogger.of("io.balsa.kv.server.RespServer")::log);
    }

    UnreachablePeers(String consequence, Duration grace, BiConsumer<System.Logger.Level, String> log) {
        this.consequence = consequence;
        this.graceNs = grace.toNanos();
        this.log = log;
    }

    /**
     * Notes a failed attempt, and returns peer, port and likely cause in words.
     *
     * @param wasHurried whether a deadline left the attempt so little time that an earlier failure tells more
     */
    synchronized String failed(int peer, HostPort address, IOException failure, boolean wasHurried, long nowNs) {
        outages.values().removeIf(outage -> !outage.isLogged && nowNs - outage.lastNs > GAP_NS);
        final Outage before = outages.getOrDefault(address, new Outage(nowNs, nowNs, cause(failure), false));
        final String cause = wasHurried && failure instanceof SocketTimeoutException ? before.cause : cause(failure);
        final String text = "node " + peer + " cannot be reached at TCP " + address + " (" + cause + ")";
        final boolean isDue = failure instanceof DeniedException || nowNs - before.sinceNs >= graceNs;
        if (isDue && !before.isLogged) {
            log.accept(System.Logger.Level.WARNING, text + "; " + consequence);
        }
        outages.put(address, new Outage(before.sinceNs, nowNs, cause, isDue || before.isLogged));
        return text;
    }

    /** Tells whether an outage has outlasted the grace period. */
    synchronized boolean lasts(HostPort address) {
        final Outage outage = outages.get(address);
        return outage != null && outage.isLogged;
    }

    synchronized void reached(int peer, HostPort address) {
        final Outage outage = outages.remove(address);
        if (outage != null && outage.isLogged) {
            log.accept(System.Logger.Level.INFO, "node " + peer + " is reached again at TCP " + address);
        }
    }

    private static String cause(IOException failure) {
        final String reason = Causes.of(failure).replaceAll("\\p{Cntrl}", " ");
        return switch (failure) {
            case UnknownHostException unknown -> "the name is unknown here: check DNS and its --advertise";
            case SocketTimeoutException silence ->
                reason + ": if it runs, check for a firewall that drops this port, and its --advertise";
            case SocketException refusal ->
                reason + ": if it runs, check for a firewall that rejects this port, its --resp-bind and --advertise";
            default -> reason;
        };
    }
}
