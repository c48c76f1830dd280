package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.balsa.harness.Launch;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.shared.tools.StoppedDirectory;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage.Standing;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The folders for log and snapshots are links or mount points. */
@Tag("system")
class SeparateVolumesTest {
    private static final List<String> FOLDERS = List.of("log", "snapshots");

    @TempDir(factory = MemoryDir.class)
    private Path temp;
    /** Holds the node's directory and, beside it, a volume for each folder. */
    private Path root;
    private Path dir;
    private final List<Path> mounted = new ArrayList<>();

    @BeforeEach
    void makeVolumes() throws IOException {
        root = temp.resolve("root");
        dir = Files.createDirectories(root.resolve("node"));
        for (final String name : FOLDERS) {
            Files.createDirectories(root.resolve(name).resolve("lost+found"));
        }
    }

    @AfterEach
    void unmount() throws Exception {
        while (!mounted.isEmpty()) {
            assertTrue(Launch.of("umount", mounted.removeLast()).succeeds());
        }
    }

    private void mount(Path volume, Path point) throws Exception {
        assumeTrue(Launch.of("mount", "--bind", volume, Files.createDirectories(point)).succeeds(), "it may mount");
        mounted.add(point);
    }

    private void attach(String layout) throws Exception {
        for (final String name : FOLDERS) {
            switch (layout) {
                case "mounts" -> mount(root.resolve(name), dir.resolve(name));
                case "links" -> Files.createSymbolicLink(dir.resolve(name), Path.of("..", name));
                default -> Files.createSymbolicLink(dir.resolve(name), Path.of("../log"));
            }
        }
    }

    /** Writes two runs and two snapshots. */
    private void fill() {
        if (MmapStorage.isEmpty(dir)) {
            Directories.formatted(dir);
        }
        for (int run = 0; run < 2; run++) {
            Directories.use(dir, storage -> {
                storage.votes().persist(7, 2);
                Directories.appendDurably(storage.log(), 7, 5, 100);
                saveSnapshot(storage, storage.log().lastIndex());
            });
        }
    }

    private static void saveSnapshot(MmapStorage storage, long index) {
        storage.snapshots().save(index, 7, 0, new TreeSet<>(List.of(3)), out -> out.write(1));
    }

    private void fillAndDamage() {
        fill();
        final Directories.Place second = Directories.records(dir).get(2);
        Directories.flipBit(second.file(), second.payload() + 60);
    }

    private static Optional<Standing> rebuild(Path node, Disk disk) {
        return MmapStorage.rebuildIfDamaged(node, Directories.IDENTITY.clusterId(), Directories.IDENTITY.nodeId(),
            disk);
    }

    private static void assertRebuilds(Path node) throws IOException {
        rebuild(node, RealDisk.REAL);
        final VoteFile.Slot slot = VoteFile.read(node);
        assertEquals(List.of(Standing.REBUILDING, 7L, 2),
            List.of(slot.identity().standing(), slot.currentTerm(), slot.votedFor()));
        assertEquals(List.of(), Directories.segments(node));
        assertEquals(List.of(), SnapshotList.list(node));
        assertEquals(List.of(), LogVerify.verify(node));
        for (final String name : FOLDERS) {
            assertTrue(Files.exists(node.resolve(name).resolve("lost+found")), name + " is on its volume");
        }
    }

    private static void assertKeptAside(Path node) throws IOException {
        for (final String name : FOLDERS) {
            try (Stream<Path> files = Files.list(node.resolve(name).resolve("damaged-" + name))) {
                assertEquals(2, files.count(), name);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mounts", "links", "links to one folder"})
    void eachRebuildKeepsTheFilesOnTheirVolumes(String layout) throws Exception {
        attach(layout);
        for (int round = 0; round < 2; round++) {
            fillAndDamage();
            assertRebuilds(dir);
            assertKeptAside(dir);
        }
        assertFalse(Files.exists(dir.resolve("damaged")));
    }

    @Test
    void aRebuildSurvivesAFailureAndAPowerCutAtEachStep() throws Exception {
        attach("links");
        fillAndDamage();
        final PowerCut original = new PowerCut(root, new SplittableRandom(0));
        final Path life = temp.resolve("life");
        final Path cut = temp.resolve("cut");
        original.lookAtForced(life, true);
        final StepDisk whole = new StepDisk();
        rebuild(life.resolve("node"), whole);
        for (int step = whole.calls().indexOf("rename vote"); step < whole.calls().size(); step++) {
            Directories.delete(life);
            original.lookAtForced(life, true);
            final PowerCut power = new PowerCut(life, new SplittableRandom(step));
            final StepDisk disk = new StepDisk(power);
            disk.fail(step, StepDisk.Failure.BEFORE);
            assertThrows(RaftException.class, () -> rebuild(life.resolve("node"), disk));
            for (int chance = 0; chance < 4; chance++) {
                power.look(cut);
                assertRebuilds(cut.resolve("node"));
                Directories.delete(cut);
            }
            assertRebuilds(life.resolve("node"));
            assertKeptAside(life.resolve("node"));
        }
    }

    @Test
    void aHalfMovedLogIsNeitherOpenedNorRead() throws Exception {
        attach("links");
        fillAndDamage();
        final StepDisk disk = new StepDisk();
        disk.failNext("rename damaged-log");
        assertThrows(RaftException.class, () -> rebuild(dir, disk));
        assertThrows(LogCorruptException.class, () -> Directories.use(dir, storage -> {}));
        assertThrows(LogCorruptException.class, () -> StoppedDirectory.open(dir).close());
    }

    @ParameterizedTest
    @ValueSource(strings = {"mounts", "links"})
    void aRebuildThatAnOlderVersionBeganIsFinished(String layout) throws Exception {
        attach(layout);
        fillAndDamage();
        VoteFile.create(dir, VoteFile.read(dir).next(7, 2, 2, 0).with(Standing.REBUILDING), RealDisk.REAL);
        Files.createDirectory(dir.resolve("damaged"));
        if (layout.equals("links")) {
            Files.move(dir.resolve("log"), dir.resolve("damaged/log"));
        }
        assertRebuilds(dir);
        assertKeptAside(dir);
    }

    @Test
    void cleanUpsFollowNoLinkWithinTheFolders() throws Exception {
        attach("links");
        Directories.formatted(dir);
        final Path other = Files.createDirectory(temp.resolve("other"));
        final Path foreign = Files.createFile(other.resolve("spare"));
        for (final String link : List.of("log/run-0000000000", "log/damaged-log", "log/damaged-log.new", "log/theirs",
            "snapshots/damaged-snapshots", "snapshots/damaged-snapshots.new")) {
            Files.createSymbolicLink(dir.resolve(link), other);
        }
        for (int round = 0; round < 2; round++) {
            fillAndDamage();
            assertRebuilds(dir);
        }
        assertEquals(List.of(foreign), Disk.filesIn(other, "*"));
        assertTrue(Files.isSymbolicLink(dir.resolve("log/theirs")));
    }

    private void assertAllRefuse(String words) throws IOException {
        final VoteFile.Slot before = VoteFile.read(dir);
        for (final Executable use : List.<Executable>of(() -> Directories.use(dir, storage -> {}),
            () -> rebuild(dir, RealDisk.REAL), () -> LogVerify.verify(dir), () -> SnapshotList.list(dir),
            () -> StoppedDirectory.open(dir).close(), () -> Directories.formatted(dir))) {
            final String message = assertThrows(StorageException.class, use).getMessage();
            assertTrue(message.contains(words), message);
        }
        assertEquals(before, VoteFile.read(dir));
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "snapshots"})
    void aDanglingLinkIsRefused(String name) throws Exception {
        attach("links");
        fill();
        Files.move(root.resolve(name), root.resolve("away"));
        assertAllRefuse(dir.resolve(name) + " is a link to");
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "snapshots"})
    void aVolumeThatIsNotMountedIsRefusedAndACopyOfItOpens(String name) throws Exception {
        mount(root.resolve(name), dir.resolve(name));
        fill();
        final Path copy = Directories.copy(dir, temp.resolve("copy"));
        unmount();
        assertAllRefuse(dir.resolve(name) + " had a volume of its own");
        mount(root.resolve(name), dir.resolve(name));
        for (final Path node : List.of(dir, copy, copy)) {
            Directories.use(node, storage -> assertEquals(10, storage.log().lastIndex()));
        }
    }

    @Test
    void anEmptyVolumeInPlaceOfALostOneIsRebuilt() throws Exception {
        attach("links");
        mount(Files.createDirectory(temp.resolve("lost")), root.resolve("log"));
        fill();
        unmount();
        assertAllRefuse("had a volume of its own");
        mount(Files.createDirectories(temp.resolve("new/lost+found")).getParent(), root.resolve("log"));
        assertThrows(LogCorruptException.class, () -> Directories.use(dir, storage -> {}));
        assertRebuilds(dir);
    }

    @Test
    void noSnapshotIsSavedBelowTheMountPoint() throws Exception {
        mount(root.resolve("snapshots"), dir.resolve("snapshots"));
        try (MmapStorage storage = MmapStorage.open(Directories.formatted(dir), Directories.SMALL)) {
            unmount();
            assertThrows(StorageException.class, () -> saveSnapshot(storage, 1));
            mount(root.resolve("snapshots"), dir.resolve("snapshots"));
            saveSnapshot(storage, 1);
        }
    }

    @Test
    void snapshotsLeaveNoRoomForALogOnAnotherVolume() throws Exception {
        final Path point = Files.createDirectory(dir.resolve("snapshots"));
        assumeTrue(Launch.of("mount", "-t", "tmpfs", "-o", "size=129m", "tmpfs", point).succeeds(), "it may mount");
        mounted.add(point);
        Directories.use(Directories.formatted(dir), storage -> {
            storage.noteStateOnDisk(true);
            saveSnapshot(storage, 1);
            assertTrue(storage.snapshots().newest().isPresent());
        });
    }
}
