package io.balsa.monitor;

import org.jspecify.annotations.NullMarked;

/**
 * Says whether a node should be left running, and whether it should be sent clients.
 *
 * @param reason a few words that any client may see
 */
@NullMarked
public record Health(boolean live, boolean ready, String reason) {
    static final Health READY = new Health(true, true, "ready");
    static final Health STARTING = notReady("starting");
    static final Health STOPPED = new Health(false, false, "stopped");
    static final Health PORT_FAILED = new Health(false, false, "the client port has failed");
    static final Health MONITOR_FAILED = new Health(false, false, "the monitor has failed");

    static Health notReady(String reason) {
        return new Health(true, false, reason);
    }
}
