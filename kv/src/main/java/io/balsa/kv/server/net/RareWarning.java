package io.balsa.kv.server.net;

import java.util.concurrent.TimeUnit;

import io.balsa.raft.shared.GuardedLogger;

/** Logs an event that clients can cause at will, at most once a minute. For any thread. */
public final class RareWarning {
    private static final System.Logger LOG = GuardedLogger.of("io.balsa.kv.server.RespServer");
    private static final long PAUSE_NS = TimeUnit.MINUTES.toNanos(1);

    private long count;
    private long nextAtNs;

    /**
     * Counts the event, and logs {@code message} as a warning unless this instance has logged within the last minute.
     * Every warning but the first ends with the count of all events so far. Control characters become spaces.
     */
    public synchronized void log(long nowNs, String message) {
        if (count++ == 0 || nowNs - nextAtNs >= 0) {
            nextAtNs = nowNs + PAUSE_NS;
            LOG.log(System.Logger.Level.WARNING,
                message.replaceAll("\\p{Cntrl}", " ") + (count == 1 ? "" : " (" + count + " since the start)"));
        }
    }
}
