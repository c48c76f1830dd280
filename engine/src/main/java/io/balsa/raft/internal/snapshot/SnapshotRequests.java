package io.balsa.raft.internal.snapshot;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.internal.thread.Mailbox;
import io.balsa.raft.internal.thread.NodeThread;
import io.balsa.raft.spi.RaftException;

/** Queues requests for a snapshot. One freeze answers all that came before it. */
final class SnapshotRequests {
    private static final int MAX_REQUESTS = 1024;
    private static final String CLOSED = "the node is closed";

    private final Mailbox<CompletableFuture<Long>> arrived = new Mailbox<>(future -> refuse(future, CLOSED));
    private final List<CompletableFuture<Long>> served = new ArrayList<>();
    private volatile boolean unseen;

    /** Asks for a snapshot of what is applied by now. Any thread; completed on the loop, or here when refused. */
    CompletableFuture<Long> ask() {
        final CompletableFuture<Long> future = new CompletableFuture<>();
        if (arrived.size() >= MAX_REQUESTS) {
            refuse(future, MAX_REQUESTS + " wait for one already");
            return future;
        }
        arrived.post(future);
        unseen = true;
        return future;
    }

    /** Returns whether a request has come since the last {@link #anybody()}. Any thread may call it. */
    boolean areUnseen() {
        return unseen;
    }

    /** Returns whether a request waits for the next freeze. */
    boolean anybody() {
        unseen = false;
        return !arrived.isEmpty();
    }

    /** Binds the waiting requests to the state that was just frozen, and returns whether there are any. */
    boolean serve() {
        arrived.drainTo(served);
        return !served.isEmpty();
    }

    void answer(long index) {
        served.forEach(future -> future.complete(index));
        NodeThread.leaveUserCode(); // what is chained to them ran here
        served.clear();
    }

    void refuse(String why) {
        served.forEach(future -> refuse(future, why));
        served.clear();
    }

    /** Takes nothing more, and answers all callers. */
    void stop() {
        arrived.close();
        refuse(CLOSED);
    }

    private static void refuse(CompletableFuture<Long> future, String why) {
        future.completeExceptionally(new RaftException("no snapshot was taken: " + why));
    }
}
