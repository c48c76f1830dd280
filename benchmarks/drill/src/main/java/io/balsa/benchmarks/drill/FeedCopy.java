package io.balsa.benchmarks.drill;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

import io.balsa.raft.Feed;
import io.balsa.raft.LookOutcome;

/** Builds a copy of the service's state from its feed, and compares it with the members' at the same index. */
final class FeedCopy {
    private final String group;
    private final Journal journal;
    private final Ledger copy = new Ledger(Bug.NONE);
    private final Deque<Feed.Command<Ledger.Order>> ahead = new ArrayDeque<>();
    private Feed.Position position;
    private final AtomicLong comparisons = new AtomicLong();
    private final AtomicLong reloads = new AtomicLong();
    private boolean disorderIsReported;

    FeedCopy(String group, Journal journal) {
        this.group = group;
        this.journal = journal;
    }

    /**
     * Follows the feed up to a state that a member has shown, and returns whether it got there. If {@code feed} throws,
     * a later call goes on.
     */
    boolean compare(LookOutcome.Seen<Ledger.State> seen, Function<Feed.Position, Feed<Ledger.Order>> feed) {
        if (!seen.value().disorder().isEmpty() && !disorderIsReported) {
            disorderIsReported = true;
            journal.finding(group + ": " + seen.value().disorder());
        }
        if (position == null) {
            load(seen);
            return false;
        }
        while (position.index() < seen.index()) {
            if (!(feed.apply(position) instanceof Feed.Batch<Ledger.Order> batch)) {
                reloads.incrementAndGet();
                load(seen);
                return false;
            }
            if (batch.next().index() == position.index()) {
                return false; // the member is cut off
            }
            for (Feed.Entry<Ledger.Order> entry : batch.entries()) {
                if (entry instanceof Feed.Command<Ledger.Order> command) {
                    ahead.add(command);
                }
            }
            position = batch.next();
        }
        final long appliedBefore = copy.snapshot().applied();
        while (!ahead.isEmpty() && ahead.getFirst().index() <= seen.index()) {
            copy.apply(ahead.removeFirst().command());
        }
        if (copy.snapshot().applied() > appliedBefore) {
            comparisons.incrementAndGet();
        }
        if (!copy.snapshot().equals(seen.value())) {
            journal.finding(group + ": the feed gives another state than a member has at index " + seen.index()
                + "\nfeed:   " + copy.snapshot() + "\nmember: " + seen.value());
            load(seen);
        }
        return true;
    }

    private void load(LookOutcome.Seen<Ledger.State> seen) {
        copy.restore(seen.value());
        ahead.clear();
        position = Feed.Position.after(seen.index());
    }

    /** Returns how many comparisons followed commands that came from the feed. */
    long comparisons() {
        return comparisons.get();
    }

    /** Returns how often the feed had lost the commands that the copy needed. */
    long reloads() {
        return reloads.get();
    }
}
