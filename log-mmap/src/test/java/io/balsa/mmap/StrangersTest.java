package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.snapshot.SnapshotDirectory;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Storage.Standing;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What others leave in a node's directory is neither refused nor deleted, and they may not read what is the node's. */
class StrangersTest {
    private static final List<String> NAMES = List.of("lost+found/", ".nfs0000000000a1b2c3", ".DS_Store", ".snapshot/",
        "members~", ".vote.swp", "#recycle/");

    @TempDir
    private Path temp;
    private Path dir;
    private final List<Path> strangers = new ArrayList<>();

    @BeforeEach
    void aFreshVolume() throws IOException {
        dir = Files.createDirectory(temp.resolve("volume"));
        leaveStrangersIn(dir);
    }

    private void leaveStrangersIn(Path directory) throws IOException {
        for (final String name : NAMES) {
            final Path stranger = directory.resolve(name);
            strangers.add(name.endsWith("/") ? Files.createDirectory(stranger) : Files.writeString(stranger, "theirs"));
        }
    }

    private void assertStrangersAreLeftAlone() {
        assertEquals(List.of(), strangers.stream().filter(stranger -> !Files.exists(stranger)).toList());
    }

    @Test
    void aFreshVolumeIsAnEmptyDirectory() throws IOException {
        leaveStrangersIn(Files.createDirectory(dir.resolve("snapshots"))); // a volume of its own as well
        assertTrue(MmapStorage.isEmpty(dir));
        MmapStorage.format(dir, Directories.IDENTITY);
        Directories.use(dir, storage -> assertEquals(0, storage.log().lastIndex()));
        assertStrangersAreLeftAlone();
    }

    @Test
    void aFreshVolumeMayBeRebuilt() {
        assertEquals(Standing.VOTE_LOST, MmapStorage.prepareRebuild(dir, Directories.IDENTITY.clusterId(),
            Directories.IDENTITY.nodeId()));
        Directories.use(dir, storage -> assertEquals(0, storage.log().lastIndex()));
        assertStrangersAreLeftAlone();
    }

    @Test
    void aDirectoryOfSomethingElseIsNotFormatted() throws IOException {
        Files.writeString(dir.resolve("letter.txt"), "mine");
        assertThrows(RaftException.class, () -> MmapStorage.format(dir, Directories.IDENTITY));
    }

    @Test
    @Tag("system")
    void aLogGoesOnAmongThem() throws IOException {
        MmapStorage.format(dir, Directories.IDENTITY);
        Directories.use(dir, storage -> {
            Directories.appendDurably(storage.log(), 1, 9, 100);
            Snapshots.save(storage.snapshots(), 9);
        });
        leaveStrangersIn(SegmentFiles.logDirectory(dir));
        final Path former = Directories.segments(dir).getFirst();
        leaveStrangersIn(former.getParent());
        leaveStrangersIn(SnapshotDirectory.of(dir));
        final Path snapshot = Snapshots.files(dir).getFirst();
        strangers.add(Files.copy(snapshot, snapshot.resolveSibling("copy of " + snapshot.getFileName())));
        strangers.add(Directories.copy(former.getParent(),
            former.getParent().resolveSibling("run-0000000001.bak")));
        Directories.use(dir, storage -> {
            final RaftLog log = storage.log();
            assertEquals(9, Directories.terms(log).size());
            assertEquals(9, storage.snapshots().newest().orElseThrow().index());
            Directories.appendDurably(log, 2, 40, 20_000);
            log.compact(log.lastIndex(), 0);
            Directories.pollUntil(log, "the former segment is deleted", () -> !Files.exists(former));
        });
        Directories.use(dir, storage -> assertEquals(49, storage.log().lastIndex()));
        assertStrangersAreLeftAlone();
    }

    @Test
    @Tag("system")
    void whatIsNewIsItsOwnersAloneAndWhatWasThereStaysAsItWas() throws IOException {
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-x---"));
        final Path node = dir.resolve("a/node");
        MmapStorage.format(node, Directories.IDENTITY);
        Directories.use(node, storage -> {
            Directories.appendDurably(storage.log(), 1, 30, 20_000);
            Snapshots.save(storage.snapshots(), 9);
            assertEquals(List.of(), openToOthers(dir.resolve("a")));
        });
        assertEquals(List.of(), openToOthers(dir.resolve("a")));
        assertEquals("rwxr-x---", PosixFilePermissions.toString(Files.getPosixFilePermissions(dir)));
    }

    private static List<String> openToOthers(Path tree) {
        try (Stream<Path> files = Files.walk(tree)) {
            final List<String> open = new ArrayList<>();
            for (final Path file : files.toList()) {
                final String rights = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
                if (!rights.equals(Files.isDirectory(file) ? "rwx------" : "rw-------")) {
                    open.add(file + " " + rights);
                }
            }
            return open;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
