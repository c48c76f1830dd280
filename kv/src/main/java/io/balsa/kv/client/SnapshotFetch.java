package io.balsa.kv.client;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

import io.balsa.kv.client.CallException.Fate;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Connector;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.RespConnection;
import io.balsa.kv.resp.SnapshotReply;
import io.balsa.raft.spi.RaftException;

/** A connection over which one node takes a snapshot and hands it out, a piece at a time. Not for several threads. */
public final class SnapshotFetch implements AutoCloseable {
    /** A node that is there accepts a connection and sends a piece well within this. */
    private static final Duration MAX_PIECE = Duration.ofSeconds(30);
    /** Writing a snapshot may take minutes, in which only probes show a connection that is dead. */
    private static final int PROBE_SECONDS = 10;

    private final HostPort node;
    private final RespConnection connection;
    private final Duration timeout;

    private SnapshotFetch(HostPort node, RespConnection connection, Duration timeout) {
        this.node = node;
        this.connection = connection;
        this.timeout = timeout;
    }

    /** Connects to a node, which may take {@code timeout} to write the snapshot. */
    public static SnapshotFetch open(HostPort node, Duration timeout, Connector connector) {
        try {
            return new SnapshotFetch(node, connector.open(node, deadline(shorter(timeout))), timeout);
        } catch (IOException e) {
            throw Denials.ofOnly(node, e);
        }
    }

    /** Has the node take a snapshot that holds the entry {@code atLeast}. */
    public SnapshotReply take(long atLeast) {
        final KvReply reply = ask(timeout, "BALSA.SNAPSHOT", Long.toString(atLeast));
        if (reply instanceof KvReply.Values values) {
            try {
                return SnapshotReply.of(values.values());
            } catch (IllegalArgumentException e) {
                throw unexpected(reply, e);
            }
        }
        throw unexpected(reply, null);
    }

    /** Writes the state in the snapshot that was taken. */
    public void writeTo(OutputStream out, long index) throws IOException {
        long position = 0;
        while (true) {
            final KvReply reply = ask(shorter(timeout), "BALSA.FETCH", Long.toString(index), Long.toString(position));
            if (!(reply instanceof KvReply.Bulk piece) || piece.value() == null) {
                throw unexpected(reply, null);
            }
            if (piece.value().length == 0) {
                return;
            }
            out.write(piece.value());
            position += piece.value().length;
        }
    }

    /** What goes wrong here is the network's or the node's fault, and no {@link IOException}: that is the disk's. */
    private KvReply ask(Duration replyTimeout, String... words) {
        final KvReply reply;
        try {
            connection.startProbes(PROBE_SECONDS);
            connection.send(List.of(words).stream().map(word -> word.getBytes(StandardCharsets.US_ASCII)).toList());
            connection.flush();
            reply = connection.receive(deadline(replyTimeout));
        } catch (IOException e) {
            throw new CallException(Fate.UNAVAILABLE, node + " did not send the snapshot to its end ("
                + ClientCalls.reason(e) + "); run it again, perhaps with another node");
        }
        if (!(reply instanceof KvReply.Failure failure)) {
            return reply;
        }
        if (failure.code() == KvReply.Code.NOAUTH || failure.code() == KvReply.Code.NOPERM) {
            throw new CallException(Fate.REFUSED, node + ": " + Denials.explained(failure));
        }
        throw failure.code() == KvReply.Code.UNAVAILABLE
            ? new CallException(Fate.UNAVAILABLE, node + ": " + failure.message())
            : new RaftException(node + ": " + failure.message());
    }

    private RaftException unexpected(KvReply reply, Throwable cause) {
        return new RaftException(node + " answered " + reply + "; is it of another version?", cause);
    }

    private static Duration shorter(Duration timeout) {
        return timeout.compareTo(MAX_PIECE) < 0 ? timeout : MAX_PIECE;
    }

    private static long deadline(Duration timeout) {
        return System.nanoTime() + timeout.toNanos();
    }

    @Override
    public void close() {
        connection.close();
    }
}
