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
    /** Returns the full disks that a node knows of: its own, and those of its followers. */
    public static List<Hindrance> ofDisks(RaftMetrics metrics) {
        return Stream.concat(metrics.disk().full() ? Stream.of(metrics.status().nodeId()) : Stream.empty(),
            metrics.followers().stream().filter(RaftMetrics.Follower::diskFull).map(full -> full.peer().nodeId()))
            .map(node -> new Hindrance(node, "has a full disk")).toList();
    }
}
