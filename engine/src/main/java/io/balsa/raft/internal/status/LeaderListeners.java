package io.balsa.raft.internal.status;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;

import io.balsa.raft.LeaderListener;
import io.balsa.raft.internal.thread.ListenerThread;
import io.balsa.raft.internal.thread.NodeLog;
import io.balsa.raft.internal.thread.Stop;

/**
 * Tells the {@link LeaderListener}s of one node in which term it is a ready leader. Each listener's thread reads the
 * latest term, so nothing is queued, and the lock is never held while a listener runs.
 */
public final class LeaderListeners {
    /** Stands for the term while the node is not a ready leader. No leader has this term. */
    public static final long NONE = 0;

    private static final long UNCHANGED = -1;

    private final String nodeName;
    private final NodeLog log;
    private final Optional<Executor> pool;
    private final List<Subscription> subscriptions = new ArrayList<>();
    private long readyTerm = NONE;
    private boolean ended;

    public LeaderListeners(String nodeName, NodeLog log, Optional<Executor> pool) {
        this.nodeName = nodeName;
        this.log = log;
        this.pool = pool;
    }

    public synchronized void add(LeaderListener listener) {
        final Subscription subscription = new Subscription(Objects.requireNonNull(listener, "listener"));
        subscription.thread.signal();
        subscriptions.add(subscription);
        if (ended) {
            subscription.thread.end();
        }
    }

    public synchronized void remove(LeaderListener listener) {
        subscriptions.stream().filter(subscription -> subscription.listener == listener)
            .forEach(subscription -> subscription.thread.end());
        subscriptions.removeIf(subscription -> subscription.listener == listener);
    }

    public synchronized void publish(long term) {
        readyTerm = term;
        for (final Subscription subscription : subscriptions) {
            subscription.thread.signal();
        }
    }

    /** Ends each listener's thread, once it has reported the end of any leadership. */
    public synchronized void end() {
        ended = true;
        publish(NONE);
        for (final Subscription subscription : subscriptions) {
            subscription.thread.end();
        }
    }

    /** Waits up to {@code timeoutNs} for the listeners' threads to end. */
    public void awaitEnd(long timeoutNs) {
        final long deadlineNs = System.nanoTime() + timeoutNs;
        threads().forEach(thread -> thread.awaitEnd(deadlineNs));
    }

    private synchronized List<ListenerThread> threads() {
        return subscriptions.stream().map(subscription -> subscription.thread).toList();
    }

    private synchronized long next(Subscription subscription, long toldTerm) {
        return subscriptions.contains(subscription) && readyTerm != toldTerm ? readyTerm : UNCHANGED;
    }

    private final class Subscription {
        private final LeaderListener listener;
        private final ListenerThread thread = new ListenerThread(nodeName + "-leader-listener", pool, this::deliver);
        private long toldTerm = NONE;

        Subscription(LeaderListener listener) {
            this.listener = listener;
        }

        private void deliver() {
            for (long term = next(this, toldTerm); term != UNCHANGED; term = next(this, toldTerm)) {
                final long endedTerm = toldTerm;
                toldTerm = endedTerm == NONE ? term : NONE;
                try {
                    if (endedTerm == NONE) {
                        listener.onReady(term);
                    } else {
                        listener.onEnded(endedTerm);
                    }
                } catch (Throwable e) {
                    log.warn("a leader listener threw " + Stop.oneLine(e) + ". It is still called; fix it", e);
                }
                Thread.interrupted();
            }
        }
    }
}
