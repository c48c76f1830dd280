package io.balsa.raft.shared.member;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.balsa.raft.Events;
import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.NullMarked;

/**
 * Gives consumers the events of a {@code StateQueue}, and holds those that wait for more. It has no public member,
 * since the queue would inherit that.
 *
 * <p>A consumer begins to wait between two commands, so it misses no wake-up. Any thread may end its wait.
 *
 * @param <E> the events
 */
@NullMarked
public abstract class EventSource<E> {
    /** Leaves the member's own consumers as many places as a port can take. */
    private static final int MAX_WAITERS = 8192;

    private final Set<Runnable> waiters = ConcurrentHashMap.newKeySet();

    /** Creates a source without waiters. */
    protected EventSource() {
    }

    /**
     * Finds the answer for a cursor, between two commands.
     *
     * @return empty if the cursor is that of the last event
     */
    protected abstract Optional<FoundEvents<E>> after(Events.Cursor cursor);

    /** Lets each waiting consumer look again after the present command, which may yet take its change back. */
    protected final void wakeConsumers() {
        if (!waiters.isEmpty()) {
            final List<Runnable> woken = List.copyOf(waiters);
            woken.forEach(waiters::remove);
            woken.forEach(Runnable::run);
        }
    }

    /** Runs {@code waiter} once, at the next wake-up. */
    final void add(Runnable waiter) {
        if (waiters.size() >= MAX_WAITERS) {
            throw new RaftException(
                MAX_WAITERS + " consumers wait for this queue, which is the limit; let one read for several");
        }
        waiters.add(waiter);
    }

    final void remove(Runnable waiter) {
        waiters.remove(waiter);
    }

    final int waiterCount() {
        return waiters.size();
    }
}
