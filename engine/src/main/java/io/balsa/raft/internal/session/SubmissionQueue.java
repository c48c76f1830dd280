package io.balsa.raft.internal.session;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.internal.call.CallMeters;
import io.balsa.raft.internal.thread.Mailbox;

/** Carries submissions from any thread to the loop, and bounds the number and bytes of those without an outcome. */
final class SubmissionQueue {
    private final RaftConfig config;
    private final CallMeters meters;
    private final Mailbox<Submission<?>> queue = new Mailbox<>(this::releaseAndRejectAsStopped);
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private volatile boolean refusing;

    SubmissionQueue(RaftConfig config, CallMeters meters) {
        this.meters = meters;
        this.config = config;
    }

    /**
     * Queues {@code submission}, or completes it as rejected if it is too large, a bound is reached, or the member
     * stops. Any thread may call it.
     */
    void offer(Submission<?> submission) {
        if (submission.bytes() > config.maxCommandBytes()) {
            reject(submission, SubmitOutcome.Reason.TOO_LARGE);
            return;
        }
        if (refusing) {
            reject(submission, SubmitOutcome.Reason.STOPPED);
            return;
        }
        final int allCount = count.incrementAndGet();
        final long allBytes = bytes.addAndGet(submission.bytes());
        if (refusing) { // read again after counting: the loop either waits for this one, or it is refused here
            releaseAndRejectAsStopped(submission);
            return;
        }
        if (allCount > config.maxPending() || allBytes > config.proposalBytes()) {
            release(submission);
            reject(submission, queue.isClosed() ? SubmitOutcome.Reason.STOPPED : SubmitOutcome.Reason.OVERLOADED);
            return;
        }
        queue.post(submission);
    }

    /** Completes {@code submission} as rejected, and counts it in the metrics. It frees no share of the bounds. */
    private void reject(Submission<?> submission, SubmitOutcome.Reason reason) {
        submission.answer(new SubmitOutcome.Rejected<>(reason));
        count(submission);
    }

    /**
     * Adds a submission's outcome to the metrics, if it has one. A submission that has bypassed this queue counts only
     * if it is a command and was applied.
     */
    void count(Submission<?> submission) {
        // A caller of the agent may have cancelled it. A stream repeats the attempts that fail.
        final SubmitOutcome<?> result = submission.result();
        if (result != null && (!submission.bypassesQueue
            || (submission.command != null && result instanceof SubmitOutcome.Applied))) {
            meters.submitted(result);
        }
    }

    /**
     * Returns how many submissions were accepted and are not released yet, including those that the loop has polled.
     */
    int size() {
        return count.get();
    }

    /** Returns the next submission, or null. It counts against the bounds until the loop calls {@link #release}. */
    Submission<?> poll() {
        return queue.poll();
    }

    /** Frees the submission's share of the bounds, unless it has bypassed this queue. Call it only once for each. */
    void release(Submission<?> submission) {
        if (!submission.bypassesQueue) {
            count.decrementAndGet();
            bytes.addAndGet(-submission.bytes());
        }
    }

    /** Rejects later offers as stopped. The queued submissions stay. */
    void refuseMore() {
        refusing = true;
    }

    /** Rejects the queued submissions and all later offers as stopped. */
    void stop() {
        queue.close();
    }

    /** Frees the submission's share of the bounds, and rejects it as stopped. */
    private void releaseAndRejectAsStopped(Submission<?> submission) {
        release(submission);
        reject(submission, SubmitOutcome.Reason.STOPPED);
    }
}
