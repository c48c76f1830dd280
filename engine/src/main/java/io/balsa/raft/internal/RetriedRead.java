package io.balsa.raft.internal;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;

import io.balsa.raft.LookOutcome;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Retries a query of the state machine across elections, and explains why it failed. */
@NullMarked
public final class RetriedRead {
    private static final long RETRY_NS = 5_000_000;

    private RetriedRead() {
    }

    /**
     * Calls {@code look} with the remaining time until it yields a value, and returns that value. Only a refusal with
     * {@code NOT_LEADER} is retried, after a pause. {@code status} supplies this member's status after each failed
     * attempt. Any other refusal, a timeout, an interrupt or this member's removal throws a {@link RaftException}.
     */
    public static <T extends @Nullable Object> T of(Function<Duration, LookOutcome<T>> look,
                                                    Supplier<RaftStatus> status, Duration timeout) {
        final long startNs = System.nanoTime();
        while (true) {
            final Duration left = timeout.minusNanos(System.nanoTime() - startNs);
            final LookOutcome<T> outcome = look.apply(left);
            if (outcome instanceof LookOutcome.Seen<T> seen) {
                return seen.value();
            }
            if (outcome instanceof LookOutcome.NotReadable<T> refused
                && refused.reason() != Outcome.Reason.NOT_LEADER) {
                throw new RaftException("the read was refused: " + refused.reason() + "; ask another member");
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new RaftException("the read was interrupted");
            }
            final RaftStatus now = status.get();
            if (now.removed()) {
                throw new RaftException("the read was refused: this member was removed from its group; ask another");
            }
            if (outcome instanceof LookOutcome.TimedOut || !left.isPositive()) {
                throw new RaftException("the read had no answer in time: " + timeoutCause(now));
            }
            LockSupport.parkNanos(RETRY_NS);
        }
    }

    private static String timeoutCause(RaftStatus status) {
        if (status.stateCheck().mismatch().isPresent()) {
            return status.stateCheck().mismatch().get();
        }
        final RaftStatus.Snapshots snapshots = status.snapshots();
        final String wait = "; wait, or ask another member";
        if (snapshots.receiving() > 0) {
            return "this member still receives a snapshot (" + snapshots.received() + " of " + snapshots.receiving()
                + " bytes)" + wait;
        }
        if (status.appliedIndex() < snapshots.index()) {
            return "this member still restores its state from the snapshot of entry " + snapshots.index() + wait;
        }
        if (status.leaderId() == Outcome.Rejected.NO_LEADER) {
            return status.quorumTrouble().orElse("no leader is known; check that a majority of the members runs");
        }
        if (status.appliedIndex() < status.commitIndex()) {
            return "this member has applied " + status.appliedIndex() + " of " + status.commitIndex()
                + " committed entries" + wait;
        }
        if (status.members().membership().level() < Levels.MEMBERS && status.leaderId() != status.nodeId()) {
            return !status.voter() ? "this member still lacks the group's log" + wait
                : "at level 1 only the leader answers; ask node " + status.leaderId() + ", or upgrade the group";
        }
        return "node " + status.leaderId() + " leads, but this member lags, its state machine is busy, or no majority"
            + " answers; see status()";
    }
}
