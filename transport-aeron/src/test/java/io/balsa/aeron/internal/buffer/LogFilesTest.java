package io.balsa.aeron.internal.buffer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.Endpoint;
import io.balsa.raft.shared.Trees;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which place the file of a log takes. */
final class LogFilesTest {
    private static final int TERM = BufferPlan.CONTROL_TERM;

    private final List<String> told = new ArrayList<>();
    @TempDir
    private Path memory;
    @TempDir
    private Path disk;
    private ScarceSpace space;
    private BufferDirectory directory;
    private LogFiles files;
    private Path name;
    private int logs;

    @BeforeEach
    void prepare() throws IOException {
        space = new ScarceSpace(disk);
        directory = BufferDirectory.choose(
            AeronConfig.of(7, 0, Map.of(0, new Endpoint("127.0.0.1", 9_000)), disk).withDirectoryBase(memory),
            new SocketBuffers(1 << 20, 1 << 20), true, space);
        directory.makeLogFolders();
        files = new LogFiles(directory, space, told::add);
    }

    private Path create() {
        name = Path.of(BufferDirectory.IMAGES, ++logs + ".logbuffer");
        return files.create(name, TERM, true);
    }

    @Test
    void logsGoToDiskOnlyWhileMemoryIsFullAndTheOperatorIsToldOnce() {
        for (int round = 0; round < 2; round++) {
            space.leave(memory, BufferPlan.log(TERM));
            assertTrue(create().startsWith(memory));
            assertTrue(files.find(name).startsWith(memory));
            space.leave(memory, BufferPlan.log(TERM) - 1);
            final Path onDisk = create();
            assertTrue(onDisk.startsWith(disk));
            assertEquals(BufferPlan.log(TERM), onDisk.toFile().length());
        }
        assertEquals(List.of(memory + " has 0.2 MiB free, so new network buffers go to " + disk.resolve("aeron")
            + ", which is slower; enlarge it (docker: --shm-size)"), told);
    }

    @Test
    void aStreamGrowsOnlyInMemory() {
        space.leave(memory, 0);
        assertThrows(NoRoomException.class,
            () -> files.create(Path.of(BufferDirectory.IMAGES, "long.logbuffer"), 4 << 20, false));
        assertFalse(Files.exists(disk.resolve("aeron")));
    }

    @Test
    void aLogThatLosesItsRoomAfterTheCheckGoesToDiskAndLeavesNoPart() {
        space.refuse(file -> file.startsWith(memory));
        assertTrue(create().startsWith(disk));
        assertFalse(Files.exists(directory.ofDriver().resolve(name)));
    }

    @Test
    void theFolderOnDiskIsPrivateAlsoAfterACleanerRemovedIt() throws IOException {
        space.leave(memory, 0);
        for (int round = 0; round < 2; round++) {
            final Path folder = create().getParent();
            assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(folder)));
            Trees.deleteQuietly(folder);
        }
    }

    @Test
    void aStartingDriverKeepsItsRoomAlsoAfterAKilledStart() throws IOException {
        space.leave(memory, BufferPlan.DRIVER_FILES);
        Files.setLastModifiedTime(Files.createFile(memory.resolve(StartReservation.MARKER)), FileTime.fromMillis(0));
        assertEquals(0, StartReservation.heldIn(memory), "the marker of a killed start holds no room");
        try (StartReservation reservation = new StartReservation(directory, space)) {
            assertTrue(reservation.acquire());
            assertTrue(create().startsWith(disk));
        }
        assertTrue(create().startsWith(memory));
    }

    @Test
    void clientsGoToDiskBeforeTheyTakeTheRoomOfRaft() {
        space.leave(memory, 40 << 20);
        final ClientRoom room = files.roomForClients(1 << 30);
        space.leave(memory, 20 << 20);
        assertTrue(room.holds(BufferPlan.log(TERM)));
        assertTrue(create().startsWith(disk));
        space.leave(disk, 128 << 20);
        assertFalse(room.holds(BufferPlan.log(TERM)));
    }

    @Test
    void withoutRoomInEitherPlaceOneLineSaysHowMuchIsNeeded() {
        space.refuse(file -> true);
        final Shortage shortage = new Shortage(directory.path(), told::add);
        shortage.onError(assertThrows(NoRoomException.class, this::create));
        shortage.look(0);
        shortage.look(1_000_000_000);
        assertEquals(List.of("no room for the network buffers in " + memory + ": a peer that connects now cannot be "
            + "heard; 0.2 MiB are needed in " + memory + " or " + disk + ". Free space there, or enlarge it (docker: "
            + "--shm-size)"), told);
    }

    @Test
    void aLinkStaysInAPlaceThatItsUserNamed() {
        assertEquals(Optional.empty(), new Space().fallbackOfLinks(memory));
    }
}
