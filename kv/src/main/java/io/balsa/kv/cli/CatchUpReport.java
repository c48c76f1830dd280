package io.balsa.kv.cli;

import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.balsa.admin.NodeStatus;
import io.balsa.kv.Credentials;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvException;
import io.balsa.kv.KvNode;
import io.balsa.raft.RaftStatus;

/**
 * Says how far a node is that is being rebuilt, joins, or returns after an absence. A node is behind when it has not
 * applied what was committed at the previous look, so the usual lag under load is never reported.
 */
final class CatchUpReport {
    private final Function<String, OptionalLong> commitIndexAt;
    private final Consumer<String> out;
    private final ProgressLines snapshot;
    /** While set, the leader is left alone. */
    private boolean keepsUp;
    private boolean wasBehind;
    private boolean wasVoter;
    private OptionalLong lastTarget = OptionalLong.empty();

    /** Takes a function that asks the node at a client address for its commit index. */
    CatchUpReport(boolean isVoter, Function<String, OptionalLong> commitIndexAt, LongSupplier clock,
                  Consumer<String> out) {
        this.wasVoter = isVoter;
        this.commitIndexAt = commitIndexAt;
        this.out = out;
        this.snapshot = new ProgressLines(clock, out);
    }

    /** Reports on stderr until the node ends. */
    @SuppressWarnings("FutureReturnValueIgnored") // shutdown throws nothing
    static void follow(KvNode node, Credentials credentials) {
        final RaftStatus atStart = node.status();
        final CatchUpReport report = new CatchUpReport(atStart.voter(),
            leader -> askCommitIndex(leader, atStart.clusterId(), credentials), System::nanoTime, Messages::info);
        node.ended().thenRun(ProgressLines.every(() -> report.look(node.status()))::shutdown);
    }

    private static OptionalLong askCommitIndex(String address, long clusterId, Credentials credentials) {
        try {
            final NodeStatus told = NodeStatus.parse(KvClient.status(address, ProgressLines.INTERVAL, credentials));
            return Long.toHexString(clusterId).equals(told.clusterId()) ? OptionalLong.of(told.commitIndex())
                : OptionalLong.empty();
        } catch (final KvException e) {
            return OptionalLong.empty();
        }
    }

    void look(RaftStatus status) {
        final String node = "node " + status.nodeId();
        final RaftStatus.Snapshots snapshots = status.snapshots();
        if (snapshots.receiving() > 0 || status.appliedIndex() < snapshots.index()) {
            snapshot.report(node + (snapshots.receiving() > 0 ? " receives a snapshot" : " loads its snapshot"),
                snapshots.received(), snapshots.receiving());
            snapshot.print();
            wasBehind = true;
            keepsUp = false;
        } else if (status.leaderId() < 0) {
            keepsUp = false;
            lastTarget = OptionalLong.empty();
        } else if (!keepsUp) {
            snapshot.report("", 0, 0);
            reportProgress(node, status);
        }
        if (status.voter() && !wasVoter) {
            out.accept(node + " holds the log and votes now");
        }
        wasVoter = status.voter();
    }

    private void reportProgress(String node, RaftStatus status) {
        // A follower's own commit index ends with its log.
        final OptionalLong target = status.leaderId() == status.nodeId() ? OptionalLong.of(status.commitIndex())
            : status.peers().stream().filter(peer -> peer.nodeId() == status.leaderId() && !peer.advertised().isEmpty())
                .findFirst().map(leader -> commitIndexAt.apply(leader.advertised())).orElse(OptionalLong.empty());
        if (target.isEmpty()) {
            return;
        }
        final long applied = status.appliedIndex();
        keepsUp = applied >= lastTarget.orElse(target.getAsLong());
        if (keepsUp && wasBehind) {
            out.accept(node + " has caught up at entry " + applied);
            wasBehind = false;
        } else if (!keepsUp && lastTarget.isPresent()) {
            out.accept(node + " catches up: entry " + applied + " of " + target.getAsLong() + " is applied, "
                + (target.getAsLong() - applied) + " to go");
            wasBehind = true;
        }
        lastTarget = keepsUp ? OptionalLong.empty() : target;
    }
}
