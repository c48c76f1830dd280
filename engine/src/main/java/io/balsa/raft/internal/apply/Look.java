package io.balsa.raft.internal.apply;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.balsa.raft.LookOutcome;
import io.balsa.raft.Outcome;
import io.balsa.raft.ReadCompletion;
import io.balsa.raft.internal.call.RepeatableCompletion;
import io.balsa.raft.internal.thread.NodeThread;

/**
 * Holds one call of {@code RaftNode.look}: a read-only function that runs between two commands, once the state is fresh
 * enough for the requested kind of read.
 */
public final class Look<T> implements ReadCompletion, RepeatableCompletion {
    /** The timeout of a caller that has named none. */
    public static final long NO_TIMEOUT = Long.MAX_VALUE;

    private final Supplier<? extends T> function;
    private final long timeoutNs;
    private final Consumer<Look<?>> queue;
    private final CompletableFuture<LookOutcome<T>> outcome = new CompletableFuture<>();
    private T value;

    /** Creates a look that passes itself to {@code queue} once the state is fresh enough. */
    public Look(Supplier<? extends T> function, long timeoutNs, Consumer<Look<?>> queue) {
        this.function = Objects.requireNonNull(function, "function");
        this.timeoutNs = timeoutNs;
        this.queue = queue;
    }

    /** Returns how long the caller will wait. It serves to refuse a look early; this class runs no timer. */
    long timeoutNs() {
        return timeoutNs;
    }

    /** Returns the caller's future, which fails with whatever the function throws. Cancelling it abandons the look. */
    public CompletableFuture<LookOutcome<T>> outcome() {
        return outcome;
    }

    /** The function runs later, in a call of its own. */
    @Override
    public boolean readsOnlyImmutableState() {
        return true;
    }

    @Override
    public void onReadable(long readIndex) {
        queue.accept(this);
    }

    @Override
    public void onNotReadable(Outcome.Reason reason, int leaderHint) {
        outcome.complete(new LookOutcome.NotReadable<>(reason, leaderHint));
    }

    /**
     * Runs the function, in a call of the state machine. It keeps the result for {@code finish}, and lets exceptions
     * propagate.
     */
    void run() {
        value = function.get();
    }

    /**
     * Completes the caller's future, and runs the code that is chained to it on this thread. Only the owner of the loop
     * calls this.
     *
     * @param index the applied index of the state that the function saw
     * @param failure what the function threw, or null
     */
    void finish(long index, Throwable failure) {
        NodeThread.enterUserCode(); // what is chained to the future runs here
        if (failure == null) {
            outcome.complete(new LookOutcome.Seen<>(index, value));
        } else {
            outcome.completeExceptionally(failure);
        }
        NodeThread.leaveUserCode();
    }
}
