package io.balsa.mmap.internal.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

import io.balsa.mmap.Directories;
import io.balsa.mmap.LogLines;
import io.balsa.mmap.PlainDisk;
import io.balsa.mmap.PowerCut;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.tail.Progress;
import io.balsa.raft.spi.StorageException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is known of the length of a log without the log. */
class LogLengthTest {
    private static final long RUN = 1;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    @TempDir
    private Path temp;
    private final LogLines told = new LogLines(LogLength.class);
    private final Progress progress = new Progress();
    private Path dir;
    private PowerCut disk;
    private VoteFile votes;
    private LogLength length;
    private long now = -5;
    private boolean full;

    @BeforeEach
    void open() throws IOException {
        dir = Directories.formatted(temp.resolve("node"));
        disk = new PowerCut(dir, new SplittableRandom(1));
        votes = VoteFile.open(dir, disk);
        votes.raiseBoot(0);
        length = LogLength.begin(dir, votes, 0, disk, progress, () -> now);
    }

    @AfterEach
    void close() throws IOException {
        length.close();
        votes.close();
        told.close();
    }

    private long noted() throws IOException {
        return LogLength.noted(dir, RUN, RealDisk.REAL).records();
    }

    @Test
    void whatIsReachedIsNotedAtOnceForTheProcessThatComesNext() throws IOException {
        assertEquals(0, noted());
        length.reached(7);
        assertEquals(7, noted());
        length.reached(9);
        assertEquals(9, noted());
        assertEquals(0, LogLength.noted(dir, RUN + 1, RealDisk.REAL).records(), "of another run nothing is known");
        assertEquals(0, LogLength.noted(dir, RUN - 1, RealDisk.REAL).records());
    }

    @Test
    void afterAFailedForceNothingIsProvenAndTheLengthIsKnown() throws IOException {
        length.reached(7);
        assertEquals(7, LogLength.noted(dir, RUN, RealDisk.REAL).proven());
        LogLength.distrust(dir, disk);
        length.reached(8);
        assertEquals(new LogLength.Noted(8, true), LogLength.noted(dir, RUN, RealDisk.REAL));
        assertEquals(0, LogLength.noted(dir, RUN, RealDisk.REAL).proven());
        votes.raiseBoot(8);
        assertTrue(LogLength.noted(dir, RUN + 1, RealDisk.REAL).forceFailed(), "until all is written anew");
        LogLength.begin(dir, votes, 8, disk, progress, () -> now).close();
        assertEquals(new LogLength.Noted(8, false), LogLength.noted(dir, RUN + 1, RealDisk.REAL));
    }

    @Test
    void aSecondAfterTheLogHasGrownItsNoteOutlivesThePower() throws IOException {
        assertEquals(LogLength.NOTHING_DUE, length.forceWhenDue());
        length.reached(7);
        assertEquals(SECOND, length.forceWhenDue());
        length.reached(8);
        now += SECOND - 1;
        assertEquals(1, length.forceWhenDue());
        now++;
        assertEquals(LogLength.NOTHING_DUE, length.forceWhenDue());
        length.reached(9);
        assertEquals(SECOND, length.forceWhenDue(), "it has grown again");
        for (int cut = 0; cut < 20; cut++) {
            final Path left = temp.resolve("left-" + cut);
            disk.look(left);
            assertTrue(LogLength.noted(left, RUN, RealDisk.REAL).records() >= 8, "each time");
        }
    }

    @Test
    void damageToTheNewestNoteLeavesTheOneBefore() throws IOException {
        for (final int records : new int[] {7, 8}) {
            length.reached(records);
            length.forceWhenDue();
            now += SECOND;
            length.forceWhenDue();
        }
        length.reached(9);
        length.reached(10);
        assertEquals(10, noted());
        Directories.flipBit(VoteFile.path(dir), 2 * VoteFile.SLOT_DISTANCE + 64 + 25L);
        assertEquals(9, noted());
        Directories.flipBit(VoteFile.path(dir), 2 * VoteFile.SLOT_DISTANCE + 25L);
        assertEquals(8, noted());
        Directories.flipBit(VoteFile.path(dir), 4 * VoteFile.SLOT_DISTANCE + 25L);
        assertEquals(7, noted());
    }

    @Test
    void aForceThatFailsEndsTheLog() {
        length.reached(7);
        length.forceWhenDue();
        now += SECOND;
        disk.failForce();
        length.forceWhenDue();
        final StorageException failed = assertThrows(StorageException.class, progress::checkHealthy);
        assertTrue(failed.getMessage().contains("check the disk"), failed.getMessage());
    }

    @Test
    void aFullDiskThatCopiesOnWriteEndsNothing() throws IOException {
        final Disk copying = new PlainDisk() {
            @Override
            public boolean writesInPlace(Path directory) {
                return false;
            }

            @Override
            public int write(FileChannel channel, ByteBuffer source, long position) throws IOException {
                if (full) {
                    throw new IOException("planted: no space left on device");
                }
                return super.write(channel, source, position);
            }
        };
        try (LogLength other = LogLength.begin(dir, votes, 0, copying, progress, () -> now)) {
            other.reached(7);
            full = true;
            other.reached(8);
            other.reached(9);
            assertEquals(1, told.all().size(), () -> "told once: " + told.all());
            progress.checkHealthy();
            assertEquals(7, noted());
            full = false;
            other.reached(10);
            assertEquals(10, noted());
        }
    }
}
