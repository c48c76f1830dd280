package io.balsa.admin;

import java.util.List;
import java.util.stream.Stream;

import io.balsa.raft.RaftMetrics;
import org.jspecify.annotations.NullMarked;

/**
 * Says what keeps a running member from serving, as that member or its leader knows it.
 *
 * @param why continues a sentence that begins with the member, such as "has a full disk"
 */
@NullMarked
public record Hindrance(int node, String why) {
    /** Returns the unfit disks that a node knows of: its own if stalled or full, and its followers' full ones. */
    public static List<Hindrance> ofDisks(RaftMetrics metrics) {
        final int self = metrics.status().nodeId();
        final Stream<Integer> full = Stream.concat(metrics.disk().full() ? Stream.of(self) : Stream.empty(),
            metrics.followers().stream().filter(RaftMetrics.Follower::diskFull).map(one -> one.peer().nodeId()));
        return Stream.concat(
            metrics.pendingForce().stalled() ? Stream.of(new Hindrance(self, "has a stalled disk")) : Stream.empty(),
            full.map(node -> new Hindrance(node, "has a full disk"))).toList();
    }
}
