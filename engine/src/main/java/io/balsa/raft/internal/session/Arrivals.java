package io.balsa.raft.internal.session;

import java.util.concurrent.atomic.AtomicReference;

/**
 * Carries submissions from any thread to the loop, which takes all that wait in one swap. The submissions are their own
 * links, so neither side allocates.
 */
final class Arrivals {
    private final AtomicReference<Submission<?>> newest = new AtomicReference<>();

    /** Adds a submission. Returns whether it is the first that waits, whose caller must then wake the loop. */
    boolean add(Submission<?> submission) {
        Submission<?> earlier;
        do {
            earlier = newest.get();
            submission.link = earlier;
        } while (!newest.compareAndSet(earlier, submission));
        return earlier == null;
    }

    /** Removes all submissions, and returns the oldest or null. {@link Submission#unlink} leads to the later ones. */
    Submission<?> takeAll() {
        Submission<?> oldest = null;
        Submission<?> rest = newest.get() == null ? null : newest.getAndSet(null);
        while (rest != null) {
            final Submission<?> earlier = rest.link;
            rest.link = oldest;
            oldest = rest;
            rest = earlier;
        }
        return oldest;
    }
}
