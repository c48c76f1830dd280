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
    private static final int ACCOUNTS = 64;
    private static final int WARM_UP = 100;
    private static final int SPANS = 51;

    private final Limits limits = new Limits(ACCOUNTS);
    @TempDir
    private Path dir;

    @Test
    void warmCommandsAndReadsAllocateNothingOnceTheirMapsAreCopied() throws InterruptedException {
        try (RaftNode<Reply> node = start(limits)) {
            final LocalLoad load = new LocalLoad(node, limits);
            for (int pass = 0; pass < WARM_UP; pass++) {
                allocatedByAPass(load);
            }
            node.takeSnapshot().join();
            allocatedByAPass(load); // copies the frozen maps

            // The garbage of a call shows in every span; that of a timer or a compilation shows in some.
            final long[] allocated = new long[SPANS];
            for (int span = 0; span < SPANS; span++) {
                allocated[span] = allocatedByAPass(load);
            }
            assertTrue(Arrays.stream(allocated).anyMatch(bytes -> bytes == 0), Arrays.toString(allocated));
        }
    }

    @Test
    void oneCallCarriesCommandsAndReadsUntilItsMemberStops() throws InterruptedException {
        try (RaftNode<Reply> node = start(limits)) {
            final LocalCall call = new LocalCall(node, limits);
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
            call.offer(GRANT, 7, 5);
            Thread.currentThread().interrupt();
            assertThrows(InterruptedException.class, call::await);
            assertThrows(IllegalStateException.class, () -> call.offerRead(7));
            held.complete(Reply.OK);
            assertEquals(Reply.OK, call.await());
        }
    }

    /** Counts the bytes of all threads, from the offers to the completions. */
    private static long allocatedByAPass(LocalLoad load) throws InterruptedException {
        final long before = THREADS.getTotalThreadAllocatedBytes();
        assertEquals(ACCOUNTS, load.pass(ACCOUNTS));
        return THREADS.getTotalThreadAllocatedBytes() - before;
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
