package io.balsa.monitor;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

import io.balsa.raft.RaftMetrics;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Durations;
import io.balsa.raft.spi.Membership;

/** Gives a node's figures their names as metrics. */
record RaftSeries(RaftMetrics metrics, MetricSink sink) {
    void write(Health health, boolean diverged, Optional<DiskUsage> disk) {
        final RaftStatus status = metrics.status();
        sink.gauge("raft_node_id", "The id of this node, as in the label peer.", status.nodeId());
        sink.flag("raft_live", "Whether the node runs.", health.live());
        sink.flag("raft_ready", "Whether the node has a leader, has caught up and can serve.", health.ready());
        sink.flag("raft_state_diverged", "Whether the node saw state hashes differ in the last five minutes.",
            diverged || status.stateCheck().mismatch().isPresent());
        sink.flag("raft_state_differs", "Whether a round has found members with different states.",
            metrics.stateDifference().isPresent());
        sink.counter("raft_frames_dropped_total", "Messages that were stale or malformed.", status.framesDropped());
        sink.counter("raft_send_failures_total", "Messages that the transport did not take.", status.sendsRefused());
        elections(status);
        log(status);
        calls(metrics.calls());
        if (!status.members().membership().lease().isZero()) {
            leases(metrics.leases());
        }
        if (!metrics.replies().equals(RaftMetrics.Replies.NONE)) {
            replies(metrics.replies());
        }
        if (metrics.versions().members().values().stream().anyMatch(member -> member.newest() > 0)) {
            versions(metrics.versions());
        }
        snapshots(status.snapshots());
        metrics.followers().forEach(this::follower);
        clocks(metrics.clockOffsets());
        disk.ifPresent(this::files);
    }

    private void clocks(RaftMetrics.ClockOffsets offsets) {
        offsets.dateMs().ifPresent(aheadMs -> sink.gauge("raft_cluster_time_offset_seconds",
            "How far the group's date is ahead of the leader's clock.", aheadMs / 1e3));
        offsets.peersMs().forEach((id, aheadMs) -> sink.gauge("raft_peer_clock_offset_seconds",
            "How far the follower's clock is ahead of the leader's.", aheadMs / 1e3, "peer", id.toString()));
    }

    private void elections(RaftStatus status) {
        final List<Membership.Member> members = status.members().membership().members();
        sink.flag("raft_has_leader", "Whether the node leads or hears a leader.",
            metrics.leaderCommitIndex().isPresent());
        sink.flag("raft_is_leader", "Whether the node leads.", status.role() == Role.LEADER);
        sink.flag("raft_is_learner", "Whether the node has no vote.", !status.voter());
        sink.gauge("raft_members", "Members of the group, learners included.", members.size());
        sink.gauge("raft_voters", "Members that vote.", members.stream().filter(Membership.Member::votes).count());
        sink.gauge("raft_term", "The current term.", status.term());
        sink.gauge("raft_last_leader_contact_seconds", "Time since a leader was heard; 0 on the leader.",
            metrics.leaderContactNs() / 1e9);
        sink.counter("raft_leader_changes_total", "Terms in which the node has seen a leader.",
            metrics.elections().leaderChanges());
        sink.counter("raft_elections_total", "Elections that the node started.", metrics.elections().started());
        sink.counter("raft_early_elections_total", "Elections that the node started on a crash hint.",
            metrics.earlyElections());
        sink.counter("raft_election_timeouts_total", "Times that the node missed a leader and asked for pre-votes.",
            metrics.elections().timeouts());
    }

    private void log(RaftStatus status) {
        sink.gauge("raft_first_log_index", "The first entry in the log.", status.snapshots().firstIndex());
        sink.gauge("raft_last_log_index", "The last entry in the log.", status.lastIndex());
        sink.gauge("raft_durable_index", "The last entry forced to this node's disk.", status.durableIndex());
        sink.gauge("raft_commit_index", "The last entry known to be committed.", status.commitIndex());
        sink.gauge("raft_applied_index", "The last entry applied.", status.appliedIndex());
        sink.gauge("raft_append_queue_depth", "Entries appended and not yet forced.",
            Math.max(0, status.lastIndex() - status.durableIndex()));
        sink.flag("raft_disk_full", "Whether the log refuses entries for lack of space.", metrics.disk().full());
        sink.flag("raft_disk_stalled", "Whether a force of the log or a vote has outlasted diskStallTimeout.",
            metrics.pendingForce().stalled());
        sink.histogram("raft_fsync_duration_seconds", "Time to write and force a batch of entries.",
            metrics.disk().forces());
        sink.counter("raft_slow_apply_total", "Calls of the state machine longer than half a heartbeat interval.",
            status.slowApplies().count());
    }

    private void calls(RaftMetrics.Calls calls) {
        sink.gauge("raft_proposals_pending", "Commands and reads that wait for their outcome.", calls.pending());
        sink.counter("raft_proposals_committed_total", "Commands proposed here, committed and applied.",
            calls.committed());
        sink.counter("raft_proposals_indeterminate_total",
            "Commands under way when leadership ended; they may have been committed.", calls.indeterminate());
        calls.rejected().forEach((reason, count) -> sink.counter("raft_proposals_rejected_total",
            "Commands refused before the log.", count, "reason", reason.name().toLowerCase(Locale.ROOT)));
        metrics.stages().forEach((stage, durations) -> sink.histogram("raft_propose_duration_seconds",
            "Time of each stage of a command, sampled one command at a time.", durations, "stage", stage));
        sink.counter("raft_reads_total", "Reads served by the engine.", calls.reads());
        sink.counter("raft_read_index_failed_total", "Reads refused by the engine.", calls.readsRefused());
        reads("linearizable", calls.linearizableReads());
        reads("bounded", calls.boundedReads());
    }

    private void leases(RaftMetrics.Leases leases) {
        sink.counter("raft_lease_reads_total", "Reads that the leader's lease confirmed.", leases.readsByLease());
        sink.counter("raft_lease_fallbacks_total", "Reads by lease that took a round instead.", leases.readsByRound());
        sink.counter("raft_lease_drops_total", "Leases given up because the wall clock and the monotonic clock parted.",
            leases.drops());
    }

    private void replies(RaftMetrics.Replies replies) {
        sink.gauge("raft_replies_bytes", "Replies that are kept for repeated commands.", replies.bytes());
        sink.gauge("raft_replies_max_bytes", "The bound on kept replies.", replies.mostBytes());
        sink.counter("raft_replies_dropped_total", "Replies dropped for that bound.", replies.dropped());
    }

    private void versions(RaftMetrics.Versions versions) {
        sink.gauge("raft_version", "The committed version of the state machine's rules.", versions.committed());
        sink.gauge("raft_version_requested", "The newest version in the log; above raft_version during a raise.",
            versions.requested());
        versions.oldestStored().ifPresent(version -> sink.gauge("raft_version_stored_by_all",
            "The oldest version that a member has stored; a release may drop the rules below it.", version));
        versions.members().forEach((id, member) -> {
            if (id == metrics.status().nodeId()) {
                memberVersions("raft_", "node", member);
            } else if (metrics.status().role() == Role.LEADER) {
                memberVersions("raft_peer_", "follower", member, "peer", id.toString());
            }
        });
    }

    private void memberVersions(String prefix, String who, RaftMetrics.Versions.Member member, String... labels) {
        sink.gauge(prefix + "version_oldest", "The oldest version that the " + who + " knows.", member.oldest(),
            labels);
        sink.gauge(prefix + "version_newest", "The newest version that the " + who + " knows.", member.newest(),
            labels);
        sink.gauge(prefix + "version_stored", "The version that the " + who + " has stored, or 0.", member.stored(),
            labels);
    }

    private void reads(String consistency, Durations durations) {
        sink.histogram("raft_read_duration_seconds", "Time until the state is readable, sampled one read at a time.",
            durations, "consistency", consistency);
    }

    private void snapshots(RaftStatus.Snapshots snapshots) {
        sink.gauge("raft_snapshot_index", "The last entry that the newest snapshot covers.", snapshots.index());
        sink.flag("raft_snapshot_failing", "Whether the last snapshot failed.", snapshots.failure().isPresent());
        sink.counter("raft_snapshots_received_total", "Snapshots received from leaders.", snapshots.installed());
        sink.histogram("raft_snapshot_create_duration_seconds", "Time to write a snapshot.",
            metrics.disk().snapshotsWritten());
        sink.histogram("raft_snapshot_install_duration_seconds", "Time to restore the state from a snapshot.",
            metrics.disk().snapshotsRestored());
    }

    private void follower(RaftMetrics.Follower follower) {
        final RaftStatus.Peer peer = follower.peer();
        final String[] id = {"peer", Integer.toString(peer.nodeId())};
        sink.flag("raft_peer_connected", "Whether the follower answers.", peer.connected(), id);
        sink.flag("raft_peer_disk_full", "Whether the follower's disk is full.", follower.diskFull(), id);
        sink.gauge("raft_peer_match_index", "The last entry acknowledged in this term.", peer.matchIndex(), id);
        sink.gauge("raft_peer_lag_entries", "Committed entries not acknowledged in this term.",
            Math.max(0, metrics.status().commitIndex() - peer.matchIndex()), id);
        sink.gauge("raft_peer_inflight_entries", "Entries sent and not yet acknowledged.",
            peer.streaming() ? peer.nextIndex() - 1 - peer.matchIndex() : 0, id);
        sink.gauge("raft_peer_snapshot_remaining_bytes", "What the follower lacks of a snapshot on its way.",
            follower.snapshotLength() - follower.snapshotSent(), id);
        sink.counter("raft_peer_backtracks_total", "Appends that the follower rejected.", follower.backtracks(), id);
        sink.histogram("raft_peer_rtt_seconds", "Time from a message to its answer, which may wait for the disk.",
            follower.roundTrips(), id);
    }

    private void files(DiskUsage disk) {
        sink.gauge("raft_disk_free_bytes", "Space available on the node's fullest file system.", disk.free());
        sink.gauge("raft_disk_size_bytes", "Size of the node's fullest file system.", disk.size());
        sink.gauge("raft_log_bytes", "Length of the log's files, with preallocated space and holes.", disk.log());
        sink.gauge("raft_log_segments", "Segment files of the log.", disk.segments());
        sink.gauge("raft_snapshot_bytes", "Length of all snapshot files.", disk.snapshots());
        sink.gauge("raft_snapshot_timestamp_seconds", "Unix time of the newest snapshot; 0 without one.",
            disk.newestSnapshotMs().orElse(0) / 1e3);
    }
}
