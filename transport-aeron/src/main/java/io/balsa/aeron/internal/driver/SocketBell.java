package io.balsa.aeron.internal.driver;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.aeron.driver.FeedbackDelayGenerator;
import io.balsa.raft.spi.Causes;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.spi.TransportException;

/**
 * Lets the thread that runs a media driver sleep until a datagram comes for it, or somebody rings. It waits for all of
 * the driver's sockets, which the driver itself only polls.
 *
 * <p>A wait also tells which sockets hold datagrams, so the driver leaves the others alone for a moment. That loses
 * nothing: the next wait ends at once for a datagram that came meanwhile, and a thread that stays awake reads all.
 *
 * <p>The driver's timers may be late by as long as its thread sleeps. They clean up and keep connections alive, but for
 * one: a lost datagram is asked for again after a delay, and that is worth waking up for.
 */
final class SocketBell implements Transport.Bell, AutoCloseable {
    private static final long MILLI_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** Covers the few cycles that follow a wait, and is the longest that a busy thread overlooks a datagram. */
    private static final long SELECTION_VALID_NS = TimeUnit.MICROSECONDS.toNanos(100);

    private final Selector selector;
    private final List<DatagramChannel> heard = new ArrayList<>();
    private long nextNakNs = System.nanoTime();
    private long selectionValidUntilNs = System.nanoTime();
    /** The driver notices in one turn that a delay is over, and asks in the next. */
    private boolean isNakDue;

    SocketBell() {
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new TransportException("cannot wait for datagrams: " + Causes.of(e)
                + "; check the limit for open files", e);
        }
    }

    /** The driver has opened this socket: what comes there ends a wait. */
    void register(DatagramChannel socket, SocketReader reader) {
        try {
            socket.register(selector, SelectionKey.OP_READ, reader);
            heard.add(socket);
        } catch (ClosedChannelException e) {
            throw new TransportException("a socket was closed while the driver opened it", e);
        }
    }

    /**
     * Releases the sockets that the driver has closed. They keep descriptor and port until the selector looks again,
     * which it never does for a thread that polls.
     */
    void releaseClosed() {
        for (int i = heard.size() - 1; i >= 0; i--) {
            if (!heard.get(i).isOpen()) {
                heard.remove(i);
                try {
                    selector.selectNow(SocketBell::tellReader);
                } catch (IOException e) {
                    throw new TransportException("cannot release a closed socket: " + Causes.of(e), e);
                }
                ring(); // the look may have used up a ring that was meant for the next wait
            }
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
                isNakDue = true;
                nextNakNs = System.nanoTime() + intervalNs;
                return intervalNs;
            }
        };
    }

    /** Waits whole milliseconds, and at least one. */
    @Override
    public void await(long timeoutNs) {
        if (isNakDue) {
            isNakDue = false;
            return;
        }
        final long untilNakNs = nextNakNs - System.nanoTime();
        final long waitNs = untilNakNs > -MILLI_NS ? Math.min(timeoutNs, untilNakNs) : timeoutNs;
        try {
            selector.select(SocketBell::tellReader, Math.max(1, (waitNs + MILLI_NS - 1) / MILLI_NS));
            selectionValidUntilNs = System.nanoTime() + SELECTION_VALID_NS;
        } catch (IOException e) {
            throw new TransportException("cannot wait for datagrams: " + Causes.of(e), e);
        }
    }

    private static void tellReader(SelectionKey key) {
        ((SocketReader) key.attachment()).onReadable();
    }

    /** Whether a wait has ended a moment ago, and so has told each reader of its datagrams. */
    boolean hasJustSelected(long nowNs) {
        return nowNs - selectionValidUntilNs < 0;
    }

    @Override
    public void ring() {
        selector.wakeup();
    }

    /** Lets go of the sockets, which keep their ports until then. */
    @Override
    public void close() {
        heard.clear();
        try {
            selector.close();
        } catch (IOException e) {
            throw new TransportException("cannot stop waiting for datagrams: " + Causes.of(e), e);
        }
    }
}
