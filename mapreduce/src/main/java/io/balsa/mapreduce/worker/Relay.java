package io.balsa.mapreduce.worker;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import io.balsa.raft.shared.ThreadGuard;

/**
 * Makes the requests of virtual threads on one platform thread. A virtual thread that waited for a lock of the
 * coordinator could be first in line without a carrier, and the watch would wait behind it.
 */
final class Relay implements Executor, AutoCloseable {
    private final Queue<Runnable> calls = new ConcurrentLinkedQueue<>();
    private final Thread thread;
    private final Runnable nextCall;
    private volatile boolean closed;

    /** @param onFailure told what a call has thrown, such as lack of memory: its caller may never get an answer */
    Relay(Consumer<Throwable> onFailure) {
        thread = Thread.ofPlatform().daemon().name("mr-worker-relay")
            .unstarted(ThreadGuard.resuming(this::run, onFailure));
        nextCall = ThreadGuard.ending(this::runNextCall, onFailure);
    }

    void start() {
        thread.start();
    }

    /** Runs a call that catches what it throws, as those of {@link CompletableFuture} do; after close, right here. */
    @Override
    public void execute(Runnable call) {
        calls.add(call);
        if (closed) {
            runCalls();
        } else {
            LockSupport.unpark(thread);
        }
    }

    private void run() {
        while (!closed) {
            runCalls();
            if (!closed) { // a call that parked may have used up the wake-up of close()
                LockSupport.park(this);
            }
        }
        runCalls();
    }

    private void runCalls() {
        while (!calls.isEmpty()) {
            nextCall.run();
        }
    }

    private void runNextCall() {
        final Runnable call = calls.poll();
        if (call != null) {
            call.run();
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
