package io.balsa.mmap.internal.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.balsa.mmap.Directories;
import io.balsa.mmap.PlainDisk;
import io.balsa.mmap.internal.directory.FileWatch;
import io.balsa.mmap.internal.directory.LogLength;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.disk.SpareSpace;
import io.balsa.mmap.internal.recovery.Recovered;
import io.balsa.mmap.internal.segment.SegmentTable;
import io.balsa.mmap.internal.tail.Progress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the preparer's stop on a failing disk costs no file descriptor. */
final class SegmentPreparerTest {
    /** Opens channels whose {@code close} throws. A channel closes the file that it came from. */
    private static final class FailingDisk extends PlainDisk {
        private final List<FileChannel> opened = new ArrayList<>();

        @Override
        public FileChannel open(Path file, OpenOption... options) throws IOException {
            opened.add(new RandomAccessFile(file.toFile(), "rw") {
                @Override
                public void close() throws IOException {
                    super.close();
                    throw new IOException("Input/output error");
                }
            }.getChannel());
            return opened.getLast();
        }
    }

    @Test
    void theFileOfTheLengthIsClosedThoughThatOfTheZerosFails(@TempDir Path dir) throws IOException {
        Directories.use(Directories.formatted(dir), storage -> {}); // creates the files that FileWatch looks for
        final int segmentBytes = 16 << 20;
        final FailingDisk disk = new FailingDisk();
        final Progress progress = new Progress();
        final SegmentTable segments = new SegmentTable();
        final ZeroedAhead zeros = new ZeroedAhead(disk, progress, segmentBytes, true, () -> 0);
        zeros.begin(dir.resolve("segment"), 0);
        zeros.step();
        try (VoteFile votes = VoteFile.open(dir, RealDisk.REAL)) {
            final LogLength length = LogLength.begin(dir, votes, 0, disk, progress, () -> 0);
            final Recovered recovered = new Recovered(segments, 0, 1, 0, 0, 0, 0, null, null, null, 0, false);
            new SegmentPreparer(dir, segmentBytes, recovered, new SpareSpace(disk), zeros, length,
                new DirectoryForces(disk, progress), null, new FileWatch(dir, segments, null, progress, 0),
                new DescriptorShortage(dir, progress, () -> 0), progress, "preparer", Optional.empty()).stop();
        }
        assertEquals(List.of(false, false), disk.opened.stream().map(FileChannel::isOpen).toList());
    }
}
