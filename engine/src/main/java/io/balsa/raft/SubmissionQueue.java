package io.balsa.raft;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Carries submissions from any thread to the loop, and bounds the number and bytes of those without an outcome. */
final class SubmissionQueue {
    private final RaftConfig config;
    private final Queue<Submission<?>> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private volatile boolean stopped;

    SubmissionQueue(RaftConfig config) {
        this.config = config;
    }

    /** Takes a submission or rejects it. */
    void offer(Submission<?> submission) {
        if (submission.bytes() > config.maxCommandBytes()) {
            submission.answer(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.TOO_LARGE));
            return;
        }
        final int allCount = count.incrementAndGet();
        final long allBytes = bytes.addAndGet(submission.bytes());
        if (allCount > config.maxPending() || allBytes > config.proposalBytes()) {
            release(submission);
            submission.answer(new SubmitOutcome.Rejected<>(
                stopped ? SubmitOutcome.Reason.STOPPED : SubmitOutcome.Reason.OVERLOADED));
            return;
        }
        queue.add(submission);
        if (stopped) { // read after the add: either stop() sees the submission, or this thread sees the stop
            stop();
        }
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
            left.answer(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.STOPPED));
        }
    }
}
