package io.balsa.aeron.internal.driver;

import java.util.Optional;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.DataTransportPoller;
import org.agrona.ErrorHandler;

/**
 * Serves what has woken the loop in place of a {@linkplain EmbeddedAeron turn} of the driver. The driver's timers end
 * no sleep, so its first turn afterwards sends overdue status messages and heartbeats, with cold caches. A commit would
 * wait for that three times.
 *
 * <p>After a ring, a short turn only sets the driver's clocks. After a datagram, it also reads the listening sockets.
 * Each short turn is followed by a full one, so the timers are late by one more cycle of the loop at most.
 */
final class ShortTurn {
    private final MediaDriver.Context driver;
    private final DriverSockets sockets;
    private final ErrorHandler errors;
    private final Optional<DataTransportPoller> poller;
    private boolean isFullTurnOwed;

    ShortTurn(MediaDriver.Context driver, DriverSockets sockets, ErrorHandler errors) {
        this.driver = driver;
        this.sockets = sockets;
        this.errors = errors;
        poller = DriverParts.dataPoller(driver);
    }

    /** Takes a short turn if a wait has just ended, and returns whether the full turn may wait for the next cycle. */
    boolean tryTake() {
        final SocketBell.Cause cause = sockets.bell.takeCause();
        // After a pause since the wait, a timer of Raft could expire while its message lies unread in a socket.
        if (cause == SocketBell.Cause.NONE || isFullTurnOwed || !sockets.bell.hasJustSelected(System.nanoTime())) {
            return false;
        }
        final long nowNs = driver.nanoClock().nanoTime();
        driver.senderCachedNanoClock().update(nowNs);
        driver.receiverCachedNanoClock().update(nowNs);
        isFullTurnOwed = cause == SocketBell.Cause.RING || tryReadData();
        return isFullTurnOwed;
    }

    void onFullTurn() {
        sockets.bell.takeCause();
        isFullTurnOwed = false;
    }

    /** Returns whether data has come, and the sockets ask for no further turn. */
    private boolean tryReadData() {
        if (poller.isEmpty()) {
            return false;
        }
        sockets.beginBatch();
        sockets.isInShortTurn = true;
        try {
            poller.get().pollTransports();
        } catch (RuntimeException e) {
            errors.onError(e); // as in a full turn
            return false;
        } finally {
            sockets.isInShortTurn = false;
        }
        return sockets.handedOver() > 0 && !sockets.takeMore();
    }
}
