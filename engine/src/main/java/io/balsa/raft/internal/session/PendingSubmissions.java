package io.balsa.raft.internal.session;

import java.util.function.Consumer;
import java.util.function.Predicate;

import io.balsa.raft.CommandId;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Holds the submissions whose log entry has been encoded, by rising ticket. The list and the table of tickets are
 * intrusive, so adding allocates no node. Consecutive tickets lie in neighbouring buckets, where a hash would miss the
 * cache for each. A submission that {@link Submission#isNamed} is also found by its {@code CommandId}.
 *
 * <p>A submission is a command, or a request about a session or the feed. Its ticket is a number that identifies its
 * entry within this run of the member.
 */
final class PendingSubmissions {
    private static final int INITIAL_BUCKETS = 16;

    /**
     * Maps the hash of a command id to the newest submission with that hash. Older ones follow through
     * {@code nextCopy}.
     */
    private final Long2ObjectHashMap<Submission<?>> named = new Long2ObjectHashMap<>();
    private Submission<?>[] buckets = new Submission<?>[INITIAL_BUCKETS];
    private int size;
    private int sent;
    private Submission<?> first;
    private Submission<?> last;

    int size() {
        return size;
    }

    boolean isEmpty() {
        return first == null;
    }

    /** Returns how many submissions have their whole entry in flight. */
    int sent() {
        return sent;
    }

    /** Sets whether {@code submission} counts towards {@link #sent()}. */
    void countAsSent(Submission<?> submission, boolean isSent) {
        if (submission.isCountedAsSent != isSent) {
            submission.isCountedAsSent = isSent;
            sent += isSent ? 1 : -1;
        }
    }

    /** Returns whether any submission can be found by its command id. */
    boolean hasNamed() {
        return !named.isEmpty();
    }

    /** Returns the newest submission in {@code named} with the session and sequence of {@code id}, or null. */
    Submission<?> get(CommandId id) {
        Submission<?> copy = named.get(UnappliedCommands.keyOf(id));
        while (copy != null && !isCopyOf(copy, id)) {
            copy = copy.nextCopy;
        }
        return copy;
    }

    /**
     * Returns whether an earlier submission of the same command is still in {@code named} and was claimed for sending,
     * so that it may take effect. {@code sent()} plays no part. Call it after {@link #add}, which links
     * {@code submission} to the earlier ones.
     */
    static boolean hasSentCopy(Submission<?> submission) {
        Submission<?> copy = submission.nextCopy;
        while (copy != null && !(copy.isSent() && isCopyOf(copy, submission.id))) {
            copy = copy.nextCopy;
        }
        return copy != null;
    }

    /**
     * Returns whether {@code submission} has the session and sequence of {@code id}, whatever its
     * {@code firstUnanswered}.
     */
    private static boolean isCopyOf(Submission<?> submission, CommandId id) {
        return submission.id.session() == id.session() && submission.id.sequence() == id.sequence();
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
        if (submission.isNamed()) {
            submission.nextCopy = named.put(UnappliedCommands.keyOf(submission.id), submission);
        }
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

    /** Unlinks {@code submission} from its chain in {@code named}, where it must be present. */
    private void takeFromNamed(Submission<?> submission) {
        final long key = UnappliedCommands.keyOf(submission.id);
        Submission<?> newest = named.remove(key);
        if (newest == submission) {
            newest = submission.nextCopy;
        } else {
            Submission<?> before = newest;
            while (before.nextCopy != submission) {
                before = before.nextCopy;
            }
            before.nextCopy = submission.nextCopy;
        }
        if (newest != null) {
            named.put(key, newest);
        }
        submission.nextCopy = null;
    }

    /** Removes {@code submission}, which must be present. It stops counting towards {@code sent()}. */
    void remove(Submission<?> submission) {
        takeFromBucket(submission);
        if (submission.isNamed()) {
            takeFromNamed(submission);
        }
        size--;
        countAsSent(submission, false);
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

    /** Visits the submissions by rising ticket. {@code action} must not remove the one it is given. */
    void forEach(Consumer<Submission<?>> action) {
        for (Submission<?> submission = first; submission != null; submission = submission.later) {
            action.accept(submission);
        }
    }

    /** Returns how many submissions satisfy {@code condition}, in linear time. */
    int count(Predicate<Submission<?>> condition) {
        int count = 0;
        for (Submission<?> submission = first; submission != null; submission = submission.later) {
            count += condition.test(submission) ? 1 : 0;
        }
        return count;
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
