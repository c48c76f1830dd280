package io.balsa.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.NullMarked;

/**
 * Runs a replay on a thread of its own while the caller waits. On the caller's thread an interrupt could get lost,
 * since a member clears that flag after each call of the state machine.
 */
@NullMarked
final class ReplayThread {
    /** Reads a directory, and ends soon once {@code isCancelled} is true. */
    interface Work<T> {
        T run(BooleanSupplier isCancelled) throws IOException;
    }

    private ReplayThread() {
    }

    /**
     * Returns the result of {@code work}, whose thread has ended by then.
     *
     * @param failure begins the messages, such as "nothing was rescued"
     */
    static <T> T await(Path directory, String failure, Work<T> work) {
        final AtomicBoolean isCancelled = new AtomicBoolean();
        final FutureTask<T> task = new FutureTask<>(() -> work.run(isCancelled::get));
        final Thread thread = Thread.ofPlatform().name("balsa-replay").start(task);
        try {
            return task.get();
        } catch (InterruptedException e) {
            isCancelled.set(true);
            thread.interrupt();
            Thread.currentThread().interrupt();
            throw new RaftException(failure + ": the caller was interrupted", e);
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case Error error -> throw error;
                case RuntimeException unchecked -> throw unchecked;
                case IOException unreadable -> throw new RaftException(failure + " from " + directory + ": "
                    + FileFailures.explain(unreadable, "check the paths, the rights and the disk"), unreadable);
                case null, default -> throw new RaftException(failure + ": " + Causes.of(e), e);
            }
        } finally {
            Threads.join(thread);
        }
    }
}
