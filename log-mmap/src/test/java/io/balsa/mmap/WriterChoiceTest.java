package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

import io.balsa.mmap.MmapConfig.Writer;
import io.balsa.mmap.internal.disk.ChronicleLibrary;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.segment.SegmentSpace;
import org.agrona.UnsafeApi;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A start takes the mapping where that is safe, and says so; the choice leaves no trace in the records. */
class WriterChoiceTest {
    @TempDir
    private Path temp;

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "MAPPED | ext4    | MAPPED | ext4 reserves space",
        "MAPPED | xfs     | MAPPED | xfs reserves space",
        "MAPPED | btrfs   | CALLS  | btrfs copies on write",
        "MAPPED | overlay | CALLS  | overlay is not known",
        "MAPPED | nfs4    | CALLS  | nfs4 is not known",
        "CALLS  | ext4    | CALLS  | it is configured"})
    @Tag("system")
    void theFileSystemDecides(Writer wanted, String type, Writer taken, String reason) {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final Disk disk = new PlainDisk() {
            @Override
            public String fileSystem(Path directory) {
                return type;
            }
        };
        try (MmapStorage storage = MmapStorage.open(dir, Directories.SMALL.withWriter(wanted), disk)) {
            final WriterChoice choice = storage.writerChoice();
            assertEquals(taken, choice.writer());
            assertTrue(choice.reason().startsWith(reason), choice::reason);
            Directories.appendDurably(storage.log(), 1, 3, 100);
            assertEquals(taken == Writer.MAPPED ? 3 : 0, QueueUser.appendedByTheLibrary(dir, Directories.SMALL) - 1,
                "documents behind the segment's header");
        }
    }

    @Test
    void aKernelThatRefusesTheAdviceGetsCalls() throws IOException {
        final WriterChoice choice = WriterChoice.of(Writer.MAPPED, temp, new PlainDisk(), () -> false);
        assertEquals(Writer.CALLS, choice.writer());
        assertTrue(choice.reason().startsWith("the kernel refuses MADV_POPULATE_WRITE"), choice::reason);
    }

    @Test
    void theProbeFailsWherePagesAreLargerThanAssumed() {
        assumeTrue(ChronicleLibrary.canMapPages(64 << 10), "this kernel knows no MADV_POPULATE_WRITE");
        assertTrue(ChronicleLibrary.canMapPages());
        assertFalse(ChronicleLibrary.canMapPages(UnsafeApi.pageSize() / 2));
    }

    @Test
    void theMappingIsTheDefault() {
        assertEquals(Writer.MAPPED, MmapConfig.defaults().writer());
    }

    @Test
    @Tag("system")
    void bothWritersPutTheSameBytesAtTheSamePlaces() throws IOException {
        final List<Path> mapped = segmentsBy(Writer.MAPPED);
        final List<Path> called = segmentsBy(Writer.CALLS);
        assertTrue(mapped.size() > 1, "segments");
        assertEquals(mapped.size(), called.size());
        for (int i = 0; i < mapped.size(); i++) {
            assertArrayEquals(behindTheFirstPage(mapped.get(i)), behindTheFirstPage(called.get(i)), "segment " + i);
        }
    }

    private List<Path> segmentsBy(Writer writer) {
        final Path dir = Directories.formatted(temp.resolve(writer.name()));
        try (MmapStorage storage = MmapStorage.open(dir, Directories.SMALL.withWriter(writer), new PlainDisk())) {
            for (int length = 8; length < 60_000; length = length * 9 / 8 + 1) {
                Directories.appendDurably(storage.log(), 1, 1, length);
            }
        }
        Directories.use(dir, storage -> assertTrue(storage.log().lastIndex() > 50)); // a start cuts off unused ends
        return Directories.segments(dir).stream().filter(file -> file.startsWith(SegmentFiles.runDirectory(dir, 1)))
            .toList();
    }

    /** In the first page the library notes where it wrote last. */
    private static byte[] behindTheFirstPage(Path segment) throws IOException {
        final byte[] bytes = Files.readAllBytes(segment);
        return Arrays.copyOfRange(bytes, SegmentSpace.PAGE, bytes.length);
    }
}
