package io.balsa.raft;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

import io.balsa.harness.OwnThread;
import io.balsa.harness.Poll;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.shared.member.RaftHost;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds a read while a command hangs half done, at a single member and at a member of a host. */
@OwnThread
@Tag("system")
@ParameterizedClass(name = "hosted: {0}")
@ValueSource(booleans = {false, true})
class HeldReadsOnThreadsTest {
    private final TwoCounts machine = new TwoCounts();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final CompletableFuture<Long> sum = new CompletableFuture<>();
    private final RaftHost host;
    private final RaftNode<Long> node;

    HeldReadsOnThreadsTest(boolean isHosted) {
        final RaftConfig config = RaftConfig.builder(1, List.of(1)).maxCommandBytes(64).build();
        final MemoryStorage storage = new MemoryStorage(1, new RingLog(1 << 10, 64));
        final Loopback.Port port = new Loopback(1, 8 << 10).port(1);
        host = isHosted ? RaftHost.open(1, List.of(), port, UnaryOperator.identity()) : null;
        node = isHosted ? host.start(config, storage, Map.of(), machine)
            : RaftNode.start(config, storage, port, machine);
    }

    @BeforeEach
    void holdARead() {
        final CompletableFuture<Void> entered = new CompletableFuture<>();
        node.read(() -> true, PATIENCE);
        machine.halfwayThrough(TwoCounts.Call.APPLY, 1, () -> {
            entered.complete(null);
            released.join();
        });
        assertEquals(RaftNode.ACCEPTED,
            node.offer(NodeGroup.command(0), 0, Integer.BYTES, new AgentGroup.Answers()));
        entered.join();
        assertEquals(RaftNode.ACCEPTED, node.offerRead(Reading.STALE, new CountReader(machine.counts, sum::complete)));
        // The loop takes reads in their order, so it has taken the first when these are answered.
        assertInstanceOf(ReadOutcome.Readable.class, node.awaitReadable(Reading.STALE, PATIENCE));
        assertInstanceOf(ReadOutcome.Readable.class, node.readableAsync(Reading.STALE).join());
        assertFalse(sum.isDone());
    }

    @AfterEach
    void close() {
        released.complete(null);
        node.close();
        if (host != null) {
            host.stop(PATIENCE);
        }
    }

    @Test
    void theReadSeesTheWholeCommand() {
        released.complete(null);
        assertEquals(2, sum.join());
    }

    /** Each completion moves the real clock on, so that the reads take many cycles. */
    @Test
    void aBurstOfHeldReadsIsCompletedBeforeTheNextCommand() {
        final int reads = 2000;
        final List<Long> sums = new ArrayList<>();
        final CountReader reader = new CountReader(machine.counts, seen -> {
            sums.add(seen);
            Threads.pause(20_000);
        });
        for (int i = 0; i < reads; i++) {
            assertEquals(RaftNode.ACCEPTED, node.offerRead(Reading.STALE, reader));
        }
        assertEquals(RaftNode.ACCEPTED,
            node.offer(NodeGroup.command(1), 0, Integer.BYTES, new AgentGroup.Answers()));
        assertInstanceOf(ReadOutcome.Readable.class, node.awaitReadable(Reading.STALE, PATIENCE));
        released.complete(null);
        Poll.await("the next command is applied", () -> node.read(() -> machine.counts[0], PATIENCE) == 2);
        assertEquals(Collections.nCopies(reads, 2L), sums);
    }

    @Test
    void aCloseRefusesTheReadWhileTheCallHangs() {
        node.close(20_000_000);
        assertEquals(-1, sum.join());
    }
}
