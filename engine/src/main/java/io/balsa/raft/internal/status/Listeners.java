package io.balsa.raft.internal.status;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;

import io.balsa.raft.RaftEvent;
import io.balsa.raft.RaftListener;
import io.balsa.raft.internal.thread.NodeLog;
import io.balsa.raft.internal.thread.Stop;
import io.balsa.raft.spi.Threads;

/**
 * Carries events from the loop to the listeners of one node. Each listener has a bounded queue and a thread; the lock
 * is never held while a listener runs, so the loop waits for none of them.
 */
public final class Listeners {
    public static final int MOST_QUEUED = 1_024;

    private final String nodeName;
    private final NodeLog log;
    private final InstantSource clock;
    private final List<Subscription> subscriptions = new ArrayList<>();
    /** The newest event of each kind that describes a lasting state, oldest first. */
    private final List<Stamped> state = new ArrayList<>();
    private boolean ended;

    private record Stamped(RaftEvent event, Instant at) {
    }

    public Listeners(String nodeName, NodeLog log, InstantSource clock) {
        this.nodeName = nodeName;
        this.log = log;
        this.clock = clock;
    }

    /** Adds the listener that logs each event. */
    public void logTo(System.Logger logger) {
        add((event, at) -> logger.log(System.Logger.Level.INFO, () -> nodeName + ": " + event.describe()));
    }

    public void add(RaftListener listener) {
        final Subscription subscription = new Subscription(Objects.requireNonNull(listener, "listener"));
        synchronized (this) {
            subscription.queue.addAll(state);
            subscriptions.add(subscription);
        }
        subscription.thread.start();
    }

    public synchronized void remove(RaftListener listener) {
        subscriptions.removeIf(subscription -> subscription.listener == listener);
        notifyAll();
    }

    public synchronized void publish(RaftEvent event) {
        final Stamped stamped = new Stamped(event, clock.instant());
        for (final Subscription subscription : subscriptions) {
            subscription.offer(stamped);
        }
        if (lasts(event)) {
            state.removeIf(older -> older.event.getClass() == event.getClass());
            state.add(stamped);
        }
        notifyAll();
    }

    // No pattern switch: linking one takes milliseconds, here on the loop.
    private static boolean lasts(RaftEvent event) {
        return event instanceof RaftEvent.RoleChanged || event instanceof RaftEvent.LeaderChanged
            || event instanceof RaftEvent.MembersChanged || event instanceof RaftEvent.DiskChanged
            || event instanceof RaftEvent.Stopped;
    }

    /** Lets each thread end once its queue is empty. */
    public synchronized void end() {
        ended = true;
        notifyAll();
    }

    /** Waits until the listeners have received everything, and no longer than this. */
    public void awaitEnd(long timeoutNs) {
        final long deadlineNs = System.nanoTime() + timeoutNs;
        final List<Subscription> all;
        synchronized (this) {
            all = List.copyOf(subscriptions);
        }
        for (final Subscription subscription : all) {
            if (subscription.thread != Thread.currentThread()) {
                Threads.join(subscription.thread, deadlineNs - System.nanoTime());
            }
        }
    }

    /** Waits for the next event of this subscription; null when it is over. */
    private synchronized Stamped next(Subscription subscription) {
        while (subscriptions.contains(subscription)) {
            if (ended || !subscription.queue.isEmpty()) {
                return subscription.queue.poll();
            }
            try {
                wait();
            } catch (InterruptedException e) {
                // the listener's own interrupt, which must not end its subscription
            }
        }
        return null;
    }

    private final class Subscription {
        private final RaftListener listener;
        private final Queue<Stamped> queue = new ArrayDeque<>();
        private final Thread thread =
            Thread.ofPlatform().name(nodeName + "-listener").daemon().unstarted(this::deliver);
        private long failures;

        Subscription(RaftListener listener) {
            this.listener = listener;
        }

        void offer(Stamped stamped) {
            if (queue.size() >= MOST_QUEUED) {
                final long missed = queue.stream()
                    .mapToLong(dropped -> dropped.event instanceof RaftEvent.Missed gap ? gap.count() : 1).sum();
                queue.clear();
                queue.add(new Stamped(new RaftEvent.Missed(missed), stamped.at));
                queue.addAll(state);
            }
            queue.add(stamped);
        }

        private void deliver() {
            for (Stamped stamped = next(this); stamped != null; stamped = next(this)) {
                try {
                    listener.onEvent(stamped.event, stamped.at);
                } catch (Throwable e) {
                    if (Long.bitCount(++failures) == 1) { // ever more rarely
                        log.warn("a listener threw " + Stop.oneLine(e) + " (failure " + failures
                            + "). It still receives events; fix the listener", e);
                    }
                }
                Thread.interrupted();
            }
        }
    }
}
