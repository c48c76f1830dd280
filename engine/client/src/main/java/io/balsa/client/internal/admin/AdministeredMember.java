package io.balsa.client.internal.admin;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.balsa.client.shared.Downloads;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.Leadership;
import io.balsa.raft.OpenSnapshot;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.shared.call.ChangeFence;

/**
 * Makes the calls of administration at a member, which is a {@link RaftNode} or a simulated one. Each is as the node's
 * method of that name. Those that wait are called within {@link #aside} only.
 */
public interface AdministeredMember extends Downloads.Scheduler {
    /** Returns the calls of a node. */
    static AdministeredMember of(RaftNode<?> node) {
        return new RunningMember(node);
    }

    Leadership leadership();

    CompletableFuture<ReadOutcome> readable(Reading reading);

    CompletableFuture<ChangeOutcome> change(WantedChange change, ChangeFence fence);

    /** Takes a negative id for the best successor. Does nothing once the term is over. */
    CompletableFuture<Optional<String>> handOver(int to, long term);

    CompletableFuture<Long> takeSnapshot();

    /** Waits for the loop. */
    RaftStatus status();

    /** Returns that part of the node's metrics. Waits for the loop. */
    RaftMetrics.Versions versions();

    /** Waits for the loop. */
    Optional<ChangeFence> changeFence();

    /** Waits for the disk. */
    Optional<OpenSnapshot> openSnapshot();

    /** Drops the tasks of {@link #after}, now and from now on. */
    default void dropDelayed() {
    }
}
