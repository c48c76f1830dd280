package io.balsa.raft;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Carries submissions from any thread to the loop, and bounds the number and bytes of those without an outcome. */
final class SubmissionQueue {
    private final RaftConfig config;
    private final CallMeters meters;
    private final Queue<Submission<?>> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private volatile boolean stopped;

    SubmissionQueue(RaftConfig config, CallMeters meters) {
        this.meters = meters;
        this.config = config;
    }

    /** Takes a submission or rejects it. */
    void offer(Submission<?> submission) {
        if (submission.bytes() > config.maxCommandBytes()) {
            reject(submission, SubmitOutcome.Reason.TOO_LARGE);
            return;
        }
        final int allCount = count.incrementAndGet();
        final long allBytes = bytes.addAndGet(submission.bytes());
        if (allCount > config.maxPending() || allBytes > config.proposalBytes()) {
            release(submission);
            reject(submission, stopped ? SubmitOutcome.Reason.STOPPED : SubmitOutcome.Reason.OVERLOADED);
            return;
        }
        queue.add(submission);
        if (stopped) { // read after the add: either stop() sees the submission, or this thread sees the stop
            stop();
        }
    }

    private void reject(Submission<?> submission, SubmitOutcome.Reason reason) {
        submission.answer(new SubmitOutcome.Rejected<>(reason));
        count(submission);
    }

    /** Adds a submission's outcome to the metrics. */
    void count(Submission<?> submission) {
        if (submission.outcome.state() == Future.State.SUCCESS) { // a caller of the agent may have cancelled it
            meters.submitted(submission.outcome.resultNow());
        }
    }

    /** How many have no outcome yet. */
    int size() {
        return count.get();
    }

    /** Returns the next submission, or null. The loop owes it a {@link #release}. */
    Submission<?> poll() {
        return queue.poll();
    }

    void release(Submission<?> submission) {
        count.decrementAndGet();
        bytes.addAndGet(-submission.bytes());
    }

    void stop() {
        stopped = true;
        for (Submission<?> left = queue.poll(); left != null; left = queue.poll()) {
            release(left);
            reject(left, SubmitOutcome.Reason.STOPPED);
        }
    }
}
