package io.balsa.kv.server.forward;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.concurrent.TimeUnit;

import io.balsa.kv.resp.HostPort;

/**
 * Limits the attempts to connect to the leader after one has failed, so that their rate is independent of the number of
 * waiting clients. A success, another address or a new term lifts the limit. These connections log in as the node, so
 * a failure holds for all users alike. For any thread.
 */
final class ConnectPace {
    /** The time from the start of a failed attempt to the start of the next. */
    static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** How long a running attempt holds the others back. It may hang on a path that works again for new ones. */
    static final long MAX_TURN_NS = TimeUnit.MILLISECONDS.toNanos(500);

    record Attempt(HostPort address, long term, long startNs) {
    }

    /** Holds the latest attempt that has failed or follows a failure, and the time at which the next is due. */
    private record Outage(Attempt latest, IOException failure, long dueNs) {
        boolean covers(Attempt attempt) {
            return latest.term == attempt.term && latest.address.equals(attempt.address);
        }
    }

    /** Null while connections succeed. One is enough, since only the leader's address is in demand. */
    private Outage outage;

    /** Admits an attempt, or throws the last failure if it is too early for one. */
    synchronized Attempt begin(HostPort address, long term, long nowNs) throws IOException {
        final Attempt attempt = new Attempt(address, term, nowNs);
        if (outage != null && outage.covers(attempt)) {
            if (nowNs - outage.dueNs < 0) {
                throw outage.failure;
            }
            outage = new Outage(attempt, outage.failure, nowNs + MAX_TURN_NS);
        }
        return attempt;
    }

    /** Records a failure, whose cause is the socket's exception. A quick timeout shows only a caller's deadline. */
    synchronized void failed(Attempt attempt, IOException failure, long nowNs) {
        final boolean wasHurried =
            failure.getCause() instanceof SocketTimeoutException && nowNs - attempt.startNs < INTERVAL_NS;
        final boolean isLatest = outage == null || attempt.startNs - outage.latest.startNs >= 0;
        if (isLatest && (!wasHurried || (outage != null && outage.covers(attempt)))) {
            outage = new Outage(attempt, failure, attempt.startNs + INTERVAL_NS);
        }
    }

    synchronized void reached(HostPort address) {
        if (outage != null && outage.latest.address.equals(address)) {
            outage = null;
        }
    }

    /** Tells whether the last attempt to connect to {@code address} has failed. */
    synchronized boolean hasFailed(HostPort address) {
        return outage != null && outage.latest.address.equals(address);
    }

    /** Tells whether {@code address} has refused or broken the last connection, as a process does that crashes. */
    synchronized boolean seemsCrashed(HostPort address) {
        return hasFailed(address)
            && (outage.failure.getCause() instanceof SocketException
                || outage.failure.getCause() instanceof EOFException);
    }
}
