package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import io.balsa.harness.Launch;
import io.balsa.mmap.internal.directory.DirectoryLock;
import io.balsa.mmap.internal.directory.StoreMarker;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.shared.DataFolder;
import io.balsa.mmap.shared.tools.GroupDirectories;
import io.balsa.raft.shared.GroupId;
import io.balsa.raft.shared.Trees;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Deletes generation 1 of the group "g" on host 0. A machine is a folder that holds the host's and its volumes. */
class GroupDirectoriesTest {
    private static final GroupId OLD = GroupId.of("g", 1);
    private static final GroupId NEW = GroupId.of("g", 2);
    private static final List<String> TOMBSTONE = List.of("host/.deleted/g+removed");

    private final List<GroupId> reported = new ArrayList<>();
    private Path machine;
    private Path dir;
    private GroupDirectories groups;

    @BeforeEach
    void makeMachine(@TempDir Path temp) throws IOException {
        machine = temp.resolve("machine");
        dir = Files.createDirectories(machine.resolve("host/g"));
        groups = on(machine, new PlainDisk());
    }

    private GroupDirectories on(Path place, Disk disk) {
        return new GroupDirectories(place.resolve("host"), 0, reported::add, disk);
    }

    private void found(GroupId id) throws IOException {
        groups.admit(id);
        fill(id.clusterId());
    }

    private void fill(long clusterId) throws IOException {
        MmapStorage.format(dir, new Storage.Identity(clusterId, 0, 7, Storage.Standing.VOTER));
        for (final String file : List.of("log/run-0000000001/metadata.cq4t", "log/run-0000000002/metadata.cq4t",
            "snapshots/1-1-a.snapshot", "snapshots/2-1.saving", "damaged/vote")) {
            Files.createDirectories(dir.resolve(file).getParent());
            Files.writeString(dir.resolve(file), "data");
        }
    }

    private void linkToVolume(String name) throws IOException {
        final Path link = machine.resolve("host").resolve(name);
        final Path volume = Files.createDirectories(machine.resolve("volume-" + link.getFileName()));
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, link.getParent().toRealPath().relativize(volume.toRealPath()));
    }

    private static List<String> files(Path place) throws IOException {
        try (Stream<Path> tree = Files.walk(place)) {
            return tree.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                .map(file -> place.relativize(file).toString()).filter(name -> !name.endsWith(".new")).sorted()
                .toList();
        }
    }

    private static void assertRefused(String words, Executable call) {
        final String line = assertThrows(RaftException.class, call).getMessage();
        assertTrue(line.contains(words) && line.lines().count() == 1, line);
    }

    /** Restarts the host, checks that the group is whole or gone, and returns whether it is gone. */
    private boolean isGoneAfterRestart(Path place, List<String> whole) throws IOException {
        final GroupDirectories restarted = on(place, new PlainDisk());
        reported.clear();
        restarted.recover();
        if (reported.isEmpty()) {
            assertEquals(whole, files(place), place.toString());
            restarted.admit(OLD);
            return false;
        }
        assertEquals(TOMBSTONE, files(place), place.toString());
        assertTrue(MmapStorage.isEmpty(place.resolve("host/g")));
        assertRefused("has deleted it", () -> restarted.admit(OLD));
        return true;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void aPowerCutAtEachStepLeavesTheGroupWholeOrGone(boolean hasLinks) throws IOException {
        for (final String name : hasLinks ? List.of("g", "g/log", "g/snapshots") : List.<String>of()) {
            linkToVolume(name);
        }
        found(OLD);
        final List<String> whole = files(machine);
        final PowerCut power = new PowerCut(machine, new SplittableRandom(1));
        final StepDisk disk = new StepDisk(power);
        final List<Path> images = new ArrayList<>();
        final StepDisk.Look cut = call -> {
            try {
                for (final boolean keepsNewNames : List.of(true, false)) {
                    images.add(machine.resolveSibling(images.size() + " before " + call));
                    power.lookAtForced(images.getLast(), keepsNewNames);
                }
                images.add(machine.resolveSibling(images.size() + " before " + call));
                power.look(images.getLast());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
        disk.look(cut);
        on(machine, disk).delete("g", 1);
        final int duringCall = images.size();
        cut.before("the return");
        assertFalse(isGoneAfterRestart(images.getFirst(), whole));
        for (int i = 0; i < images.size(); i++) {
            assertTrue(isGoneAfterRestart(images.get(i), whole) || i < duringCall);
        }
        assertEquals(hasLinks, Files.exists(dir));
        assertEquals(hasLinks, Files.isSymbolicLink(dir.resolve("log")));
        found(NEW);
    }

    @Test
    @Tag("slow")
    void aDeletionThatFailsAtAnyStepCanBeRepeated() throws IOException {
        found(OLD);
        final StepDisk counter = new StepDisk();
        on(Directories.copy(machine, machine.resolveSibling("counted")), counter).delete("g", 1);
        for (int step = 0; step < counter.calls().size(); step++) {
            final Path copy = Directories.copy(machine, machine.resolveSibling("step-" + step));
            final StepDisk disk = new StepDisk();
            disk.fail(step, StepDisk.Failure.AFTER);
            if (!counter.calls().get(step).equals("read vote")) { // there the other slot lets the first call succeed
                assertRefused("planted", () -> on(copy, disk).delete("g", 1));
            }
            on(copy, disk).delete("g", 1);
            assertEquals(TOMBSTONE, files(copy));
        }
    }

    @Test
    @Tag("system")
    void aMountPointIsEmptiedAndStays() throws Exception {
        final Path log = Files.createDirectory(dir.resolve("log"));
        assumeTrue(Launch.of("mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", log).succeeds(), "it may mount");
        try {
            found(OLD);
            groups.delete("g", 1);
            assertEquals(TOMBSTONE, files(machine));
            found(NEW);
        } finally {
            assertTrue(Launch.of("umount", log).succeeds());
        }
    }

    @Test
    void onlyTheMembersFilesAreRemoved() throws IOException {
        linkToVolume("g/snapshots");
        found(OLD);
        for (final StoreMarker marker : StoreMarker.values()) {
            Files.writeString(marker.path(dir), "7\n");
        }
        Files.writeString(dir.resolve("snapshots/notes"), "mine");
        Files.createSymbolicLink(dir.resolve("log/run-0000000003"), machine.resolve("volume-snapshots"));
        groups.delete("g", 1);
        assertEquals(List.of(TOMBSTONE.getFirst(), "volume-snapshots/notes"), files(machine));
    }

    @Test
    void aDirectoryThatIsOpenOrForeignOrLacksAVolumeStaysWhole() throws IOException {
        linkToVolume("g/log");
        found(OLD);
        final List<String> whole = files(machine);
        final DirectoryLock lock = DirectoryLock.acquire(dir, new PlainDisk());
        try (lock) {
            assertRefused("already open", () -> groups.delete("g", 1));
        }
        assertRefused("belongs to host 0", () -> new GroupDirectories(dir.getParent(), 1, id -> {}).delete("g", 1));
        Files.move(machine.resolve("volume-log"), machine.resolve("away"));
        assertRefused("leads nowhere", () -> groups.delete("g", 1));
        Files.move(machine.resolve("away"), machine.resolve("volume-log"));
        assertFalse(isGoneAfterRestart(machine, whole));
    }

    @ParameterizedTest
    @EnumSource
    void aGroupWhoseVolumeIsNotMountedStaysWhole(DataFolder folder) throws IOException {
        found(OLD);
        Files.createFile(folder.markerInDirectory(dir));
        final List<String> whole = files(machine);
        assertRefused("is not mounted", () -> groups.delete("g", 1));
        assertFalse(isGoneAfterRestart(machine, whole));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".new"})
    void whatARebuildHasSetAsideOnAVolumeIsRemoved(String suffix) throws IOException {
        linkToVolume("g/log");
        linkToVolume("g/snapshots");
        found(OLD);
        for (final DataFolder folder : DataFolder.values()) {
            Files.writeString(Files.createDirectory(Path.of(folder.damaged(dir) + suffix)).resolve("old"), "data");
        }
        groups.delete("g", 1);
        assertEquals(TOMBSTONE, files(machine));
        found(NEW);
    }

    @Test
    void aNameThatLeadsToAnotherGroupsDirectoryDeletesNothing() throws IOException {
        found(OLD);
        final List<String> whole = files(machine);
        Files.createSymbolicLink(dir.resolveSibling("h"), dir);
        assertRefused("is not deleted", () -> groups.delete("h", 1));
        assertFalse(isGoneAfterRestart(machine, whole));
    }

    @Test
    void aLateDeletionLeavesALaterGenerationAlone() throws IOException {
        found(NEW);
        groups.delete("g", 1);
        groups.delete("g", 0);
        assertTrue(MmapStorage.isFormatted(dir));
        assertRefused("a number above 1", () -> groups.admit(OLD));
        assertRefused("call BalsaHost.delete(\"g\", 2) first", () -> groups.admit(GroupId.of("g", 3)));
        Files.delete(dir.resolve("vote"));
        groups.delete("g", 5);
        assertEquals(TOMBSTONE, files(machine));
    }

    @Test
    void aRestoredGroupHasTheGenerationOfItsFirstStart() throws IOException {
        fill(42);
        assertRefused("tells no generation", () -> groups.delete("g", 0));
        groups.admit(new GroupId("g", 1, 42));
        groups.delete("g", 0);
        assertTrue(MmapStorage.isFormatted(dir));
        groups.delete("g", 1);
        assertRefused("leave clusterId out", () -> groups.admit(new GroupId("g", 2, 42)));
    }

    @Test
    void anUnfinishedRemovalSparesAGroupThatWasRestoredMeanwhile() throws IOException {
        found(OLD);
        final StepDisk disk = new StepDisk();
        disk.failNext("delete vote");
        assertRefused("is not complete", () -> on(machine, disk).delete("g", 1));
        Trees.delete(dir);
        fill(42);
        groups.recover();
        groups.delete("g", 1);
        assertTrue(MmapStorage.isFormatted(dir));
    }

    @Test
    void aDamagedTombstoneStopsItsNameAlone() throws IOException {
        groups.delete("g", 1);
        groups.delete("h", 0);
        Directories.overwrite(machine.resolve(TOMBSTONE.getFirst()), 0, new byte[] {'0'});
        reported.clear();
        groups.recover();
        assertEquals(List.of(GroupId.of("h", 0)), reported);
        assertRefused("is damaged", () -> groups.admit(OLD));
    }

    @Test
    void theIdsOfGenerationsStayAsTheyAre() {
        assertEquals(0xcd0aa9856147b6c5L, GroupId.of("g", 0).clusterId());
        assertEquals(0x356f94abe839e2caL, OLD.clusterId());
    }
}
