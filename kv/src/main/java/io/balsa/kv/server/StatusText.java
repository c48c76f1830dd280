package io.balsa.kv.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.balsa.admin.Hindrance;
import io.balsa.admin.Json;
import io.balsa.admin.NodeStatus;
import io.balsa.admin.OptionNames;
import io.balsa.kv.store.HeapShare;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.RaftStatus;

/** Writes a store's status as JSON, and finds the cluster's id in INFO. */
public final class StatusText {
    private static final String CLUSTER_ID = "cluster_id:";

    private StatusText() {
    }

    public static String json(Replica replica, KvStateMachine machine, long stateLimit, boolean isFull,
                              List<Hindrance> ofPaths) {
        final Optional<RaftMetrics> metrics = replica.metrics();
        final RaftStatus status = metrics.map(RaftMetrics::status).orElseGet(replica::status);
        final List<Hindrance> hindrances = new ArrayList<>(metrics.map(Hindrance::ofDisks).orElse(List.of()));
        if (isFull) {
            hindrances.add(new Hindrance(status.nodeId(), "has a full store: "
                + HeapShare.mebibytes(machine.heapBytes()) + " of " + HeapShare.mebibytes(stateLimit)));
        }
        hindrances.addAll(ofPaths);
        final NodeStatus.Store store = new NodeStatus.Store((long) machine.sessionCount(),
            (long) machine.view().map().size(), machine.heapBytes(), stateLimit);
        final String json =
            Json.write(NodeStatus.of(status, replica.standing(), replica.sealStatus(), store, hindrances));
        return status.quorumTrouble().isPresent() ? OptionNames.translateForStore(json) : json;
    }

    /** The cluster's id in the answer to INFO; empty where a node of another version leaves it out. */
    public static OptionalLong clusterIdIn(String info) {
        return info.lines().filter(line -> line.startsWith(CLUSTER_ID))
            .mapToLong(line -> Long.parseUnsignedLong(line.substring(CLUSTER_ID.length()).strip(), 16)).findFirst();
    }
}
