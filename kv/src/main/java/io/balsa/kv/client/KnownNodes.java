package io.balsa.kv.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.RespConnection;

/** Keeps the addresses at which a client looks for its group: those it was given, and the members that nodes name. */
final class KnownNodes {
    private static final List<byte[]> NODES = List.of("BALSA.NODES".getBytes(StandardCharsets.US_ASCII));
    private static final long REFRESH_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long REFRESH_IN_TROUBLE_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final List<HostPort> given;
    /** Each member, with the cluster id of the node that named it last. */
    private final Map<HostPort, OptionalLong> members = new LinkedHashMap<>();
    private boolean asked;
    private long askedNs;

    KnownNodes(List<HostPort> given) {
        if (given.isEmpty()) {
            throw new IllegalArgumentException("no address of a node");
        }
        this.given = given;
    }

    /** Returns the members that nodes have named, or else the given addresses. */
    List<HostPort> likely() {
        return members.isEmpty() ? given : List.copyOf(members.keySet());
    }

    boolean isGiven(HostPort address) {
        return given.contains(address);
    }

    /** Returns the cluster id of the node that named this member, if it told one. */
    OptionalLong clusterOf(HostPort member) {
        return members.getOrDefault(member, OptionalLong.empty());
    }

    HostPort first() {
        return given.getFirst();
    }

    /**
     * Returns the addresses to try, the given ones first.
     *
     * @param widely whether to include given addresses that no member has: each costs a timeout if its computer is gone
     */
    List<HostPort> candidates(boolean widely) {
        final Set<HostPort> distinct = new LinkedHashSet<>(given);
        if (!widely && !members.isEmpty()) {
            distinct.retainAll(members.keySet());
        }
        distinct.addAll(members.keySet());
        return List.copyOf(distinct);
    }

    /** Whether a node that has just served or refused a call should be asked for the members. */
    boolean isDue(boolean served, long nowNs) {
        return !asked || nowNs - askedNs >= (served ? REFRESH_NS : REFRESH_IN_TROUBLE_NS);
    }

    /** Asks a node for the other members, and returns them behind that node. It is empty if the node names none. */
    List<HostPort> askMembers(RespConnection connection, HostPort node, long nowNs, long deadlineNs)
        throws IOException {
        asked = true;
        askedNs = nowNs;
        connection.send(NODES);
        connection.flush();
        if (connection.receive(deadlineNs) instanceof KvReply.Values(List<byte[]> others) && !others.isEmpty()) {
            final List<HostPort> named = new ArrayList<>(List.of(node));
            for (final byte[] other : others) {
                named.add(parse(other));
            }
            return List.copyOf(named);
        }
        return List.of();
    }

    /**
     * Takes the members that a node of {@code cluster} has named.
     *
     * @param served whether it has just served a call; a node that refused may lag behind, and can only add addresses
     */
    void learn(List<HostPort> named, OptionalLong cluster, boolean served) {
        if (served && !named.isEmpty()) {
            members.keySet().retainAll(named);
        }
        named.forEach(member -> members.put(member, cluster));
    }

    private static HostPort parse(byte[] address) throws IOException {
        try {
            return HostPort.parse(address == null ? "" : new String(address, StandardCharsets.UTF_8));
        } catch (IllegalArgumentException e) {
            throw new IOException("BALSA.NODES: " + e.getMessage(), e);
        }
    }
}
