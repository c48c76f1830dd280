package io.balsa.mmap.internal.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

import io.balsa.mmap.LogLines;
import io.balsa.mmap.PlainDisk;
import io.balsa.mmap.SnapshotPace;
import io.balsa.mmap.internal.disk.FileSpace;
import io.balsa.mmap.shared.Mounts;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.StorageException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An old snapshot is freed in steps, but never under a reader or while a crash could bring its name back. */
@Tag("system")
class PacedDeletionTest {
    private static final int STEP = PacedDeletion.STEP_BYTES;
    private static final int LENGTH = 2 * STEP + 1;
    private static final TreeSet<Integer> MEMBERS = new TreeSet<>(List.of(0));

    @TempDir
    private Path dir;
    private Path file;
    private final List<String> calls = new ArrayList<>();
    private boolean failsForces;
    private final PlainDisk disk = new PlainDisk() {
        @Override
        public void forceDirectory(Path directory) throws IOException {
            calls.add(Files.exists(file) ? "force" : "force without the name");
            if (failsForces && Files.notExists(file)) {
                throw new IOException("broken");
            }
        }

        @Override
        public void truncate(FileChannel channel, long length) throws IOException {
            calls.add("cut to " + length / STEP);
            super.truncate(channel, length);
        }
    };
    private final PacedDeletion deletion = new PacedDeletion(disk, SnapshotPace.unpaced(), () -> false);

    @BeforeEach
    void writeFile() throws IOException {
        assumeTrue(FileSpace.canAllocate() && FileSpace.isReservedOn(Mounts.typeOf(dir)), "needs Linux's leases");
        file = Files.write(dir.resolve("old"), new byte[LENGTH]);
    }

    @Test
    void theStepsFollowTheDurableRemovalOfTheName() throws IOException {
        deletion.delete(file);
        assertEquals(List.of("force without the name", "cut to 2", "cut to 1"), calls);
    }

    @Test
    void noStepFollowsAFailedForce() {
        failsForces = true;
        assertThrows(IOException.class, () -> deletion.delete(file));
        assertEquals(List.of("force without the name"), calls);
    }

    @Test
    void aStoreThatClosesTakesNoSteps() throws IOException {
        new PacedDeletion(disk, SnapshotPace.unpaced(), () -> true).delete(file);
        assertEquals(List.of("force without the name"), calls);
    }

    @Test
    void aReaderKeepsTheWholeFile() throws IOException {
        try (FileChannel reader = FileChannel.open(file)) {
            deletion.delete(file);
            assertEquals(LENGTH, reader.size());
        }
        assertFalse(Files.exists(file));
    }

    @Test
    void anotherNameKeepsTheWholeFile() throws IOException {
        deletion.delete(Files.createLink(dir.resolve("hard"), file));
        deletion.delete(Files.createSymbolicLink(dir.resolve("soft"), file));
        assertEquals(LENGTH, Files.size(file));
    }

    @Test
    void theStoreFreesADisplacedSnapshotInSteps() throws IOException {
        try (SnapshotFiles files = open()) {
            for (int index = 1; index <= 3; index++) {
                final byte[] state = new byte[index == 1 ? LENGTH : 1];
                files.save(index, 1, 0, MEMBERS, out -> out.write(state));
            }
        }
        assertFreedInSteps();
    }

    @Test
    void soItFreesOneThatACheckpointCovers() throws IOException {
        try (SnapshotFiles files = open()) {
            saveLarge(files, 1);
            files.discardUpTo(1);
        }
        assertFreedInSteps();
    }

    @Test
    void soItFreesOneThatIsOvertakenWhileItIsSaved() throws IOException {
        try (SnapshotFiles files = open()) {
            files.save(2, 1, 0, MEMBERS, out -> out.write(1));
            saveLarge(files, 1);
        }
        assertFreedInSteps();
    }

    /** The disk may be full, and the log then waits for this space. */
    @Test
    void aSaveThatFailedIsFreedAtOnceAndForcesNoFolder() throws IOException {
        try (SnapshotFiles files = open()) {
            calls.clear();
            assertThrows(StorageException.class, () -> files.save(1, 1, 0, MEMBERS, out -> {
                out.write(new byte[LENGTH]);
                throw new IOException("broken");
            }));
        }
        assertEquals(List.of(), calls);
        assertEquals(List.of(), SnapshotDirectory.allFiles(SnapshotDirectory.of(dir)));
    }

    @Test
    void aSnapshotWhoseNameCouldNotBeForcedIsNeverShortened() throws IOException {
        try (SnapshotFiles files = open()) {
            Files.delete(file);
            calls.clear();
            failsForces = true;
            assertThrows(StorageException.class, () -> saveLarge(files, 1));
        }
        assertEquals(List.of("force without the name"), calls, "a second force could succeed without effect");
        assertEquals(List.of(), SnapshotDirectory.allFiles(SnapshotDirectory.of(dir)));
    }

    @Test
    void aFailedForceIsReportedAsSuchAndTheNewSnapshotStays() throws IOException {
        try (LogLines lines = new LogLines(SnapshotFiles.class);
             SnapshotFiles files = open()) {
            file = SnapshotDirectory.file(dir.resolve("snapshots"), saveLarge(files, 1));
            failsForces = true;
            files.save(2, 1, 0, MEMBERS, out -> out.write(1));
            files.save(3, 1, 0, MEMBERS, out -> out.write(1));
            assertEquals(3, files.newest().orElseThrow().index());
            assertTrue(lines.all().getFirst().startsWith(file + " is deleted, but forcing"), lines.all()::toString);
        }
    }

    private SnapshotFiles open() throws IOException {
        return SnapshotFiles.open(dir, 1, 0, SnapshotPace.unpaced(), disk);
    }

    private static Snapshot saveLarge(SnapshotFiles files, long index) {
        return files.save(index, 1, 0, MEMBERS, out -> out.write(new byte[LENGTH]));
    }

    private void assertFreedInSteps() {
        assertEquals(List.of("cut to 2", "cut to 1"), calls.stream().filter(call -> call.startsWith("cut")).toList());
    }
}
