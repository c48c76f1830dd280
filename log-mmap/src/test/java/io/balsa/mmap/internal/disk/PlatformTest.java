package io.balsa.mmap.internal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.mmap.ChildJvm;
import io.balsa.mmap.Directories;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.Seams;
import io.balsa.raft.shared.GuardedLogger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the log with the behaviour of other systems injected. */
@Tag("system")
class PlatformTest {
    @TempDir
    private Path temp;

    /** Keeps the log thread's records in the drive's cache until their channel is forced, as macOS does. */
    private static final class Mac extends RealDisk {
        private final String fileSystem;
        private final Set<FileChannel> cached = ConcurrentHashMap.newKeySet();
        private final Set<FileChannel> segments = ConcurrentHashMap.newKeySet();
        private volatile boolean written;

        Mac(String fileSystem) {
            super(Platform.of("Mac OS X"));
            this.fileSystem = fileSystem;
        }

        private void cache(FileChannel channel) {
            if (Thread.currentThread().getName().endsWith("-log") && segments.contains(channel)) {
                cached.add(channel);
                written = true;
            }
        }

        @Override
        public FileChannel open(Path file, OpenOption... options) throws IOException {
            final FileChannel channel = super.open(file, options);
            if (file.toString().endsWith(".cq4")) {
                segments.add(channel);
            }
            return channel;
        }

        @Override
        public String fileSystem(Path directory) {
            return fileSystem;
        }

        @Override
        public int write(FileChannel channel, ByteBuffer source, long position) throws IOException {
            cache(channel);
            return super.write(channel, source, position);
        }

        @Override
        public int writeForced(FileChannel channel, ByteBuffer source, long position) throws IOException {
            cache(channel);
            return super.writeForced(channel, source, position);
        }

        @Override
        public void forcePart(FileChannel channel, MappedByteBuffer mapped, int from, int to) throws IOException {
            cache(channel);
            super.forcePart(channel, mapped, from, to);
        }

        @Override
        public void force(FileChannel channel, boolean metaData) throws IOException {
            super.force(channel, metaData);
            cached.remove(channel);
        }
    }

    @ParameterizedTest
    @CsvSource({"apfs, false", "hfs, true", "ext4, true"})
    void onMacOsNothingCountsAsDurableInTheDrivesCache(String fileSystem, boolean inPlace) throws IOException {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final Mac disk = new Mac(fileSystem);
        assertEquals(inPlace, disk.writesInPlace(dir));
        try (MmapStorage storage = Seams.open(dir, Directories.SMALL, disk)) {
            for (int i = 0; i < 30; i++) { // more than a segment
                disk.written = false;
                Directories.appendDurably(storage.log(), 1, 1, 20_000);
                assertTrue(disk.written);
                assertEquals(Set.of(), disk.cached);
            }
            assertTrue(storage.log().compact(25, 0));
        }
        Directories.use(dir, storage -> assertEquals(30, storage.log().lastIndex()));
    }

    @Test
    void aSegmentIsSparseWhereTheFileSystemCopiesOnWrite() throws Exception {
        final Disk btrfs = new RealDisk(Platform.LINUX) {
            @Override
            public String fileSystem(Path directory) {
                return "btrfs";
            }
        };
        final Path segment = temp.resolve("segment");
        btrfs.preallocate(segment, 8 << 20);
        assertEquals(8 << 20, Files.size(segment));
        assertTrue(takenBytes(segment) < 1 << 20);
    }

    @Test
    void withoutNativeCallsTheLogTakesItsSpaceAndWarnsOnce() throws Exception {
        assumeTrue(FileSpace.canAllocate() && FileSpace.isReservedOn(RealDisk.REAL.fileSystem(temp)),
            "needs Linux, and a file system that reserves space");
        final Path dir = Directories.formatted(temp.resolve("node"));
        final List<String> lines = Jvm.withFlags(TwoStarts.class, "-Djffi.extract.dir=/dev/null/nowhere").with(dir)
            .run().expect(0).lines();
        assertEquals(1, lines.stream().filter(line -> line.contains("set java.io.tmpdir")).count(), lines::toString);
        assertTrue(takenBytes(Directories.segments(dir).getLast()) >= Directories.SMALL.segmentBytes());
    }

    static final class TwoStarts {
        private TwoStarts() {
        }

        public static void main(String[] args) {
            for (int start = 0; start < 2; start++) {
                try (MmapStorage storage = MmapStorage.open(Path.of(args[0]), Directories.SMALL)) {
                    Directories.appendDurably(storage.log(), 1, 1, 100);
                }
            }
            GuardedLogger.flush();
        }
    }

    private static long takenBytes(Path file) throws Exception {
        return Long.parseLong(Launch.of("du", "-k", file).run().expect(0).output().split("\t", -1)[0]) << 10;
    }

    @Test
    @Tag("slow")
    void aJvmThatCallsItselfMacOsOpensTheLog() throws Exception {
        assertTrue(openOn("Mac OS X").startsWith("opened "));
    }

    @Test
    void onWindowsOneLineNamesWsl() throws Exception {
        assertEquals("RaftException: Balsa does not run on Windows itself; use WSL 2, with the directory on its Linux "
            + "file system", openOn("Windows 11"));
    }

    private String openOn(String system) throws Exception {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final List<String> lines =
            ChildJvm.of(ChildJvm.Opener.class, dir, "-Dos.name=" + system).run().expect(0).lines();
        assertFalse(lines.isEmpty());
        return String.join("\n", lines);
    }
}
