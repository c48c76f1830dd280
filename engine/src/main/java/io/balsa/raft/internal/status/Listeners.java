package io.balsa.raft.internal.status;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

import io.balsa.raft.Outcome;
import io.balsa.raft.RaftEvent;
import io.balsa.raft.RaftListener;
import io.balsa.raft.internal.thread.ListenerThread;
import io.balsa.raft.internal.thread.NodeLog;
import io.balsa.raft.internal.thread.Stop;

/**
 * Carries events from the loop to the listeners of one node. Each listener has a bounded queue and a
 * {@link ListenerThread}; the lock is never held while a listener runs, so the loop waits for none of them.
 */
public final class Listeners {
    public static final int MAX_QUEUED = 1_024;

    private final String nodeName;
    private final NodeLog log;
    private final Optional<Executor> pool;
    private final InstantSource clock;
    private final List<Subscription> subscriptions = new ArrayList<>();
    /** The newest event of each kind that describes a lasting state, oldest first. */
    private final List<Stamped> state = new ArrayList<>();
    private boolean ended;

    private record Stamped(RaftEvent event, Instant at) {
    }

    public Listeners(String nodeName, NodeLog log, InstantSource clock, Optional<Executor> pool) {
        this.nodeName = nodeName;
        this.log = log;
        this.pool = pool;
        this.clock = clock;
    }

    /** Adds the listener that logs each event: a change of leader and troubles at INFO, others at DEBUG. */
    public void logTo(System.Logger logger, BooleanSupplier isClosing) {
        add((event, at) -> logger.log(
            isRoutine(event, isClosing.getAsBoolean()) ? System.Logger.Level.DEBUG : System.Logger.Level.INFO,
            () -> nodeName + ": " + event.describe()));
    }

    private static boolean isRoutine(RaftEvent event, boolean isClosing) {
        if (event instanceof RaftEvent.LeaderChanged change) {
            return isClosing && change.leaderId() == Outcome.Rejected.NO_LEADER;
        }
        return event instanceof RaftEvent.RoleChanged || event instanceof RaftEvent.MembersChanged
            || event instanceof RaftEvent.SnapshotTaken || event instanceof RaftEvent.SnapshotInstalled
            || event instanceof RaftEvent.Stopped;
    }

    public synchronized void add(RaftListener listener) {
        final Subscription subscription = new Subscription(Objects.requireNonNull(listener, "listener"));
        subscription.queue.addAll(state);
        subscription.thread.signal();
        subscriptions.add(subscription);
        if (ended) {
            subscription.thread.end();
        }
    }

    public synchronized void remove(RaftListener listener) {
        subscriptions.stream().filter(subscription -> subscription.listener == listener)
            .forEach(subscription -> subscription.thread.end());
        subscriptions.removeIf(subscription -> subscription.listener == listener);
    }

    public synchronized void publish(RaftEvent event) {
        final Stamped stamped = new Stamped(event, clock.instant());
        for (final Subscription subscription : subscriptions) {
            subscription.offer(stamped);
            subscription.thread.signal();
        }
        if (describesState(event)) {
            state.removeIf(older -> older.event.getClass() == event.getClass());
            state.add(stamped);
        }
    }

    // No pattern switch: linking one takes milliseconds, here on the loop.
    private static boolean describesState(RaftEvent event) {
        return event instanceof RaftEvent.RoleChanged || event instanceof RaftEvent.LeaderChanged
            || event instanceof RaftEvent.MembersChanged || event instanceof RaftEvent.DiskChanged
            || event instanceof RaftEvent.Stopped;
    }

    /** Lets each thread end once its queue is empty. */
    public synchronized void end() {
        ended = true;
        for (final Subscription subscription : subscriptions) {
            subscription.thread.end();
        }
    }

    /** Waits up to {@code timeoutNs} for the listeners to receive their last events. */
    public void awaitEnd(long timeoutNs) {
        final long deadlineNs = System.nanoTime() + timeoutNs;
        final List<Subscription> all;
        synchronized (this) {
            all = List.copyOf(subscriptions);
        }
        all.forEach(subscription -> subscription.thread.awaitEnd(deadlineNs));
    }

    /** Returns the next event of this subscription; null if none waits. */
    private synchronized Stamped next(Subscription subscription) {
        return subscriptions.contains(subscription) ? subscription.queue.poll() : null;
    }

    private final class Subscription {
        private final RaftListener listener;
        private final Queue<Stamped> queue = new ArrayDeque<>();
        private final ListenerThread thread = new ListenerThread(nodeName + "-listener", pool, this::deliver);
        private long failures;

        Subscription(RaftListener listener) {
            this.listener = listener;
        }

        void offer(Stamped stamped) {
            if (queue.size() >= MAX_QUEUED) {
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
                    if (Long.bitCount(++failures) == 1) { // logs failures 1, 2, 4, 8 and so on
                        log.warn("a listener threw " + Stop.oneLine(e) + " (failure " + failures
                            + "). It still receives events; fix the listener", e);
                    }
                }
                Thread.interrupted();
            }
        }
    }
}
