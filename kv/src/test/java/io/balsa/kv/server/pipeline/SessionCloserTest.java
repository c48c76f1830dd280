package io.balsa.kv.server.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

import io.balsa.harness.Poll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shows in which order the sessions of clients that have left are closed, and which are given up. */
@Tag("system")
final class SessionCloserTest {
    private final SessionCloser closer = new SessionCloser();
    private final ConcurrentLinkedQueue<Integer> tried = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Boolean> firstResult = new CompletableFuture<>();

    @AfterEach
    void stop() {
        closer.close();
        firstResult.complete(true);
    }

    @Test
    void aSessionThatCannotBeClosedGoesBehindTheOthers() {
        holdFirstTry();
        closer.add(() -> tried.add(1));
        firstResult.complete(false);
        Poll.await("the first session is tried again", () -> tried.size() >= 3);
        assertEquals(List.of(0, 1, 0), tried.stream().limit(3).toList());
    }

    @Test
    void theOldestWaitingSessionGivesWay() {
        final int last = SessionCloser.MAX_WAITING + 1;
        holdFirstTry();
        IntStream.rangeClosed(1, last).forEach(session -> closer.add(() -> tried.add(session)));
        firstResult.complete(true);
        Poll.await("the newest session is closed", () -> tried.contains(last));
        assertEquals(IntStream.rangeClosed(0, last).filter(session -> session != 1).boxed().toList(),
            List.copyOf(tried));
    }

    /** Keeps the closer busy with session 0 until {@code firstResult} is complete. */
    private void holdFirstTry() {
        closer.add(() -> tried.add(0) && firstResult.join());
        Poll.await("the first try", () -> !tried.isEmpty());
    }
}
