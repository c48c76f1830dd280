package io.balsa.kv.server.net;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;

import io.balsa.harness.Poll;
import org.agrona.LangUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a loop that has failed leaves no client waiting. */
@Tag("system")
final class SocketLoopTest {
    private static final class Connection implements SocketLoop.Handler {
        private volatile boolean isAbandoned;

        @Override
        public void ready() {
            // The socket is never connected.
        }

        @Override
        public boolean checkOverdue(long nowNs) {
            return false;
        }

        @Override
        public void abandon() {
            isAbandoned = true;
        }
    }

    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    @Test
    void aFullHeapEndsTheLoopAndIsReported() throws Exception {
        final Error full = new OutOfMemoryError("Java heap space");
        try (SocketLoop loop = new SocketLoop("crowded", () -> {}, failure::complete)) {
            loop.execute(() -> LangUtil.rethrowUnchecked(full));
            loop.start();
            assertSame(full, failure.get());
            assertFalse(loop.selector().isOpen());
        }
    }

    @Test
    void aLoopThatNeverStartedFreesItsSelector() {
        final SocketLoop loop = new SocketLoop("unstarted", () -> {}, failure::complete);
        loop.close();
        assertFalse(loop.selector().isOpen());
    }

    @Test
    void anIoErrorEndsTheOpenConnectionsAndRefusesLaterOnes() throws Exception {
        final ClientBudget budget = new ClientBudget(1 << 20, 0, () -> 0);
        final Runnable failTurn = () -> LangUtil.rethrowUnchecked(new IOException("the selector failed"));
        try (SocketLoop loop = new SocketLoop("failing", failTurn, failure::complete);
             ClientSocket early = new ClientSocket(SocketChannel.open(), loop, budget, 0);
             ClientSocket late = new ClientSocket(SocketChannel.open(), loop, budget, 0)) {
            final Connection connection = new Connection();
            early.register(connection);
            loop.execute(() -> {}); // With a task queued, the first turn does not wait.
            loop.start();
            Poll.await("the loop ends", () -> !loop.selector().isOpen());
            assertTrue(connection.isAbandoned);
            assertThrows(IOException.class, () -> late.register(new Connection()));
        }
    }
}
