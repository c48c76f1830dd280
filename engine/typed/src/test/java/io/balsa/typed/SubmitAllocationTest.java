package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import com.sun.management.ThreadMXBean;
import io.balsa.node.LocalGroup;
import io.balsa.raft.CommandStream;
import io.balsa.raft.SubmitOutcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bounds what the caller and three members allocate for a command. The bound holds without escape analysis. */
@Tag("system")
class SubmitAllocationTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int WINDOWS = 5;
    /** Under way together, so that the periodic work of slow members counts for little. */
    private static final int COMMANDS = 2_000;
    /** Leaves room for the futures of {@code submitAsync}, and for the copy that a follower sends. */
    private static final long MAX_BYTES = 2_000;
    private static final long MAX_STREAM_BYTES = 1_600;
    /** Four times what an idle group allocates. A window that load stretches past a second is not charged for it. */
    private static final long PERIODIC_BYTES_PER_MS = 256;

    @TempDir
    private Path dir;
    private long submitted;

    sealed interface Command {}

    record Add(String name, long amount) implements Command {}

    private static final class Total implements TypedMachine<Command, Long, Long> {
        private long total;

        @Override
        public Long apply(Command command) {
            total += ((Add) command).amount();
            return total;
        }

        @Override
        public Long snapshot() {
            return total;
        }

        @Override
        public void restore(Long state) {
            total = state;
        }
    }

    @Test
    void aCommandAllocatesLittleAtTheLeaderAndAtAFollower() {
        try (LocalGroup<TypedNode<Command, Long>> group =
            SteadyLeader.start(dir, member -> TypedNode.start(member, new Total()))) {
            final int leader = group.leaderId();
            for (final int id : new int[] {leader, (leader + 1) % 3}) {
                final TypedNode<Command, Long> node = group.member(id);
                assertAtMost(MAX_BYTES, "member " + id, group, command -> node.submitAsync(command, PATIENCE));
                try (CommandStream<Command, Long> stream = node.stream()) {
                    assertAtMost(MAX_STREAM_BYTES, "stream of member " + id, group,
                        command -> stream.submitAsync(command, PATIENCE));
                }
            }
            assertEquals(5 * submitted, group.member(0).submit(new Add("", 0), PATIENCE).orElseThrow());
        }
    }

    private void assertAtMost(long most, String name, LocalGroup<TypedNode<Command, Long>> group,
                              Function<Command, CompletableFuture<?>> way) {
        // Classes that load and buffers that grow show in a few windows, a command's garbage in all.
        final long[] bytes = new long[WINDOWS];
        Arrays.setAll(bytes, window -> bytesForEach(group, way));
        Arrays.sort(bytes);
        assertTrue(bytes[WINDOWS / 2] <= most, name + ": " + Arrays.toString(bytes));
    }

    private long bytesForEach(LocalGroup<TypedNode<Command, Long>> group, Function<Command, CompletableFuture<?>> way) {
        submitted += COMMANDS;
        final CompletableFuture<?>[] outcomes = new CompletableFuture<?>[COMMANDS];
        final long startNs = System.nanoTime();
        final long before = THREADS.getTotalThreadAllocatedBytes();
        Arrays.setAll(outcomes, place -> way.apply(new Add("account-17", 5)));
        for (final CompletableFuture<?> outcome : outcomes) {
            ((SubmitOutcome<?>) outcome.join()).orElseThrow();
        }
        for (int member = 0; member < 3; member++) {
            assertTrue(group.member(member).read(() -> true, PATIENCE), "it has applied the window's commands");
        }
        final long bytes = THREADS.getTotalThreadAllocatedBytes() - before;
        final long lateMs = Math.max(0, Duration.ofNanos(System.nanoTime() - startNs).minusSeconds(1).toMillis());
        return (bytes - lateMs * PERIODIC_BYTES_PER_MS) / COMMANDS;
    }
}
