package io.balsa.kv.server.forward;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

import com.google.gson.JsonParseException;
import io.balsa.admin.NodeStatus;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.RespConnection;

/** Asks a member for its status at its port for clients, and makes sure that no other member answers there. */
final class PeerStatus {
    private static final List<byte[]> STATUS = List.of("BALSA.STATUS".getBytes(StandardCharsets.US_ASCII));

    private PeerStatus() {
    }

    /**
     * Sends {@code BALSA.STATUS} to member {@code id} of the group {@code clusterId}, and waits up to {@code timeoutNs}
     * for its status. Returns empty for any other answer, or a status that this version cannot read.
     *
     * @throws IOException if the exchange fails or times out, or the status is of another member or another group
     */
    static Optional<NodeStatus> ask(RespConnection connection, int id, long clusterId, long timeoutNs)
        throws IOException {
        connection.send(STATUS);
        connection.flush();
        final Optional<NodeStatus> status = parse(connection.receive(System.nanoTime() + timeoutNs));
        if (status.map(NodeStatus::clusterId).filter(told -> !told.equals(Long.toHexString(clusterId))).isPresent()) {
            throw new IOException("a node of another cluster answers there: check --advertise of node " + id);
        }
        if (status.isPresent() && status.get().id() != id) {
            throw new IOException("node " + status.get().id() + " answers there: check --advertise of node " + id);
        }
        return status;
    }

    /** Returns the status that {@code reply} holds as JSON in a bulk string, or empty if it holds none. */
    private static Optional<NodeStatus> parse(KvReply reply) {
        try {
            return reply instanceof KvReply.Bulk(byte[] json) && json != null
                ? Optional.of(NodeStatus.parse(new String(json, StandardCharsets.UTF_8))) : Optional.empty();
        } catch (JsonParseException e) {
            return Optional.empty();
        }
    }
}
