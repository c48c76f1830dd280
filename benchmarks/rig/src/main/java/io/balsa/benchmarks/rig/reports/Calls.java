package io.balsa.benchmarks.rig.reports;

import java.util.List;
import java.util.stream.Collectors;

import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.Layout;

/** Names the call behind each figure. */
public final class Calls {
    private Calls() {
    }

    /** Returns one line that names the call of each of these systems. */
    public static String line(List<Contender> systems, Layout layout, Cell.Kind kind) {
        return systems.stream().filter(system -> !system.isFloor())
            .map(system -> system.label() + ": " + of(system, layout, kind))
            .collect(Collectors.joining("; ", "calls measured: ", ""));
    }

    private static String of(Contender system, Layout layout, Cell.Kind kind) {
        if (kind == Cell.Kind.PING) {
            return "PING";
        }
        final boolean read = kind == Cell.Kind.READ;
        if (layout == Layout.SOCKETS && system != Contender.ETCD) {
            return read ? "GET" : system == Contender.COUNTER ? "INCR" : system == Contender.SCRIPT ? "EVAL" : "SET";
        }
        final String call = switch (system) {
            case BALSA, SEALED, CALLS, BATCHED -> read ? "RaftNode.offerRead" : "RaftNode.offer";
            case TYPED, TYPEDCALLS, TYPEDZGC -> "TypedNode.submit on virtual threads";
            case STREAM, FOLLOWERSTREAM -> "CommandStream.submitAsync of a TypedNode";
            case CLIENT -> "CommandStream.submitAsync of a BalsaClient";
            case RATISCLIENT -> "RaftClient.async().send";
            case JGROUPS -> read ? "RaftHandle.getAsync" : "RaftHandle.setAsync";
            case JGROUPSTYPED, JGROUPSZGC -> "RaftHandle.setAsync and join on virtual threads";
            case JGROUPSSTREAM -> "RaftHandle.setAsync";
            case AERON -> "AeronCluster.offer and pollEgress";
            case SOFAJRAFT -> read ? "Node.readIndex" : "Node.apply";
            case RATIS -> "submitClientRequestAsync of the group's division";
            case ETCD -> read ? "Range over gRPC" : "Put over gRPC";
            case REDIS, FOLLOWER, COUNTER, SCRIPT, FILES, MAPPED, UDP, TCP ->
                throw new IllegalArgumentException(system + " has no call in " + layout);
        };
        return system.hasMembers() && layout != Layout.JVM ? call + " behind the rig's TCP gate" : call;
    }
}
