package io.balsa.raft.shared.member;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

import io.balsa.raft.Events;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Reading;
import io.balsa.raft.internal.RetriedRead;
import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.NullMarked;

/** Blocks the consumers in a member's process until they have events, or the member has left. Any thread. */
@NullMarked
@SuppressWarnings("FutureReturnValueIgnored") // the action only ends waits
public final class LocalConsumers {
    /** Lets a look outlast its consumer's timeout as at a port, so that a timeout of zero gets what is there. */
    private static final Duration GRACE = Duration.ofSeconds(2);
    /** A removed member runs on and writes nothing that would wake a wait, so each wait asks at this interval. */
    private static final long REMOVAL_CHECK_NS = 1_000_000_000;

    private final RaftNode<?> node;
    private final Set<EventWait<?>> waits = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean watchesEnd = new AtomicBoolean();

    /** Creates the consumers of {@code node}. */
    public LocalConsumers(RaftNode<?> node) {
        this.node = node;
    }

    /** Returns the events after {@code cursor}, or an empty batch after {@code timeout}. The caller decodes them. */
    public <E> Events<E> next(EventSource<E> source, Events.Cursor cursor, Duration timeout) {
        Objects.requireNonNull(cursor, "cursor");
        if (!watchesEnd.get() && watchesEnd.compareAndSet(false, true)) {
            node.ended().thenRun(() -> waits.forEach(wait -> wait.found().cancel(false)));
        }
        return EventWait.next(cursor, timeout, (reading, left) -> await(source, cursor, reading, left));
    }

    private <E> Optional<Events<E>> await(EventSource<E> source, Events.Cursor cursor, Reading reading,
                                          Duration timeout) {
        final long startNs = System.nanoTime();
        while (true) {
            final EventWait<E> wait = new EventWait<>(source, cursor, look -> node.lookAsync(look, Reading.STALE));
            waits.add(wait);
            try {
                RetriedRead.<Boolean>of(left -> node.look(wait::look, reading, left), node::status,
                    timeout.minusNanos(System.nanoTime() - startNs).plus(GRACE));
                return answerOf(wait, startNs, timeout.toNanos());
            } catch (CancellationException refused) {
                // The next look says why, or succeeds after an overload.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new RaftException("the wait for events was interrupted", e);
            } catch (ExecutionException e) {
                throw new RaftException("the wait for events has failed: " + e.getCause(), e);
            } finally {
                wait.found().cancel(false);
                waits.remove(wait);
            }
        }
    }

    private <E> Optional<Events<E>> answerOf(EventWait<E> wait, long startNs, long timeoutNs)
        throws InterruptedException, ExecutionException {
        while (true) {
            final long leftNs = timeoutNs - (System.nanoTime() - startNs);
            try {
                return Optional.of(wait.found().get(Math.min(leftNs, REMOVAL_CHECK_NS), TimeUnit.NANOSECONDS).get());
            } catch (TimeoutException nothing) {
                if (!node.leadership().hasLeader() && node.status().removed()) { // a status waits for the loop
                    throw new RaftException("this member was removed from its group, and gets no more events; read"
                        + " them at another member", nothing);
                }
                if (leftNs <= REMOVAL_CHECK_NS) {
                    return Optional.empty();
                }
            }
        }
    }
}
