package io.balsa.raft.internal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

import io.balsa.raft.Outcome;
import io.balsa.raft.internal.call.HandOvers;
import io.balsa.raft.internal.thread.NodeLog;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs the part of a graceful stop that precedes the {@link Drain}: each member with a long log transfers its
 * leadership, and then writes a {@link StopSnapshot} while it serves and votes. The stopping thread polls it. Times
 * count from the beginning of the stop, so the members of a host share one timeout.
 */
@NullMarked
final class StopPreparation {
    static final long POLL_NS = 1_000_000;

    private static final long MIN_TIMEOUT_NS = 1_000_000_000;
    /** A transfer between saturated members may take three election timeouts. */
    private static final int TRANSFER_TIMEOUTS = 4;
    private static final int MAX_TRANSFERS = 8;
    /** Further members would hold frozen states while they wait for the disk. */
    private static final int MAX_WRITES = 3;
    /** A write that has taken this long no longer counts toward {@code MAX_WRITES}. */
    private static final long STALL_NS = 2_000_000_000L;

    private final long timeoutNs;
    private final int members;
    /** The longest log comes first. */
    private final List<Attempt> attempts = new ArrayList<>();

    private enum Step {
        NEW, TRANSFERRING, READY, WRITING
    }

    /** Prepares for so many {@code members}, whose whole stop may take {@code timeoutNs}. */
    StopPreparation(long timeoutNs, int members) {
        this.timeoutNs = timeoutNs;
        this.members = members;
    }

    /** Takes a member if its log is long. Returns whether its drain must wait for {@link StopSnapshot#outcome}. */
    boolean add(Wiring<?> parts, Runnable wake, NodeLog log) {
        if (timeoutNs < MIN_TIMEOUT_NS || !parts.stopSnapshot.begin(members)) {
            return false;
        }
        attempts.add(new Attempt(parts, wake, log));
        attempts.sort(Comparator.comparingDouble(attempt -> -attempt.logLength));
        return true;
    }

    /** Moves each member to its next step where possible, and returns whether any is still at work. */
    boolean poll(long nowNs) {
        attempts.removeIf(attempt -> attempt.pollEnd(nowNs));
        // Slow successors must not keep any leader from beginning in the first half of the timeout.
        long transfers = countSince(Step.TRANSFERRING, nowNs - timeoutNs / 2 / (1 + members / MAX_TRANSFERS));
        long writes = countSince(Step.WRITING, nowNs - STALL_NS);
        for (final Attempt attempt : attempts) {
            if (attempt.step == Step.NEW && (!attempt.leads() || transfers++ < MAX_TRANSFERS)) {
                attempt.enter(Step.TRANSFERRING, nowNs);
            }
            if (attempt.step == Step.TRANSFERRING && attempt.pollTransfer(nowNs)) {
                attempt.enter(Step.READY, nowNs);
            }
            if (attempt.step == Step.READY && writes++ < MAX_WRITES) {
                attempt.enter(Step.WRITING, nowNs);
                attempt.parts.stopSnapshot.write();
                attempt.wake.run();
            }
        }
        return !attempts.isEmpty();
    }

    private long countSince(Step step, long sinceNs) {
        return attempts.stream().filter(attempt -> attempt.step == step && attempt.stepNs > sinceNs).count();
    }

    /** Holds how far one member has come. */
    private final class Attempt {
        final Wiring<?> parts;
        final Runnable wake;
        final NodeLog log;
        final double logLength;
        final long transferNs;
        Step step = Step.NEW;
        long stepNs;
        HandOvers.@Nullable Request transfer;

        Attempt(Wiring<?> parts, Runnable wake, NodeLog log) {
            this.parts = parts;
            this.wake = wake;
            this.log = log;
            logLength = parts.stopSnapshot.logLength();
            transferNs = TRANSFER_TIMEOUTS * parts.config.electionTimeout().toNanos();
        }

        void enter(Step next, long nowNs) {
            step = next;
            stepNs = nowNs;
        }

        boolean leads() {
            return parts.leadership.get().leads();
        }

        /** Returns whether the transfer is over. If it has failed, the member writes as the leader. */
        boolean pollTransfer(long nowNs) {
            final boolean isOver = !leads() || nowNs - stepNs >= Math.min(transferNs, timeoutNs / 4)
                || (transfer != null && !transfer.isWorthRepeating());
            if (!isOver && (transfer == null || transfer.outcome().isDone())) {
                transfer = parts.handOvers.ask(Outcome.Rejected.NO_LEADER);
                wake.run();
            }
            return isOver;
        }

        /** Logs the outcome and returns true, at the latest when the drain and its transfer need the time left. */
        boolean pollEnd(long nowNs) {
            final long reservedNs = Math.clamp(transferNs, timeoutNs / 5, timeoutNs / 3);
            if (nowNs >= timeoutNs - reservedNs || Thread.currentThread().isInterrupted()) {
                parts.stopSnapshot.giveUp();
            }
            if (!parts.stopSnapshot.outcome().isDone()) {
                return false;
            }
            log.info(parts.stopSnapshot.outcome().resultNow());
            return true;
        }
    }
}
