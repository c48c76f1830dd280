package io.balsa.mmap.internal.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import io.balsa.harness.Poll;
import io.balsa.mmap.Directories;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.Seams;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.tail.Progress;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Forces keep their distance where entries count in memory, unless something waits for one. */
class ForcePauseTest {
    private static final int ROUNDS = 120;
    private static final MmapConfig MAX_PAUSE = Directories.PACKED.withForcePause(Duration.ofSeconds(1));

    @TempDir(factory = MemoryDir.class)
    private Path temp;

    /** What ends a pause. */
    enum Cause {
        ASKED(RaftLog::forceSoon),
        MEMBERS(log -> log.append(1, RaftLog.CONFIGURATION, new UnsafeBuffer(new byte[1]), 0, 1)),
        COMPACTION(log -> log.compact(log.forcedIndex(), 0)),
        FILLING_TAIL(log -> {
            for (int i = 0; i < 3; i++) {
                Directories.awaitRoom(log, 50_000);
                Directories.append(log, 1, 50_000);
            }
        });

        @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
        private final Consumer<RaftLog> action;

        Cause(Consumer<RaftLog> action) {
            this.action = action;
        }
    }

    /** Opens a log whose pauses never run out. */
    private MmapStorage open(Durability durability, MmapConfig config) {
        return Seams.openOnStoppedClock(formatted(durability), config, RealDisk.REAL, false);
    }

    private Path formatted(Durability durability) {
        return Directories.formatted(temp.resolve("node"), Directories.IDENTITY.with(durability));
    }

    private static void awaitForced(RaftLog log, long index) {
        Directories.pollUntil(log, "entry " + index + " is forced", () -> log.forcedIndex() >= index);
    }

    @Test
    @Tag("system")
    void forcesBeginAPauseApart() {
        final Duration pause = Duration.ofMillis(20);
        final MmapConfig config = Directories.PACKED.withForcePause(pause);
        try (MmapStorage storage = MmapStorage.open(formatted(Durability.MEMORY_QUORUM), config)) {
            final long openedNs = System.nanoTime();
            for (int i = 0; i < 11; i++) {
                Directories.append(storage.log(), 1, 8);
                awaitForced(storage.log(), storage.log().lastIndex());
            }
            assertTrue(System.nanoTime() - openedNs >= 10 * pause.toNanos());
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("system")
    void nothingThatWaitsForAForceWaitsForThePause(Cause cause) {
        try (MmapStorage storage = open(Durability.MEMORY_QUORUM, MAX_PAUSE)) {
            final RaftLog log = storage.log();
            Directories.append(log, 1, 8);
            Directories.append(log, 1, 8); // so that the first compaction has an entry to drop
            log.forceSoon();
            awaitForced(log, 2);
            for (int i = 0; i < ROUNDS; i++) {
                Directories.awaitRoom(log, 100);
                Directories.append(log, 1, 8);
                final long waiting = log.lastIndex();
                cause.action.accept(log);
                awaitForced(log, waiting);
            }
        }
    }

    /** Such a tail admits no more than before, so a quarter of its capacity would never wait for a force. */
    @Test
    @Tag("system")
    void aFillingTailEndsThePauseAlsoAfterABatchOfShortEntriesHasEnlargedIt() {
        try (MmapStorage storage = open(Durability.MEMORY_QUORUM, MAX_PAUSE)) {
            final RaftLog log = storage.log();
            log.beginBatch();
            for (int i = 0; i < 65_534; i++) {
                log.append(1, RaftLog.NO_OP, new UnsafeBuffer(new byte[0]), 0, 0);
            }
            log.endBatch();
            log.forceSoon();
            awaitForced(log, log.lastIndex());
            final long waiting = log.lastIndex() + 1;
            Cause.FILLING_TAIL.action.accept(log);
            awaitForced(log, waiting);
        }
    }

    @Test
    @Tag("system")
    void aBatchThatSomebodyWaitsForEndsThePauseEachTime() {
        try (MmapStorage storage = open(Durability.MEMORY_QUORUM, MAX_PAUSE)) {
            final RaftLog log = storage.log();
            for (int i = 0; i < 4; i++) {
                log.beginBatch();
                Directories.append(log, 1, 8);
                log.forceSoon();
                Directories.append(log, 1, 8);
                log.endBatch();
                awaitForced(log, log.lastIndex());
            }
            assertEquals(4, log.forces().count());
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("system")
    void noForcePausesUnderForcedDurabilityOrWithoutAPause(Durability durability) {
        final MmapConfig config = durability == Durability.FORCED ? MAX_PAUSE : MAX_PAUSE.withForcePause(Duration.ZERO);
        try (MmapStorage storage = open(durability, config)) {
            for (int i = 0; i < ROUNDS; i++) {
                Directories.append(storage.log(), 1, 8);
                awaitForced(storage.log(), storage.log().lastIndex());
            }
            assertEquals(ROUNDS, storage.log().forces().count());
        }
    }

    @Test
    @Tag("system")
    void aCloseEndsThePause() throws InterruptedException {
        final Progress progress = new Progress();
        final ForcePause pause = new ForcePause(progress, Poll.NEVER.toNanos(), () -> 0);
        pause.await(0);
        final Thread waiting = Thread.ofPlatform().daemon().start(() -> pause.await(0));
        Poll.await("the pause", () -> LockSupport.getBlocker(waiting) == pause);
        progress.close();
        LockSupport.unpark(waiting);
        assertTrue(waiting.join(Poll.PATIENCE));
    }

    @Test
    void thePauseIsBoundedSoThatForcingCannotBeTurnedOff() {
        assertEquals(Duration.ofMillis(5), MmapConfig.defaults().forcePause());
        assertThrows(IllegalArgumentException.class, () -> MAX_PAUSE.withForcePause(Duration.ofMillis(1_001)));
        assertThrows(IllegalArgumentException.class, () -> MAX_PAUSE.withForcePause(Duration.ofMillis(-1)));
    }
}
