package io.balsa.node;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftException;

/** Waits for members of this JVM to elect a leader. */
final class Elections {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long POLL_NS = 5_000_000;

    private Elections() {
    }

    /**
     * Blocks until one of {@code nodes} leads and each of them {@link #follows} it, and returns the leader's id.
     *
     * @throws RaftException after {@code TIMEOUT} or an interrupt, or when a node has stopped by itself
     */
    static int awaitLeader(Collection<RaftNode<?>> nodes) {
        final long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            final List<RaftStatus> all = nodes.stream().map(RaftNode::status).toList();
            for (final RaftStatus one : all) {
                if (one.failure().isPresent()) {
                    throw new RaftException("node " + one.nodeId() + " has stopped: " + one.failure().get());
                }
                if (one.role() == Role.LEADER && all.stream().allMatch(other -> follows(other, one))) {
                    return one.nodeId();
                }
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new RaftException("interrupted while waiting for a leader");
            }
            if (System.nanoTime() - deadlineNs >= 0) {
                throw new RaftException("nodes " + all.stream().map(RaftStatus::nodeId).toList() + " have no leader"
                    + " after " + TIMEOUT.toSeconds() + " s; start a majority of the members, or all of a new group");
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }

    private static boolean follows(RaftStatus member, RaftStatus leader) {
        return member.removed() || member.leaderId() == leader.nodeId() && member.term() == leader.term()
            && member.members().membership().level() >= Levels.MEMBERS
            && member.commitIndex() >= member.members().index();
    }
}
