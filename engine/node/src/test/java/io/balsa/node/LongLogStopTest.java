package io.balsa.node;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

import io.balsa.harness.Poll;
import io.balsa.mmap.shared.DataFolder;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stops a member with sessions and real files after a long log. */
@Tag("system")
class LongLogStopTest {
    private static final int COMMANDS = 130_000;

    private final List<Logger> loggers =
        List.of(Logger.getLogger(RaftNode.class.getName()), Logger.getLogger(Rescue.class.getName()));
    private final List<String> lines = new CopyOnWriteArrayList<>();

    @TempDir
    private Path dir;
    @TempDir
    private Path results;

    /** Adds its release's {@code step} for each command. */
    private static final class Sum implements StateMachine<Long> {
        private final int step;
        private long total;
        private long applied;

        Sum(int step) {
            this.step = step;
        }

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            applied++;
            total += step;
            return total;
        }

        @Override
        public Optional<View> freeze() {
            final long frozen = total;
            return Optional.of(out -> new DataOutputStream(out).writeLong(frozen));
        }

        @Override
        public void restore(InputStream state) throws IOException {
            total = new DataInputStream(state).readLong();
        }
    }

    @BeforeEach
    void recordLines() {
        for (final Logger logger : loggers) {
            logger.setLevel(Level.INFO);
            logger.setFilter(line -> !lines.add(line.getMessage()));
        }
    }

    @AfterEach
    void resetLoggers() {
        for (final Logger logger : loggers) {
            logger.setLevel(null);
            logger.setFilter(null);
        }
    }

    private RaftNode<Long> start(Sum sum) {
        return BalsaNode.development(dir).start(ExactlyOnce.of(sum, Codec.LONG));
    }

    private static void fill(RaftNode<Long> node) {
        for (int done = 0; done < COMMANDS; done += 1000) {
            Stream.generate(() -> node.submitAsync(new byte[1], PATIENCE)).limit(1000).toList()
                .forEach(CompletableFuture::join);
        }
    }

    private void assertRun(int step, long total, long replayed) {
        final Sum sum = new Sum(step);
        try (RaftNode<Long> node = start(sum)) {
            assertEquals(List.of(total, replayed), node.read(() -> List.of(sum.total, sum.applied), PATIENCE));
            node.stop(PATIENCE);
        }
    }

    private List<String> snapshotFiles() {
        return List.of(DataFolder.SNAPSHOTS.of(dir).toFile().list());
    }

    private void awaitLine(String words) {
        Poll.await("a line with: " + words, () -> lines.stream().anyMatch(line -> line.contains(words)));
    }

    private void assertRescueSays(String words) {
        Rescue.of(dir).oldMembersAreStopped(true)
            .saveTo(results.resolve("rescued"), ExactlyOnce.of(new Sum(1), Codec.LONG));
        awaitLine(words);
    }

    @Test
    void aStopLeavesNothingToReplay() {
        try (RaftNode<Long> node = start(new Sum(1))) {
            fill(node);
            node.stop(PATIENCE);
        }
        assertRun(1, COMMANDS, 0);
        assertRescueSays("covers them all");
    }

    @Test
    void aLogStaysForWantOfSpaceAndOutlastsAFaultyRelease() throws IOException {
        final Path sparse = DataFolder.LOG.of(dir).resolve("sparse");
        final List<String> ofFounding;
        try (RaftNode<Long> node = start(new Sum(1));
             RandomAccessFile segment = new RandomAccessFile(sparse.toFile(), "rw")) {
            node.read(() -> true, PATIENCE);
            ofFounding = snapshotFiles();
            fill(node);
            segment.setLength(dir.toFile().getUsableSpace()); // Two segments of this size cannot fit.
            node.stop(PATIENCE);
            assertTrue(node.status().failure().isEmpty());
        }
        Files.delete(sparse);
        awaitLine("must stay free");
        assertEquals(ofFounding, snapshotFiles());

        try (RaftNode<Long> faulty = start(new Sum(2))) {
            awaitLine("entries wait to be applied");
            awaitLine("has replayed its log, and serves");
            faulty.stop(PATIENCE);
        }
        awaitLine("by replay");
        assertRun(1, COMMANDS, COMMANDS);
        assertRescueSays("replayed " + COMMANDS + " commands");
    }
}
