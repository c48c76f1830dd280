package io.balsa.raft.internal.session;

import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Holds the submissions that have an entry, by rising ticket. They link each other, so adding allocates nothing.
 * Consecutive tickets lie in neighbouring buckets, where a hash would miss the cache for each.
 */
final class PendingSubmissions {
    private static final int FIRST_BUCKETS = 16;

    private Submission<?>[] buckets = new Submission<?>[FIRST_BUCKETS];
    private int size;
    private Submission<?> first;
    private Submission<?> last;

    boolean isEmpty() {
        return first == null;
    }

    /** Returns the submission with this ticket, or null. */
    Submission<?> get(long ticket) {
        Submission<?> submission = buckets[bucketOf(ticket)];
        while (submission != null && submission.ticket != ticket) {
            submission = submission.nextInBucket;
        }
        return submission;
    }

    /** Adds a submission whose ticket exceeds all others. */
    void add(Submission<?> submission) {
        submission.earlier = last;
        if (last == null) {
            first = submission;
        } else {
            last.later = submission;
        }
        last = submission;
        putInBucket(submission);
        if (++size > buckets.length) { // last, so that a stop finds it even if there is no memory to grow
            buckets = new Submission<?>[2 * buckets.length];
            forEach(this::putInBucket);
        }
    }

    private int bucketOf(long ticket) {
        return (int) ticket & (buckets.length - 1);
    }

    private void putInBucket(Submission<?> submission) {
        submission.nextInBucket = buckets[bucketOf(submission.ticket)];
        buckets[bucketOf(submission.ticket)] = submission;
    }

    private void takeFromBucket(Submission<?> submission) {
        Submission<?> before = buckets[bucketOf(submission.ticket)];
        if (before == submission) {
            buckets[bucketOf(submission.ticket)] = submission.nextInBucket;
        } else {
            while (before.nextInBucket != submission) {
                before = before.nextInBucket;
            }
            before.nextInBucket = submission.nextInBucket;
        }
        submission.nextInBucket = null;
    }

    void remove(Submission<?> submission) {
        takeFromBucket(submission);
        size--;
        if (submission.earlier == null) {
            first = submission.later;
        } else {
            submission.earlier.later = submission.later;
        }
        if (submission.later == null) {
            last = submission.earlier;
        } else {
            submission.later.earlier = submission.earlier;
        }
        submission.earlier = null;
        submission.later = null;
    }

    void forEach(Consumer<Submission<?>> action) {
        for (Submission<?> submission = first; submission != null; submission = submission.later) {
            action.accept(submission);
        }
    }

    void removeIf(Predicate<Submission<?>> isOver) {
        Submission<?> submission = first;
        while (submission != null) {
            final Submission<?> later = submission.later;
            if (isOver.test(submission)) {
                remove(submission);
            }
            submission = later;
        }
    }
}
