package io.balsa.mmap.internal.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.mmap.Directories;
import io.balsa.mmap.Form;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.internal.log.MmapRaftLog;
import io.balsa.raft.shared.Trees;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.StorageException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A log ends when its files lose their names, and only then. */
class FileWatchTest {
    private static final int LENGTH = 50_000;

    @TempDir
    private Path temp;

    enum Loss {
        REMOVED, MOVED, REPLACED, EMPTIED
    }

    private static List<Path> all(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            return files.sorted().toList();
        }
    }

    private static MmapRaftLog logOf(MmapStorage storage) {
        return (MmapRaftLog) storage.log();
    }

    @ParameterizedTest
    @CsvSource({"REMOVED, '', was removed", "MOVED, '', was removed", "REMOVED, log, was removed",
        "MOVED, vote, was removed", "REPLACED, vote, was replaced", "REMOVED, lock, was removed",
        "REMOVED, oldest, was removed", "REPLACED, oldest, was replaced", "EMPTIED, oldest, was cut short",
        "REMOVED, newest, was removed", "REPLACED, newest, was replaced"})
    @Tag("system")
    void aStopAfterALossIsNotCleanAndMakesNoFile(Loss loss, String name, String words) throws IOException {
        final Path dir = Directories.formatted(temp.resolve("node"));
        Directories.use(dir, storage -> Directories.appendDurably(storage.log(), 1, 1, 100));
        final MmapStorage storage = MmapStorage.open(dir, Directories.SMALL);
        Directories.awaitIdlePreparer(storage.log());
        assertTrue(logOf(storage).areFilesInPlace());
        final Path lost = switch (name) {
            case "oldest" -> Directories.segments(dir).getFirst();
            case "newest" -> Directories.segments(dir).getLast();
            default -> dir.resolve(name);
        };
        switch (loss) {
            case REMOVED -> Trees.delete(lost);
            case MOVED -> Files.move(lost, temp.resolve("away"));
            case REPLACED -> replace(lost, FileTime.fromMillis(0));
            case EMPTIED -> Files.write(lost, new byte[0]);
        }
        final List<Path> left = all(temp);
        storage.keepCommitted(new Storage.Committed(1, 1));
        final String message = assertThrows(StorageException.class, storage::close).getMessage();
        assertTrue(message.startsWith(lost + " " + words), message);
        assertEquals(left, all(temp));
    }

    private void replace(Path file, FileTime modified) throws IOException {
        final Path copy = Files.setLastModifiedTime(Files.copy(file, temp.resolve("copy")), modified);
        Files.move(copy, file, StandardCopyOption.ATOMIC_MOVE);
    }

    @Test
    @Tag("system")
    void aNewNumberAloneIsALossOnlyOfTheSegmentInUse() throws IOException {
        final Path dir = Directories.formatted(temp.resolve("node"));
        Directories.use(dir, storage -> Directories.appendDurably(storage.log(), 1, 1, 100));
        final MmapStorage storage = MmapStorage.open(dir, Directories.SMALL);
        Directories.awaitIdlePreparer(storage.log());
        assertTrue(logOf(storage).areFilesInPlace());
        final Path complete = Directories.segments(dir).getFirst();
        replace(complete, Files.getLastModifiedTime(complete));
        assertTrue(logOf(storage).areFilesInPlace());
        final Path inUse = Directories.segments(dir).getLast();
        replace(inUse, Files.getLastModifiedTime(inUse));
        final String message = assertThrows(StorageException.class, storage::close).getMessage();
        assertTrue(message.startsWith(inUse + " was replaced"), message);
    }

    @Test
    @Tag("system")
    void aSegmentThatBeginsAfterALossMakesNoFolder() throws IOException {
        final Path dir = Directories.formatted(temp.resolve("node"));
        try (MmapStorage storage = MmapStorage.open(dir, Directories.SMALL)) {
            Directories.awaitIdlePreparer(storage.log());
            Files.move(dir, temp.resolve("away"));
            final String message = assertThrows(StorageException.class,
                () -> Directories.appendDurably(storage.log(), 1, 15, LENGTH)).getMessage();
            assertTrue(message.startsWith(dir.toString()) && message.contains(" was removed"), message);
        }
        assertFalse(Files.exists(dir));
    }

    @Test
    @Tag("system")
    void anErrorThatLeavesTheAnswerOpenIsNoLoss() throws IOException {
        Directories.formatted(temp.resolve("real/node"));
        final Path link = Files.createSymbolicLink(temp.resolve("link"), temp.resolve("real"));
        try (MmapStorage storage = MmapStorage.open(link.resolve("node"), Directories.SMALL)) {
            Directories.awaitIdlePreparer(storage.log());
            point(link, link); // too many levels of links
            assertTrue(logOf(storage).areFilesInPlace());
            point(link, temp.resolve("real"));
            Directories.appendDurably(storage.log(), 1, 1, 100);
        }
    }

    @Test
    void aFileInPlaceOfAFolderAboveIsALoss() throws IOException {
        final Path dir = Directories.formatted(temp.resolve("real/node"));
        final Path link = Files.createSymbolicLink(temp.resolve("link"), dir.getParent());
        final MmapStorage storage = MmapStorage.open(link.resolve("node"), Directories.SMALL);
        point(link, Files.createFile(temp.resolve("file")));
        assertFalse(logOf(storage).areFilesInPlace());
        assertThrows(StorageException.class, storage::close);
    }

    private void point(Path link, Path target) throws IOException {
        Files.move(Files.createSymbolicLink(temp.resolve("next"), target), link, StandardCopyOption.ATOMIC_MOVE);
    }

    @ParameterizedTest
    @EnumSource(Form.class)
    @Tag("system")
    void segmentsThatTheLogBeginsFreesAndReusesAreNoLoss(Form form) {
        final Path dir = Directories.formatted(temp.resolve("node"));
        try (MmapStorage storage = MmapStorage.open(dir, form.of(Directories.SMALL))) {
            final MmapRaftLog log = logOf(storage);
            log.expectBytes(4 << 20);
            for (int round = 1; round <= 60; round++) {
                Directories.appendBatchDurably(log, 1, 1, LENGTH);
                if (round % 15 == 0) {
                    log.compact(log.lastIndex() - 1, 0);
                }
                assertTrue(log.areFilesInPlace());
            }
            assertTrue(log.firstIndex() > 30);
        }
    }
}
