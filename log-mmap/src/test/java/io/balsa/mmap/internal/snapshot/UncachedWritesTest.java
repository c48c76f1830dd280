package io.balsa.mmap.internal.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.balsa.mmap.SnapshotPace;
import io.balsa.mmap.internal.disk.FileSpace;
import io.balsa.mmap.internal.disk.ForwardingDisk;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.shared.Mounts;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A large snapshot leaves the page cache step by step, unless the next start is going to read it. */
@Tag("system")
class UncachedWritesTest {
    private static final int CACHED = UncachedWrites.CACHED_BYTES;
    private static final int STEP = 1 << 20;
    private static final int PAGE = FileSpace.PAGE;

    @TempDir
    private Path dir;
    private SnapshotFiles files;
    private final List<Long> droppedTo = new ArrayList<>();

    @BeforeEach
    void open() throws IOException {
        files = SnapshotFiles.open(dir, 1, 0, new SnapshotPace(STEP, 0, Long.MAX_VALUE),
            new ForwardingDisk(RealDisk.REAL) {
                private long forcedTo;

                @Override
                public void force(FileChannel channel, boolean metaData) throws IOException {
                    super.force(channel, metaData);
                    forcedTo = channel.size();
                }

                @Override
                public void dropCache(FileChannel channel, long from, long to) {
                    assertEquals(List.of((long) CACHED, forcedTo / PAGE * PAGE), List.of(from, to));
                    droppedTo.add(to);
                    super.dropCache(channel, from, to);
                }
            });
    }

    @AfterEach
    void close() {
        files.close();
    }

    @Test
    void eachForcedStepIsDroppedAndTheStateReadsBackWhole() throws IOException {
        final byte[] state = new byte[CACHED + 2 * STEP + 2 * PAGE];
        new SplittableRandom(1).nextBytes(state);
        final Snapshot snapshot = save(state);
        assertEquals(LongStream.of(STEP, 2 * STEP, 2 * STEP + 2 * PAGE).map(end -> CACHED + end).boxed().toList(),
            droppedTo);
        try (InputStream stored = files.open(snapshot)) {
            assertArrayEquals(state, stored.readAllBytes());
        }
    }

    @Test
    void theKernelKeepsLittleOfWhatWasDropped() throws IOException {
        assumeTrue(FileSpace.canAllocate() && Set.of("ext4", "xfs").contains(Mounts.typeOf(dir)), "needs the advice");
        final Snapshot snapshot = save(new byte[2 * CACHED]);
        try (FileChannel file = FileChannel.open(SnapshotDirectory.file(SnapshotDirectory.of(dir), snapshot))) {
            final MappedByteBuffer dropped = file.map(FileChannel.MapMode.READ_ONLY, CACHED, CACHED);
            final long cached = IntStream.range(0, CACHED / PAGE)
                .filter(page -> RealDisk.REAL.isCached(dropped, page * PAGE)).count();
            IoUtil.unmap(dropped);
            assertTrue(cached < CACHED / PAGE / 2, cached + " pages"); // the kernel may skip a page that is busy
        }
    }

    @Test
    void aSmallSnapshotStaysCached() {
        save(new byte[CACHED - PAGE]);
        assertEquals(List.of(), droppedTo);
    }

    @Test
    void theSnapshotOfAStopStaysCached() {
        files.onStopping();
        save(new byte[CACHED + STEP]);
        assertEquals(List.of(), droppedTo);
    }

    private Snapshot save(byte[] state) {
        return files.save(1, 1, 0, new TreeSet<>(List.of(0)), out -> out.write(state));
    }
}
