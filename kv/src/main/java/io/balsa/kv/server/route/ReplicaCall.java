package io.balsa.kv.server.route;

import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

import io.balsa.kv.server.route.Route.Attempt;
import io.balsa.kv.server.route.Route.Result;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;

/** Holds the result of an attempt, like a future: one thread completes it, and others await it. */
public abstract class ReplicaCall implements Attempt {
    /** Links the callbacks that wait for the answer. */
    private record Waiter(Runnable wake, Waiter next) {
    }

    private final AtomicReference<Waiter> waiters = new AtomicReference<>();
    private volatile Result result;

    @Override
    public final boolean isRefused() {
        return result instanceof Result.Refused;
    }

    /**
     * Registers {@code wake} to run on completion, and tells whether the result is still pending. If the result arrives
     * during this call, {@code wake} may run even though false is returned.
     */
    @Override
    public final boolean wakeWhenDone(Runnable wake) {
        if (result != null) {
            return false;
        }
        Waiter next = waiters.get();
        while (!waiters.compareAndSet(next, new Waiter(wake, next))) {
            next = waiters.get();
        }
        return result == null; // the waiter is published first, so complete() sees it or this sees the result
    }

    /**
     * Waits for the result. At the deadline it returns {@code overdue()}, and on an interrupt it returns {@code Lost}.
     * Neither is stored here, so the real result may still arrive.
     */
    @Override
    public final Result await(long deadlineNs) {
        final Thread thread = Thread.currentThread();
        if (result == null && wakeWhenDone(() -> LockSupport.unpark(thread))) {
            while (result == null) {
                final long left = deadlineNs - System.nanoTime();
                if (left <= 0) {
                    return overdue();
                }
                if (thread.isInterrupted()) {
                    return new Result.Lost("this node is closing");
                }
                LockSupport.parkNanos(this, left);
            }
        }
        return result;
    }

    /** Returns the result of an {@code await} whose deadline has passed, which by default is {@code Lost}. */
    protected Result overdue() {
        return new Result.Lost("no majority answered in time");
    }

    /** Estimates the heap bytes that keeping the reply costs. It returns 0 unless the result is {@code Answered}. */
    final long replyBytes() {
        return result instanceof Result.Answered answered ? answered.reply().keptBytes() : 0;
    }

    /**
     * Handles the return {@code code} of an offer to the engine: any refusal completes this call. {@code ACCEPTED}
     * leaves it pending, and an unknown code throws.
     */
    final void onOffered(int code) {
        switch (code) {
            case RaftNode.ACCEPTED -> {
                // The completion callback delivers the result.
            }
            case RaftNode.OVERLOADED -> refuse(Outcome.Reason.OVERLOADED);
            case RaftNode.TOO_LARGE -> refuse(Outcome.Reason.TOO_LARGE);
            case RaftNode.STOPPED -> refuse(Outcome.Reason.STOPPED);
            default -> throw new IllegalStateException("the engine returned " + code);
        }
    }

    final void refuse(Outcome.Reason reason) {
        complete(Result.Refused.because(reason));
    }

    /**
     * Publishes {@code outcome}, and runs the registered callbacks on the calling thread. Unlike with a future, a
     * second call replaces the result.
     */
    public void complete(Result outcome) {
        result = outcome;
        for (Waiter waiter = waiters.getAndSet(null); waiter != null; waiter = waiter.next) {
            waiter.wake.run();
        }
    }
}
