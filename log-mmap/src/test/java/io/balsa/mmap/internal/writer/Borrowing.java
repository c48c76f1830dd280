package io.balsa.mmap.internal.writer;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicBoolean;

import io.balsa.harness.Poll;
import io.balsa.mmap.Directories;
import io.balsa.mmap.internal.tail.Progress;
import io.balsa.raft.spi.RaftLog;

/** Does what a node's loop does to force a batch itself. */
final class Borrowing {
    private Borrowing() {
    }

    /** Opens a batch of two entries with so many bytes in all, once the log thread sleeps. */
    static void beginBatch(RaftLog log, int bytes) {
        Poll.await("the log thread sleeps", Directories.partOf(log, Progress.class)::parked);
        log.beginBatch();
        Directories.append(log, 1, bytes / 2);
        Directories.append(log, 1, bytes / 2);
    }

    /** Forces such a batch on this thread. The log thread may wake at any time, and another batch follows then. */
    static void force(RaftLog log, int bytes, Runnable beforeWait) {
        final AtomicBoolean hasBegun = new AtomicBoolean();
        for (int batches = 0; !hasBegun.get(); batches++) {
            assertTrue(batches < 10, "the sleeping log thread keeps its work");
            beginBatch(log, bytes);
            log.forceBatch(() -> {
                hasBegun.set(true);
                beforeWait.run();
            });
        }
    }
}
