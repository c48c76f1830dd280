package io.balsa.node;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.balsa.harness.Poll;
import io.balsa.mmap.LogStats;
import io.balsa.mmap.MmapConfig;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member tells its log the size to expect, and who waits for a force. */
@Tag("system")
final class LogUseTest {
    private static final int SEGMENT = 256 << 10;
    private static final int LENGTH = 10_000;
    /** So many pauses of a second take longer than one wait may. */
    private static final long ROUNDS = PATIENCE.toSeconds() + 20;

    @TempDir
    private Path dir;

    private static final class Stateless implements StateMachine<Long> {
        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            return index;
        }

        @Override
        public Optional<View> freeze() {
            return Optional.of(out -> out.write(1));
        }

        @Override
        public void restore(InputStream state) throws IOException {
            state.skipNBytes(1);
        }
    }

    private LocalGroup<RaftNode<Long>> start(Durability durability, long snapshotEveryBytes) {
        return LocalGroup.start(1, dir, member -> member.durability(durability)
            .log(new MmapConfig(SEGMENT, 4 * SEGMENT).withForcePause(Duration.ofSeconds(1)))
            .raft(raft -> raft.maxCommandBytes(2 * LENGTH).snapshotEveryBytes(snapshotEveryBytes).keepLogBytes(0))
            .start(new Stateless()));
    }

    private static long commit(RaftNode<Long> node) {
        return assertInstanceOf(Outcome.Committed.class,
            node.propose(new UnsafeBuffer(new byte[LENGTH]), 0, LENGTH, PATIENCE)).index();
    }

    /** Counts the files that stand ready; a log that reuses none has one at most. */
    private long readyFiles() {
        return Stream.of(dir.resolve("node0/log/run-0000000001").toFile().list())
            .filter(name -> name.endsWith(".precreated")).count();
    }

    @Test
    void aNewGroupPacksItsEntriesAndKeepsFreedSegments() {
        try (LocalGroup<RaftNode<Long>> group = start(Durability.FORCED, 4L * SEGMENT)) {
            final RaftNode<Long> node = group.leader();
            Poll.await("a freed segment is kept", () -> commit(node) > 0 && readyFiles() > 1);
            commit(node);
        }
        assertTrue(LogStats.read(dir.resolve("node0")).recordsByKind().containsKey("entries"));
    }

    @Test
    void aCallerWhoAsksForTheDurableIndexEndsThePause() {
        try (LocalGroup<RaftNode<Long>> group = start(Durability.MEMORY_QUORUM, 0)) {
            final RaftNode<Long> node = group.leader();
            final AtomicLong index = new AtomicLong(commit(node));
            final long last = index.get() + ROUNDS;
            Poll.await("one command after another becomes durable", () -> {
                if (node.status().durableIndex() >= index.get()) {
                    index.set(commit(node));
                }
                return index.get() >= last;
            });
        }
    }
}
