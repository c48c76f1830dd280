package io.balsa.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

import io.balsa.raft.core.Role;
import io.balsa.raft.core.Rows;
import io.balsa.raft.spi.RaftLog;

/** Reads the meters of a node's parts at one moment. Belongs to the loop. */
record NodeMeters(Rows rows, PeerMeters peers, ElectionMeters elections, CallMeters calls, Slots slots, Stages stages,
                  SnapshotMeters snapshots, SnapshotSender sender, RaftLog log) {
    RaftMetrics read(RaftStatus status, boolean diskFull, int submitted, long nowNs) {
        final List<RaftMetrics.Follower> followers = new ArrayList<>();
        if (status.role() == Role.LEADER) {
            for (final RaftStatus.Peer peer : status.peers()) {
                followers.add(peers.read(rows.rowOf(peer.nodeId()), peer, sender));
            }
        }
        return new RaftMetrics(status, nowNs, peers.leaderContactNs(nowNs),
            status.leaderId() == Outcome.Rejected.NO_LEADER ? OptionalLong.empty() : peers.leaderCommitIndex(),
            elections.read(), calls.read(submitted + slots.taken()), stages.totals(),
            snapshots.read(diskFull, log.forces()),
            List.copyOf(followers));
    }
}
