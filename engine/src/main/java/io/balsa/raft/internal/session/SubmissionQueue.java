package io.balsa.raft.internal.session;

import java.util.concurrent.atomic.AtomicLong;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.internal.call.CallMeters;

/** Carries submissions from any thread to the loop, and bounds the number and bytes of those without an outcome. */
final class SubmissionQueue {
    private static final long ONE = 1L << Integer.SIZE;

    private final RaftConfig config;
    private final CallMeters meters;
    private final Arrivals arrivals = new Arrivals();
    /** Counts the accepted submissions in its upper half and their bytes in the lower, so that one step books both. */
    private final AtomicLong booked = new AtomicLong();
    private volatile boolean refusing;
    private volatile boolean stopped;

    SubmissionQueue(RaftConfig config, CallMeters meters) {
        this.meters = meters;
        this.config = config;
    }

    /** Returns the room that {@code submission} takes. A sum of such values can be passed to {@link #release}. */
    static long roomOf(Submission<?> submission) {
        return submission.bypassesQueue ? 0 : ONE + submission.bytes();
    }

    /**
     * Queues {@code submission}, or completes it as rejected if it is too large, a bound is reached, or the member
     * stops. Returns whether the caller must wake the loop. Any thread may call it.
     */
    boolean offer(Submission<?> submission) {
        if (submission.bytes() > config.maxCommandBytes()) {
            reject(submission, SubmitOutcome.Reason.TOO_LARGE).run();
            return false;
        }
        if (refusing || !book(roomOf(submission))) {
            reject(submission, refusing ? SubmitOutcome.Reason.STOPPED : SubmitOutcome.Reason.OVERLOADED).run();
            return false;
        }
        if (refusing) { // read again after booking: the loop either waits for this one, or it is refused here
            release(roomOf(submission));
            reject(submission, SubmitOutcome.Reason.STOPPED).run();
            return true;
        }
        final boolean isFirst = arrivals.add(submission);
        if (stopped) { // read after the add: either stop() sees the submission, or this thread sees the stop
            stop();
        }
        return isFirst;
    }

    private boolean book(long room) {
        long before;
        do {
            before = booked.get();
            if (before / ONE >= config.maxPending() || before % ONE + room % ONE > config.proposalBytes()) {
                return false;
            }
        } while (!booked.compareAndSet(before, before + room));
        return true;
    }

    /** Makes a rejection the outcome of {@code submission}, and returns it for the caller to complete. */
    private Submission<?> reject(Submission<?> submission, SubmitOutcome.Reason reason) {
        submission.body = null;
        submission.decide(Submission.rejection(reason));
        count(submission);
        return submission;
    }

    void count(Submission<?> submission) {
        final SubmitOutcome<?> result = submission.result(); // a caller of the agent may have cancelled it
        if (result != null && (!submission.bypassesQueue
            || (submission.isCommand() && result instanceof SubmitOutcome.Applied))) {
            meters.submitted(result);
        }
    }

    /** Returns how many submissions were accepted and are not released yet, including those that the loop has taken. */
    int size() {
        return (int) (booked.get() / ONE);
    }

    /** Acts as {@link Arrivals#takeAll}. The submissions keep their room until the loop calls {@link #release}. */
    Submission<?> takeAll() {
        return arrivals.takeAll();
    }

    /** Frees the {@link #roomOf} one or more submissions. */
    void release(long room) {
        booked.addAndGet(-room);
    }

    /** Rejects later offers as stopped. The queued submissions stay. */
    void refuseMore() {
        refusing = true;
    }

    /** Rejects the queued submissions and all later offers as stopped. */
    void stop() {
        refusing = true;
        stopped = true;
        rejectAsStopped(arrivals.takeAll());
    }

    /** Releases and rejects {@code oldest}, which may be null, and all that were taken behind it. */
    void rejectAsStopped(Submission<?> oldest) {
        for (Submission<?> submission = oldest; submission != null; submission = submission.unlink()) {
            if (submission.body != null) { // the loop may have ended it before it failed
                release(roomOf(submission));
                reject(submission, SubmitOutcome.Reason.STOPPED).dispatch();
            }
        }
    }
}
