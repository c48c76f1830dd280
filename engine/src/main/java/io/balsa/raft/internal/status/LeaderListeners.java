package io.balsa.raft.internal.status;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import io.balsa.raft.LeaderListener;
import io.balsa.raft.internal.thread.NodeLog;
import io.balsa.raft.internal.thread.Stop;
import io.balsa.raft.spi.Threads;

/**
 * Tells the {@link LeaderListener}s of one node in which term it is a ready leader. Each has a thread that follows the
 * present value, so nothing is queued, and the lock is never held while a listener runs.
 */
public final class LeaderListeners {
    /** Stands for the term while the node is no ready leader. No leader has this term. */
    public static final long NONE = 0;

    private static final long OVER = -1;

    private final String nodeName;
    private final NodeLog log;
    private final List<Subscription> subscriptions = new ArrayList<>();
    private long readyTerm = NONE;
    private boolean ended;

    public LeaderListeners(String nodeName, NodeLog log) {
        this.nodeName = nodeName;
        this.log = log;
    }

    public synchronized void add(LeaderListener listener) {
        final Subscription subscription = new Subscription(Objects.requireNonNull(listener, "listener"));
        subscriptions.add(subscription);
        subscription.thread.start();
    }

    public synchronized void remove(LeaderListener listener) {
        subscriptions.removeIf(subscription -> subscription.listener == listener);
        notifyAll();
    }

    public synchronized void publish(long term) {
        readyTerm = term;
        notifyAll();
    }

    /** Lets each thread end once its listener knows that the node leads no more. */
    public synchronized void end() {
        ended = true;
        publish(NONE);
    }

    /** Waits until the listeners know that, and no longer than this. */
    public void awaitEnd(long timeoutNs) {
        final long deadlineNs = System.nanoTime() + timeoutNs;
        threads().stream().filter(thread -> thread != Thread.currentThread())
            .forEach(thread -> Threads.join(thread, deadlineNs - System.nanoTime()));
    }

    private synchronized List<Thread> threads() {
        return subscriptions.stream().map(subscription -> subscription.thread).toList();
    }

    /** Waits until the term differs from the one that was told, and returns it; or {@link #OVER}. */
    private synchronized long next(Subscription subscription, long toldTerm) {
        while (subscriptions.contains(subscription) && readyTerm == toldTerm && !ended) {
            try {
                wait();
            } catch (InterruptedException e) {
                // the listener's own interrupt, which must not end its subscription
            }
        }
        return subscriptions.contains(subscription) && readyTerm != toldTerm ? readyTerm : OVER;
    }

    private final class Subscription {
        private final LeaderListener listener;
        private final Thread thread =
            Thread.ofPlatform().name(nodeName + "-leader-listener").daemon().unstarted(this::deliver);

        Subscription(LeaderListener listener) {
            this.listener = listener;
        }

        private void deliver() {
            long toldTerm = NONE;
            for (long term = next(this, toldTerm); term != OVER; term = next(this, toldTerm)) {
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
