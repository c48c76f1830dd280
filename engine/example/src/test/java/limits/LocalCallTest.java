package limits;

import static limits.Command.Operation.GRANT;
import static limits.Command.Operation.SPEND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.sun.management.ThreadMXBean;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Transport;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the replies and the garbage of local calls, on one member with real threads and a real log. */
@Timeout(300)
class LocalCallTest {
    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    /** Gives each span two state hashes, since a member takes one every 1,024 entries. */
    private static final int ACCOUNTS = 2_048;
    private static final int WARM_UP = 50;
    private static final int SPANS = 21;

    private final Limits limits = new Limits(ACCOUNTS);
    @TempDir
    private Path dir;

    @Test
    void warmCommandsAndReadsAllocateNothingOnceTheirMapsAreCopied() throws InterruptedException {
        try (RaftNode<Reply> node = start(limits)) {
            final LocalLoad load = new LocalLoad(node, limits);
            for (int pass = 0; pass < WARM_UP; pass++) {
                assertEquals(ACCOUNTS, load.pass(ACCOUNTS));
            }
            node.takeSnapshot().join();
            // The thread that prepares the log's files allocates as time passes, whatever the calls do.
            final long[] threads = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("balsa-0-") && !thread.getName().endsWith("-preparer"))
                .mapToLong(Thread::threadId).toArray();
            assertTrue(allocatedByAPass(load, threads) > ACCOUNTS, "the count includes the copies of the frozen maps");

            // The garbage of a call or a hash shows in every span; a late compilation shows in few.
            final long[] allocated = new long[SPANS];
            for (int span = 0; span < SPANS; span++) {
                allocated[span] = allocatedByAPass(load, threads);
            }
            Arrays.sort(allocated);
            assertEquals(0, allocated[SPANS / 2], "the median of these bytes: " + Arrays.toString(allocated));
        }
    }

    @Test
    void oneCallCarriesCommandsAndReadsUntilItsMemberStops() throws InterruptedException {
        try (RaftNode<Reply> node = start(limits)) {
            final LocalCall call = new LocalCall(node, limits);
            assertThrows(NullPointerException.class, () -> call.offer(null, 7, 5)); // leaves the call free
            call.offerRead(7);
            assertEquals(Reply.NO_ACCOUNT, call.await());
            call.offer(GRANT, 7, 5);
            assertEquals(Reply.OK, call.await());
            call.offer(SPEND, 7, 6);
            assertEquals(Reply.OVER_LIMIT, call.await());
            call.offerRead(7);
            assertEquals(Reply.OK, call.await());
            assertEquals(5, call.limit());

            node.stop(LimitsClient.TIMEOUT);
            call.offer(SPEND, 7, 1);
            assertEquals(Reply.REJECTED, call.await());
            call.offerRead(7);
            assertEquals(Reply.REJECTED, call.await());
        }
    }

    @Test
    void anInterruptedCallStaysInFlightAndRefusesAnother() throws InterruptedException {
        final CompletableFuture<Reply> held = new CompletableFuture<>();
        try (RaftNode<Reply> node = start((index, term, command, offset, length) -> held.join())) {
            final LocalCall call = new LocalCall(node, limits);
            try {
                call.offer(GRANT, 7, 5);
                Thread.currentThread().interrupt();
                assertThrows(InterruptedException.class, call::await);
                assertThrows(IllegalStateException.class, () -> call.offerRead(7));
            } finally {
                held.complete(Reply.OK); // the member's close waits for apply
            }
            assertEquals(Reply.OK, call.await());
        }
    }

    /** Counts the bytes of the caller and of the member's threads, from the offers to the completions. */
    private static long allocatedByAPass(LocalLoad load, long[] memberThreads) throws InterruptedException {
        final long[] before = THREADS.getThreadAllocatedBytes(memberThreads);
        final long callerBefore = THREADS.getCurrentThreadAllocatedBytes();
        assertEquals(ACCOUNTS, load.pass(ACCOUNTS));
        long bytes = THREADS.getCurrentThreadAllocatedBytes() - callerBefore;
        final long[] after = THREADS.getThreadAllocatedBytes(memberThreads);
        for (int i = 0; i < after.length; i++) {
            bytes += Math.max(0, after[i] - before[i]); // a thread that has ended reports -1
        }
        return bytes;
    }

    private RaftNode<Reply> start(StateMachine<Reply> machine) {
        MmapStorage.format(dir, new Storage.Identity(1, 0, 1, Storage.Standing.VOTER));
        final RaftNode<Reply> node = RaftNode.start(RaftConfig.of(0, List.of(0)),
            MmapStorage.open(dir, MmapConfig.defaults()), new NoNetwork(), ExactlyOnce.of(machine, Reply.CODEC));
        node.read(() -> true, LimitsClient.TIMEOUT); // waits for the election
        return node;
    }

    /** Replaces Aeron, whose polling allocates two iterators in each cycle until the JVM has optimized it. */
    private static final class NoNetwork implements Transport {
        @Override public int maxFrameLength(int stream) { return 1 << 16; }
        @Override public int offer(int to, int stream, DirectBuffer frame, int at, int length) { return NOT_CONNECTED; }
        @Override public int poll(FrameHandler handler, int limit) { return 0; }
        @Override public int doWork() { return 0; }
        @Override public void close() {}
    }
}
