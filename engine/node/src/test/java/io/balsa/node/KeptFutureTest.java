package io.balsa.node;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

import io.balsa.harness.Poll;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a future which its caller keeps does not hold the state of a closed member. */
@Tag("system")
class KeptFutureTest {
    private record Kept(CompletableFuture<SubmitOutcome<Long>> future, Reference<AtomicLong> state) {
        void awaitCollection() {
            Poll.await("the state is collected", () -> {
                System.gc();
                return state.refersTo(null);
            });
            assertEquals(1L, future.join().orElseThrow());
        }
    }

    @Test
    void aSingleMemberLetsGoOfItsState(@TempDir Path dir) {
        submitAndClose(BalsaNode.of(0, Loopback.members(1), dir)).awaitCollection();
    }

    @Test
    void aHostedMemberLetsGoOfItsState(@TempDir Path dir) {
        try (BalsaHost host = BalsaHost.of(0, Loopback.members(1), dir).open()) {
            submitAndClose(host.group("kept")).awaitCollection();
        }
    }

    private static Kept submitAndClose(BalsaNode member) {
        final AtomicLong state = new AtomicLong();
        try (RaftNode<Long> node = member.bootstrap(true)
            .start(ExactlyOnce.of((index, term, command, offset, length) -> state.incrementAndGet(), Codec.LONG))) {
            final Kept kept = new Kept(node.submitAsync(new byte[1], PATIENCE), new WeakReference<>(state));
            kept.future.join();
            return kept;
        }
    }
}
