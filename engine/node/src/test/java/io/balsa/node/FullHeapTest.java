package io.balsa.node;

import static io.balsa.harness.Poll.NEVER;
import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.AeronTransport;
import io.balsa.aeron.Endpoint;
import io.balsa.harness.FullHeap;
import io.balsa.harness.Jvm;
import io.balsa.harness.Poll;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fills the heap on a member's own threads, and keeps it full while they handle the error. */
@Tag("system")
class FullHeapTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberServesOrEndsAndKeepsWhatItAcknowledged(boolean isHosted, @TempDir Path dir) throws Exception {
        // On JDK 25, G1's limit on its overhead can refuse an allocation after the test has freed the heap.
        Jvm.withFlags(Service.class, "-Xmx32m", "-XX:MaxDirectMemorySize=256m", "-XX:+UseG1GC",
            "-XX:-UseGCOverheadLimit", Jvm.QUICK_START)
            .with(dir, Loopback.members(1).get(0), isHosted).run().expect(0);
    }

    @Test
    void theFirstReasonOutlastsAShutdownStepThatKeepsFailing(@TempDir Path dir) {
        final AtomicInteger failuresLeft = new AtomicInteger(26);
        final VirtualMachineError first = new InternalError("the first reason") {
            @Override
            public synchronized Throwable getCause() {
                final boolean isWorded = StackWalker.getInstance()
                    .walk(frames -> frames.anyMatch(frame -> frame.getClassName().endsWith(".Stop")));
                if (isWorded && failuresLeft.getAndDecrement() > 0) {
                    throw new OutOfMemoryError("Java heap space");
                }
                return null;
            }
        };
        final StateMachine<Long> failing = (index, term, command, offset, length) -> {
            throw first;
        };
        try (RaftNode<Long> node = BalsaNode.of(0, Loopback.members(1), dir).bootstrap(true)
            .start(ExactlyOnce.of(failing, Codec.LONG))) {
            assertFalse(node.submit(new byte[1], PATIENCE) instanceof SubmitOutcome.Applied);
            Poll.await("the member ends", node.ended()::isDone);
            final String reason = node.ended().join().orElseThrow();
            assertTrue(reason.contains("the first reason"), reason);
            assertTrue(failuresLeft.get() < 0);
        }
    }

    private enum Place {
        APPLY, LOOK, SNAPSHOT, APPLY_FOR_GOOD, NOWHERE
    }

    /** Counts commands. Its {@code main} takes a directory, an address, and whether to use a host. */
    static final class Service implements StateMachine<Long> {
        private static final byte[] COUNT = new byte[1];
        private static final byte[] TRIGGER = new byte[2];
        private static long acknowledged;

        private final FullHeap.Trap trap = new FullHeap.Trap();
        private volatile Place armed = Place.NOWHERE;
        private long count;

        public static void main(String[] args) {
            final Path dir = Path.of(args[0]);
            final Map<Integer, String> members = Map.of(0, args[1]);
            for (final Place place : Place.values()) {
                System.out.println(place);
                if (Boolean.parseBoolean(args[2])) {
                    try (BalsaHost host = BalsaHost.of(0, members, dir).open()) {
                        new Service().run(host.group("full"), place);
                    }
                } else {
                    new Service().run(BalsaNode.of(0, members, dir), place);
                }
            }
            if (!Boolean.parseBoolean(args[2])) {
                aCloseIsRepeated(AeronConfig.of(1, 0, Map.of(0, Endpoint.parse(args[1])), dir));
            }
        }

        private static void aCloseIsRepeated(AeronConfig config) {
            AeronTransport.open(config).close(); // links the calls
            final AeronTransport transport = AeronTransport.open(config);
            FullHeap.fill();
            try {
                transport.close();
            } catch (OutOfMemoryError expected) {
                // The port is still bound.
            }
            FullHeap.free();
            transport.close();
            assertDoesNotThrow(() -> AeronTransport.open(config).close());
        }

        private void run(BalsaNode member, Place place) {
            try (RaftNode<Long> node = member.bootstrap(acknowledged == 0).start(ExactlyOnce.of(this, Codec.LONG))) {
                for (int i = 0; i < 10; i++) {
                    assertEquals(++acknowledged, node.submitAsync(COUNT, PATIENCE).join().orElseThrow());
                }
                if (place != Place.NOWHERE) {
                    fillHeap(node, place);
                }
            }
        }

        private void fillHeap(RaftNode<Long> node, Place place) {
            final CompletableFuture<Optional<String>> ended = node.ended();
            assertFalse(ended.isDone());
            armed = place;
            final List<Future<?>> calls = new ArrayList<>(List.of(node.submitAsync(TRIGGER, NEVER),
                node.proposeAsync(TRIGGER), node.stream().submitAsync(TRIGGER, NEVER),
                node.lookAsync(() -> pass(Place.LOOK), Reading.LEADER)));
            if (place == Place.SNAPSHOT) {
                calls.add(node.takeSnapshot());
            }
            trap.awaitHandling();
            while (place == Place.APPLY_FOR_GOOD && !ended.isDone()) {
                Threads.pause(1_000_000);
            }
            FullHeap.free();
            armed = Place.NOWHERE;

            Poll.await("all callers are answered", () -> calls.stream().allMatch(Future::isDone));
            if (node.submit(TRIGGER, PATIENCE) instanceof SubmitOutcome.Applied) {
                assertTrue(place == Place.LOOK || place == Place.SNAPSHOT, "a member goes on after a failed apply");
                if (node.takeSnapshot().handle((index, failure) -> failure == null).join()) {
                    return;
                }
            }
            Poll.await("the member ends", ended::isDone);
            final String reason = ended.join().orElseThrow();
            assertTrue(reason.contains("more heap") && !reason.contains("disk"), reason);
        }

        private long pass(Place place) {
            if (place == armed) {
                trap.spring();
            }
            return count;
        }

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            pass(Place.APPLY);
            pass(Place.APPLY_FOR_GOOD);
            return length == COUNT.length ? ++count : count;
        }

        @Override
        public Optional<View> freeze() {
            final long frozen = count;
            return Optional.of(out -> {
                pass(Place.SNAPSHOT);
                new DataOutputStream(out).writeLong(frozen);
            });
        }

        @Override
        public void restore(InputStream state) throws IOException {
            count = new DataInputStream(state).readLong();
        }
    }
}
