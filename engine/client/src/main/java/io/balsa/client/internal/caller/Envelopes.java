package io.balsa.client.internal.caller;

import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongConsumer;

import io.balsa.aeron.Endpoint;
import io.balsa.client.internal.message.KeepAlive;
import io.balsa.client.internal.message.MalformedException;
import io.balsa.client.internal.message.MessageReader;
import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.message.Ticket;

/**
 * Addresses a client's requests to its group, and checks that answers come from there. It pins the cluster id of the
 * first member that knows a leader or shows state, and keeps the highest index that the client has seen. Until then
 * a learned port must have the id of the member that named it.
 */
final class Envelopes {
    private final String group;
    private final long clientId;
    private final KnownPorts ports;
    private OptionalLong clusterId = OptionalLong.empty();
    private long seenIndex;

    Envelopes(String group, long clientId, KnownPorts ports) {
        this.group = group;
        this.clientId = clientId;
        this.ports = ports;
    }

    String group() {
        return group;
    }

    OptionalLong clusterId() {
        return clusterId;
    }

    void onSeen(long index) {
        seenIndex = Math.max(seenIndex, index);
    }

    /** Encodes one copy of a request. A request for one member goes without a ticket, so the port joins no copies. */
    byte[] write(Request request, Endpoint port, long nowNs) {
        final Ticket ticket =
            request.isForAnyMember() ? new Ticket(clientId, request.number(), request.leftNs(nowNs)) : Ticket.NONE;
        return new PortRequest(request.operation().number(), group, expectedAt(port), seenIndex, request.body(),
            ticket, ports.lastList()).encode();
    }

    /** Encodes a request that has no caller and no timeout, such as a keep-alive. */
    byte[] writeUntimed(int operation, long number, byte[] body) {
        final Ticket ticket = new Ticket(clientId, number, Long.MAX_VALUE);
        return new PortRequest(operation, group, clusterId, seenIndex, body, ticket).encode();
    }

    /**
     * Encodes the question whether a port has the group: a keep-alive, which needs no right. Its number is below those
     * of all requests, so it cancels none if the client also knows that port under another address.
     */
    byte[] writeProbe() {
        return writeUntimed(KeepAlive.OPERATION, 0, KeepAlive.of(0, Set.of()).encode());
    }

    /** Returns whether the answer says that the generation which this client has used was deleted. */
    boolean isOwnTombstone(PortAnswer answer) {
        return clusterId.isPresent() && answer.isTombstoneOf(clusterId.getAsLong());
    }

    /** Reads a candidate's answer. Until an id is pinned, {@code claimed} takes its place. */
    PortAnswer readProbe(byte[] bytes, OptionalLong claimed) {
        return read(bytes, id -> {}, clusterId.isPresent() ? clusterId : claimed);
    }

    /** Turns whatever comes from outside the client's group into a refusal. */
    PortAnswer read(Endpoint port, byte[] bytes, LongConsumer onClusterId) {
        return read(bytes, onClusterId, expectedAt(port));
    }

    private OptionalLong expectedAt(Endpoint port) {
        return clusterId.isPresent() ? clusterId : ports.clusterOf(port);
    }

    private PortAnswer read(byte[] bytes, LongConsumer onClusterId, OptionalLong expected) {
        final PortAnswer answer;
        try {
            answer = PortAnswer.decode(bytes);
            MessageReader.require(answer.namesGroup() || answer.result().status() != Result.Status.DONE, "group");
        } catch (MalformedException e) {
            return PortAnswer.anonymous(Result.notHere(String.valueOf(e.getMessage())));
        }
        if (!answer.namesGroup()) {
            return answer;
        }
        onClusterId.accept(answer.clusterId());
        // The request may have left before the id was pinned, so the port's own check is too little.
        if (answer.clusterId() != expected.orElse(answer.clusterId())) {
            return PortAnswer.anonymous(Result.ofOtherCluster(group, answer.clusterId(), expected.getAsLong()));
        }
        // An empty member without a leader may have been started with the wrong id.
        if (clusterId.isEmpty() && (answer.role() != PortAnswer.Role.LEADERLESS || answer.result().index() > 0)) {
            clusterId = OptionalLong.of(answer.clusterId());
        }
        ports.learnTimeout(answer);
        return answer;
    }
}
