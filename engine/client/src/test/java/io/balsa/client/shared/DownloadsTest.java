package io.balsa.client.shared;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

import io.balsa.raft.spi.RaftException;
import org.junit.jupiter.api.Test;

/** Holds snapshots for clients that fall silent, at a member whose threads may be slow or overloaded. */
@SuppressWarnings("FutureReturnValueIgnored") // later calls tell what has become of them
class DownloadsTest implements Downloads.Scheduler {
    private final Downloads<Integer> downloads =
        new Downloads<>(this, new Downloads.Protocol(2, "no place", "closed", cause -> "unreadable: " + cause));
    private final Queue<Timer> timers = new ArrayDeque<>();
    private Duration now = Duration.ZERO;
    private Executor threads = Runnable::run;
    private int closed;

    private record Timer(Duration due, Runnable task) {
    }

    @Override
    public <T> CompletableFuture<T> aside(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, threads);
    }

    @Override
    public void after(Duration delay, Runnable task) {
        timers.add(new Timer(now.plus(delay), task));
    }

    private void pass(Duration time) {
        final Duration end = now.plus(time);
        while (!timers.isEmpty() && timers.element().due().compareTo(end) <= 0) {
            now = timers.element().due();
            timers.remove().task().run();
        }
        now = end;
    }

    private void overload() {
        threads = task -> {
            throw new RaftException("too much waits");
        };
    }

    private InputStream state() {
        return new ByteArrayInputStream(new byte[] {1, 2, 3}) {
            @Override
            public void close() {
                closed++;
            }
        };
    }

    private CompletableFuture<InputStream> begin(int key, Supplier<CompletableFuture<InputStream>> take) {
        return downloads.begin(key, take, state -> state);
    }

    private CompletableFuture<InputStream> begin(int key) {
        return begin(key, () -> completedFuture(state()));
    }

    @Test
    void theLastChunkIsRepeatedAndNoOther() {
        begin(1);
        assertArrayEquals(new byte[] {1, 2}, downloads.chunk(1, 0).resultNow());
        assertArrayEquals(new byte[] {1, 2}, downloads.chunk(1, 0).resultNow());
        assertArrayEquals(new byte[] {3}, downloads.chunk(1, 2).resultNow());
        assertEquals("byte 0 is out of turn; begin again", downloads.chunk(1, 0).exceptionNow().getMessage());
        assertArrayEquals(new byte[0], downloads.chunk(1, 3).resultNow());
    }

    @Test
    void aRefusedRequestLeavesNoFormerChunkAtItsPlace() {
        begin(1);
        downloads.chunk(1, 0);
        overload();
        assertThrows(RaftException.class, () -> downloads.chunk(1, 2));
        threads = Runnable::run;
        assertArrayEquals(new byte[] {3}, downloads.chunk(1, 2).resultNow());
    }

    @Test
    void aSnapshotIsClosedAfterAMinuteOfSilenceAndNoSooner() {
        begin(1);
        begin(2);
        pass(Downloads.IDLE.minusNanos(1));
        assertArrayEquals(new byte[] {1, 2}, downloads.chunk(2, 0).resultNow());
        assertEquals(0, closed);

        pass(Downloads.IDLE);
        assertEquals(1, closed);
        assertEquals("closed", downloads.chunk(1, 0).exceptionNow().getMessage());
        assertArrayEquals(new byte[] {3}, downloads.chunk(2, 2).resultNow());
        downloads.close(1);
        assertEquals(1, closed, "once is enough");
    }

    @Test
    void silentClientsDoNotKeepOthersOut() {
        for (int round = 1; round <= 2; round++) {
            for (int key = 1; key <= Downloads.MAX_OPEN; key++) {
                assertFalse(begin(key).isCompletedExceptionally());
            }
            assertEquals("no place", begin(0).exceptionNow().getMessage());
            assertEquals(1, timers.size());
            pass(Downloads.IDLE.plusSeconds(5));
            assertEquals(round * Downloads.MAX_OPEN, closed);
            assertTrue(timers.isEmpty(), "nothing is left to poll");
        }
    }

    @Test
    void aClientThatWaitsForTheDiskIsNotIdle() {
        final Queue<Runnable> reads = new ArrayDeque<>();
        begin(1);
        threads = reads::add;
        downloads.chunk(1, 0);
        pass(Downloads.IDLE.multipliedBy(2));
        threads = Runnable::run;
        reads.remove().run();
        pass(Downloads.IDLE);
        assertArrayEquals(new byte[] {3}, downloads.chunk(1, 2).resultNow());
    }

    @Test
    void aFailureOfTheDiskIsNamed() {
        begin(1, () -> completedFuture(new ByteArrayInputStream(new byte[0]) {
            @Override
            public byte[] readNBytes(int length) throws IOException {
                throw new IOException("planted");
            }
        }));
        assertTrue(downloads.chunk(1, 0).exceptionNow().getMessage().matches("unreadable: .*planted.*"));
    }

    @Test
    void allAreClosedWithThePortEvenUnderOverload() {
        final CompletableFuture<InputStream> late = new CompletableFuture<>();
        begin(1);
        begin(2, () -> late);
        overload();
        downloads.closeAll();
        late.complete(state());
        assertEquals(2, closed);
    }

    @Test
    void noSnapshotIsTakenWithoutAPlaceAndAFailureFreesIt() {
        final CompletableFuture<InputStream> taking = new CompletableFuture<>();
        for (int key = 1; key <= Downloads.MAX_OPEN; key++) {
            assertFalse(begin(key, () -> taking).isDone());
        }
        assertTrue(begin(0, () -> taking).isCompletedExceptionally());
        taking.completeExceptionally(new RaftException("the disk is full"));
        assertFalse(begin(0, CompletableFuture::new).isDone());
    }

    @Test
    void aSnapshotThatCannotBeOpenedTakesNoPlace() {
        for (int key = 0; key <= Downloads.MAX_OPEN; key++) {
            assertEquals("planted", begin(key, () -> {
                throw new IllegalStateException("planted");
            }).exceptionNow().getMessage());
        }
    }
}
