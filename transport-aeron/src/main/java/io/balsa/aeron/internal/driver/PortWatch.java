package io.balsa.aeron.internal.driver;

import java.util.concurrent.TimeUnit;

import io.balsa.aeron.internal.Timeouts;

/**
 * Decides whether the port of a {@link SendingSocket} has closed: it was connected, ICMP has since called it
 * unreachable, and a probe is unanswered. Any reply that passes the gate withdraws that. One ICMP error must be enough,
 * since Linux sends six to a host, and then one a second.
 *
 * <p>A killed process keeps its ports until its memory is freed, so the last data meets no error. A <i>search</i>
 * therefore follows the end of busy traffic: probes leave until one is answered. Data earns the searches, so traffic
 * with many pauses pays for few. Without a search, Aeron's next heartbeat meets the error within 100 ms.
 */
final class PortWatch {
    static final int DATAGRAMS_PER_SEARCH = 100;
    static final int MAX_SAVED_SEARCHES = 16;
    /** Busy traffic has ended after this pause while the credit is full. */
    static final long QUIET_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** The pause grows to this as the credit falls, so that frequent short pauses leave a search for a crash. */
    static final long MAX_QUIET_NS = TimeUnit.MILLISECONDS.toNanos(40);
    /** A probe has this time and two round trips for its answer. */
    static final long ANSWER_NS = TimeUnit.MILLISECONDS.toNanos(5);
    /** A socket reports an error ahead of the datagrams that it holds, so it is read again after this time. */
    static final long REREAD_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int MAX_CREDIT = MAX_SAVED_SEARCHES * DATAGRAMS_PER_SEARCH;
    /** Traffic is busy after so many datagrams in a row, each within {@code BUSY_NS} of the last. */
    private static final int BUSY_DATAGRAMS = 4;
    private static final long BUSY_NS = TimeUnit.MILLISECONDS.toNanos(25);
    /** The pause between a search's probes grows to this fraction of its age, which spares a paused peer. */
    private static final int BACKOFF_DIVISOR = 8;

    private State state = State.UNCONNECTED;
    private int credit = MAX_CREDIT;
    private int inARow;
    private long dataNs;
    private long searchNs;
    /** When the first probe of the search counts as unanswered. */
    private long unansweredNs;
    private long dueNs;

    private enum State {
        UNCONNECTED, IDLE,
        /** A search begins at {@code dueNs}, unless more data leaves. */
        BUSY, SEARCHING,
        /** An error has come, and its probe has yet to leave. */
        REFUSED, CONFIRMING, CLOSED
    }

    /** Starts the watch. A peer that has yet to start has not crashed, so earlier errors are ignored. */
    void onConnected() {
        if (state == State.UNCONNECTED) {
            state = State.IDLE;
        }
    }

    void onData(long nowNs) {
        inARow = nowNs - dataNs < BUSY_NS ? Math.min(inARow + 1, BUSY_DATAGRAMS) : 1;
        dataNs = nowNs;
        credit = Math.min(credit + 1, MAX_CREDIT);
        if (state == State.BUSY
            || (state == State.IDLE && inARow == BUSY_DATAGRAMS && credit >= DATAGRAMS_PER_SEARCH)) {
            state = State.BUSY;
            dueNs = nowNs + MAX_QUIET_NS - (MAX_QUIET_NS - QUIET_NS) * credit / MAX_CREDIT;
        }
    }

    void onReply(long nowNs) {
        if (state == State.SEARCHING) {
            state = State.IDLE;
        } else if (state == State.CONFIRMING || state == State.CLOSED) {
            // The error may have overtaken this reply, which is then the peer's last.
            state = State.BUSY;
            dueNs = nowNs + ANSWER_NS;
        }
    }

    void onUnreachable(long nowNs) {
        if (state == State.SEARCHING) {
            state = State.CONFIRMING;
            dueNs = nowNs + Math.max(REREAD_NS, unansweredNs - nowNs);
        } else if (state == State.IDLE || state == State.BUSY) {
            state = State.REFUSED;
            dueNs = nowNs;
        }
    }

    /** Takes the step that is due, after the replies have been read. Returns whether a probe must leave. */
    boolean advance(long nowNs, long roundTripNs) {
        dueNs = nowNs + ANSWER_NS + 2 * roundTripNs;
        switch (state) {
            case BUSY -> {
                state = State.SEARCHING;
                searchNs = nowNs;
                unansweredNs = dueNs;
                credit = Math.max(0, credit - DATAGRAMS_PER_SEARCH);
            }
            case SEARCHING -> {
                state = nowNs - searchNs < Timeouts.CONNECTION_NS ? State.SEARCHING : State.IDLE;
                dueNs = nowNs + Math.max(dueNs - nowNs, (nowNs - searchNs) / BACKOFF_DIVISOR);
            }
            case REFUSED -> state = State.CONFIRMING;
            case CONFIRMING -> state = State.CLOSED;
            case UNCONNECTED, IDLE, CLOSED -> throw new IllegalStateException("no step is due in " + state);
        }
        return state == State.SEARCHING || state == State.CONFIRMING;
    }

    /** Returns the time until {@link #advance} is due, or {@code Long.MAX_VALUE}. */
    long restNs(long nowNs) {
        return state == State.UNCONNECTED || state == State.IDLE || isClosed() ? Long.MAX_VALUE : dueNs - nowNs;
    }

    boolean isClosed() {
        return state == State.CLOSED;
    }
}
