package io.balsa.kv.server.forward;

import java.io.IOException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

import io.balsa.kv.resp.CallClock;
import io.balsa.kv.resp.RespConnection;

/**
 * Wraps a pooled connection to another member, and distinguishes a dead connection, such as one that a firewall has
 * dropped, from a slow answer. One thread at a time may use it.
 *
 * <p>A round sends a batch of commands and awaits their answers. It first asks for a receipt: an OK that the leader
 * sends at once, however long the commands take. A connection that brings no byte in time is dead. After the first byte
 * TCP's keepalive probes decide, so a long upload or a slow commit is never repeated. Short rounds in quick succession
 * skip the receipt: their answers come as fast, and repeating them is cheap.
 */
public final class Upstream {
    /** Lets TCP repeat a lost segment twice on a path of 80 ms. */
    private static final int SILENCE_SECONDS = 1;
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(SILENCE_SECONDS);
    /** A round that begins within this time of the start of the previous one may skip the receipt. */
    private static final long SUCCESSION_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final ThreadFactory SENDERS = Thread.ofVirtual().factory();

    public final RespConnection connection;
    /** The {@link System#nanoTime} at which the pool took this connection last. The pool's monitor guards it. */
    long idleSinceNs;
    private final CallClock clock;
    private long begunNs;
    /** The bytes received before this round, or 0 if the handshake stands for its receipt. */
    private long bytesBefore;
    /** Whether this round has asked for a receipt, which need not have arrived. */
    private boolean askedForReceipt;
    private boolean probing;
    private boolean isShared;
    private boolean handshakeIsReceipt;

    Upstream(RespConnection connection, CallClock clock) {
        this.connection = connection;
        this.clock = clock;
        begunNs = clock.nowNs() - SUCCESSION_NS;
    }

    /** Records that clients share this connection. Returns true the first time, when the peer has to be told. */
    boolean share() {
        final boolean isFirst = !isShared;
        isShared = true;
        return isFirst;
    }

    /** Lets the handshake that has just come stand for the receipt of the next round. */
    void takeHandshakeAsReceipt() {
        handshakeIsReceipt = true;
    }

    /**
     * Starts a round: requests a receipt if one is due, and sends the buffered commands. One is due with
     * {@code needsReceipt}, after {@code SUCCESSION_NS} since the last round began, or with much to send, unless a
     * handshake stands for it. A virtual thread writes long output, which may go on after this call has returned.
     */
    void begin(boolean needsReceipt, long nowNs) throws IOException {
        final boolean followsQuickly = nowNs - begunNs < SUCCESSION_NS;
        begunNs = nowNs;
        bytesBefore = handshakeIsReceipt ? 0 : connection.bytesReceived();
        askedForReceipt = !handshakeIsReceipt && (needsReceipt || !followsQuickly || connection.hasMuchToSend());
        handshakeIsReceipt = false;
        if (askedForReceipt) {
            connection.requestReceipt(clock.toSystemNs(nowNs + SILENCE_NS));
        }
        connection.flush(SENDERS);
    }

    /** Tells whether anything has arrived in this round. A handshake that stands for the receipt counts too. */
    boolean isHeard() {
        return connection.bytesReceived() > bytesBefore;
    }

    /**
     * Tells whether a failure now shows a dead connection. That is so if the round has lasted {@code SILENCE_NS}, and
     * has asked for a receipt or started keepalive probes. Otherwise silence may be a slow commit.
     */
    boolean provesDeadConnection(long nowNs) {
        return isOverdue(nowNs) && (askedForReceipt || probing);
    }

    /** Tells whether the round began at least {@code SILENCE_NS} ago. */
    private boolean isOverdue(long nowNs) {
        return nowNs - begunNs >= SILENCE_NS;
    }

    /**
     * Checks a round whose answer is overdue: throws if no byte has arrived, or else starts TCP keepalive probes. It
     * does nothing before {@code SILENCE_NS} have passed, or once the probes run.
     */
    void checkSilence(long nowNs) throws IOException {
        if (isOverdue(nowNs) && !probing) {
            if (!isHeard()) {
                throw new IOException("silent for " + SILENCE_SECONDS + " s");
            }
            probing = true;
            connection.startProbes(SILENCE_SECONDS);
        }
    }

    /** Ends a round that has all its answers. It stops the keepalive probes. */
    void end() throws IOException {
        handshakeIsReceipt = false;
        if (probing) {
            probing = false;
            connection.stopProbes();
        }
    }
}
