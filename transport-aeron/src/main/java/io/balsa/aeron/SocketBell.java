package io.balsa.aeron;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.concurrent.TimeUnit;

import io.aeron.driver.FeedbackDelayGenerator;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.spi.TransportException;

/**
 * Lets the thread that runs a media driver sleep until a datagram comes for it, or somebody rings. It waits for all of
 * the driver's sockets, which the driver itself only polls.
 *
 * <p>The driver's timers may be late by as long as its thread sleeps. They clean up and keep connections alive, but for
 * one: a lost datagram is asked for again after a delay, and that is worth waking up for.
 */
final class SocketBell implements Transport.Bell, AutoCloseable {
    private static final long MILLI_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Selector selector;
    private long askAgainNs = System.nanoTime();
    /** The driver notices in one turn that a delay is over, and asks in the next. */
    private boolean isAboutToAsk;

    SocketBell() {
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new TransportException("cannot wait for datagrams: " + e + "; check the limit for open files", e);
        }
    }

    /** The driver has opened this socket: what comes there ends a wait. That it is closed is noticed. */
    void hear(DatagramChannel socket) {
        try {
            socket.register(selector, SelectionKey.OP_READ);
        } catch (ClosedChannelException e) {
            throw new TransportException("a socket was closed while the driver opened it", e);
        }
    }

    /** Returns delays that ask for a gap at once, and again after each interval, which ends a wait. */
    FeedbackDelayGenerator nakDelays(long intervalNs) {
        return new FeedbackDelayGenerator() {
            @Override
            public long generateDelayNs() {
                return 0;
            }

            @Override
            public long retryDelayNs() {
                isAboutToAsk = true;
                askAgainNs = System.nanoTime() + intervalNs;
                return intervalNs;
            }
        };
    }

    /** Waits whole milliseconds, and at least one. */
    @Override
    public void await(long timeoutNs) {
        if (isAboutToAsk) {
            isAboutToAsk = false;
            return;
        }
        final long untilAskedNs = askAgainNs - System.nanoTime();
        final long waitNs = untilAskedNs > -MILLI_NS ? Math.min(timeoutNs, untilAskedNs) : timeoutNs;
        try {
            selector.select(SocketBell::lookOnly, Math.max(1, (waitNs + MILLI_NS - 1) / MILLI_NS));
        } catch (IOException e) {
            throw new TransportException("cannot wait for datagrams: " + e, e);
        }
    }

    /** The driver reads the socket. */
    private static void lookOnly(SelectionKey key) {
    }

    @Override
    public void ring() {
        selector.wakeup();
    }

    /** Lets go of the sockets, which keep their ports until then. */
    @Override
    public void close() {
        try {
            selector.close();
        } catch (IOException e) {
            throw new TransportException("cannot stop waiting for datagrams: " + e, e);
        }
    }
}
