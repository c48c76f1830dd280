package io.balsa.raft.internal.thread;

import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import io.balsa.raft.shared.ThreadGuard;

/**
 * Carries requests from any thread to the loop. Each is taken by the loop or refused, exactly once, also when it races
 * with {@link #close}. It uses no lock, because the loop could then have to wait behind a virtual thread that has no
 * carrier.
 */
public final class Mailbox<T> {
    private final Queue<T> queue;
    private final Consumer<T> refusal;
    private volatile boolean closed;
    /** The request that {@link #drainTo} has failed to move. That failure ends the loop. */
    private final AtomicReference<T> dropped = new AtomicReference<>();

    /**
     * Makes a mailbox. {@code refusal} answers the requests that the loop will never take, on any thread that posts or
     * closes.
     */
    public Mailbox(Consumer<T> refusal) {
        this(new ConcurrentLinkedQueue<>(), refusal);
    }

    Mailbox(Queue<T> queue, Consumer<T> refusal) {
        this.queue = queue;
        this.refusal = refusal;
    }

    /** Queues a request, or refuses it if the mailbox is closed. Does not wake the loop. */
    public void post(T request) {
        queue.add(request);
        if (closed) { // read after the add: either close() sees the request, or this thread sees the close
            close();
        }
    }

    /** Removes the oldest request; null if there is none. */
    public T poll() {
        return queue.poll();
    }

    /** Moves all queued requests to {@code taken}, oldest first. */
    public void drainTo(Collection<T> taken) {
        for (T request = queue.poll(); request != null; request = queue.poll()) {
            try {
                taken.add(request);
            } catch (OutOfMemoryError e) {
                dropped.set(request);
                throw e;
            }
        }
    }

    public boolean isEmpty() {
        return queue.isEmpty();
    }

    /** Returns the number of queued requests, in linear time. */
    public int size() {
        return queue.size();
    }

    public boolean isClosed() {
        return closed;
    }

    /** Refuses the requests that wait, and all later ones. */
    public void close() {
        closed = true;
        final T oldest = dropped.getAndSet(null);
        for (T request = oldest == null ? queue.poll() : oldest; request != null; request = queue.poll()) {
            ThreadGuard.insist(refusal, request);
        }
    }
}
