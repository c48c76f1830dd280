package io.balsa.raft.internal.session;

import java.util.function.Consumer;
import java.util.function.Predicate;

import org.agrona.collections.Long2ObjectHashMap;

/** Holds the submissions that have an entry, by rising ticket. They link each other, so adding allocates nothing. */
final class PendingSubmissions {
    private final Long2ObjectHashMap<Submission<?>> byTicket = new Long2ObjectHashMap<>();
    private Submission<?> first;
    private Submission<?> last;

    boolean isEmpty() {
        return first == null;
    }

    /** Returns the submission with this ticket, or null. */
    Submission<?> get(long ticket) {
        return first != null && first.ticket == ticket ? first : byTicket.get(ticket);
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
        byTicket.put(submission.ticket, submission); // last, so that a stop finds it even if the map cannot grow
    }

    void remove(Submission<?> submission) {
        byTicket.remove(submission.ticket);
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
