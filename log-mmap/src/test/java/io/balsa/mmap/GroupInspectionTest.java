package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.shared.DataFolder;
import io.balsa.mmap.shared.GroupFolder;
import io.balsa.mmap.shared.tools.GroupDirectories;
import io.balsa.raft.shared.GroupId;
import io.balsa.raft.spi.Storage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Lists the folders of host 0, whose group "t" has a real log. */
@Tag("system")
class GroupInspectionTest {
    private static final GroupId FIRST = GroupId.of("t", 0);
    private static final GroupId RESTORED = new GroupId("t", 3, 0x2a);

    @TempDir
    private Path temp;
    private Path root;
    private Path dir;
    private GroupDirectories groups;

    @BeforeEach
    void makeHost() {
        root = temp.resolve("host");
        dir = root.resolve("t");
        groups = on(root, new PlainDisk());
    }

    static List<GroupId> ids() {
        return List.of(FIRST, GroupId.of("t", 2), RESTORED);
    }

    private static GroupDirectories on(Path host, Disk disk) {
        return new GroupDirectories(host, 0, deleted -> {}, disk);
    }

    private static List<GroupFolder> list(GroupDirectories host) {
        return host.names().stream().flatMap(name -> host.inspect(name).stream()).toList();
    }

    private void found(GroupId id) {
        groups.admit(id);
        fill(id);
    }

    private void fill(GroupId id) {
        MmapStorage.format(dir, new Storage.Identity(id.clusterId(), 0, 7, Storage.Standing.VOTER));
        Directories.use(dir, storage -> {
            storage.requireFounders(Set.of(0, 2));
            Directories.appendDurably(storage.log(), 1, 3, 20);
        });
    }

    private void assertDescribes(GroupId id) {
        final GroupFolder folder = groups.inspect(id.name()).orElseThrow();
        assertTrue(folder.isConfirmed() && folder.isDescribed(), folder::toString);
        assertEquals(id, new GroupId(folder.name(), folder.generation(), folder.clusterId().orElseThrow()));
    }

    private GroupFolder assertTrouble(String name, String words) {
        final GroupFolder folder = groups.inspect(name).orElseThrow();
        final String line = folder.trouble().orElse("");
        assertTrue(line.contains(words) && line.lines().count() == 1, folder::toString);
        return folder;
    }

    @ParameterizedTest
    @MethodSource("ids")
    void aCopyIsUnconfirmedUntilItStartsWithItsId(GroupId id) throws IOException {
        found(id);
        assertDescribes(id);
        final Path old = Files.move(dir, root.resolve("t.old"));
        groups.admit(GroupId.of("t.old", 0));
        assertFalse(assertTrouble("t.old", Long.toHexString(id.clusterId())).isConfirmed());

        final GroupId renamed = new GroupId("t.old", 1, id.clusterId());
        groups.admit(renamed);
        assertDescribes(renamed);
        Directories.copy(old, root.resolve("t.bak"));
        assertFalse(assertTrouble("t.bak", "unconfirmed").isDescribed());
    }

    @ParameterizedTest
    @MethodSource("ids")
    void theLogTellsAMemberWithoutVoteFileFromItsCopy(GroupId id) throws IOException {
        found(id);
        Files.delete(dir.resolve("vote"));
        groups.admit(new GroupId("t", id.generation(), 99));
        assertDescribes(id);
        assertTrouble("t", "vote is missing");
        Directories.copy(dir, root.resolve("t.old"));
        assertFalse(assertTrouble("t.old", "unconfirmed").isConfirmed());

        Directories.delete(dir.resolve("log"));
        assertEquals(!id.equals(FIRST), assertTrouble("t", "rebuild(true)").isConfirmed());
    }

    @Test
    void theNoteOfAnEarlierDirectoryConfirmsNoOther() {
        groups.admit(GroupId.of("t", 2));
        fill(RESTORED);
        assertTrouble("t", "unconfirmed");
    }

    @Test
    void eachKindOfDamageIsNamed() throws IOException {
        found(FIRST);
        assertEquals(Optional.empty(), list(groups).getFirst().trouble());
        Files.writeString(dir.resolve("snapshots/0000000000000000002-1-0123456789abcdef.snapshot"), "torn");
        assertTrouble("t", "abcdef.snapshot");
        Directories.delete(dir.resolve("log"));
        assertTrouble("t", "known to have been durable");
        Files.writeString(dir.resolve(".founders"), "torn");
        assertTrouble("t", ".founders is damaged");
        groups = new GroupDirectories(root, 1, deleted -> {});
        assertTrouble("t", "belongs to host 0");
        Files.createFile(DataFolder.LOG.markerInDirectory(dir));
        assertTrouble("t", "is not mounted");
        Files.writeString(Files.createDirectory(root.resolve(".deleted")).resolve("t+removed"), "torn");
        assertTrouble("t", "tombstone");
        assertDescribes(FIRST);
        Files.createSymbolicLink(root.resolve("linked"), temp.resolve("unmounted"));
        assertTrouble("linked", "leads nowhere");
    }

    @Test
    void foundersThatWereNeverStoredAreNotGuessed() {
        MmapStorage.format(dir, new Storage.Identity(FIRST.clusterId(), 0, 7, Storage.Standing.VOTER));
        assertFalse(assertTrouble("t", "repeat that start").isDescribed());
    }

    @Test
    void emptyFoldersAndOtherFilesAreLeftOut() throws IOException {
        assertEquals(List.of(), list(groups));
        groups.admit(RESTORED);
        Files.createDirectories(root.resolve("volume/lost+found"));
        Files.writeString(Files.createDirectory(root.resolve("notes")).resolve("log"), "mine");
        Files.writeString(root.resolve("cluster.key"), "mine");
        assertEquals(List.of(), list(groups));
    }

    @ParameterizedTest
    @MethodSource("ids")
    void aGroupIsSoundUntilItsTombstoneStandsAndUnlistedFromThenOn(GroupId id) throws IOException {
        found(id);
        final List<GroupFolder> whole = list(groups);
        final Path copy = Directories.copy(dir, temp.resolve("copy"));
        final StepDisk disk = new StepDisk();
        disk.look(call -> assertEquals(disk.calls().contains("rename t+removing") ? List.of() : whole, list(groups)));
        on(root, disk).delete("t", id.generation());
        Files.move(copy, dir);
        assertEquals(List.of(), list(groups));

        Directories.delete(dir);
        fill(GroupId.of("restored into a deleted name", 0));
        assertTrouble("t", "unconfirmed");
    }

    @Test
    void theLockAndTheLogOfARunningMemberStayUnopened() {
        found(FIRST);
        final List<GroupFolder> stopped = list(groups);
        final StepDisk disk = new StepDisk();
        Directories.use(dir, running -> assertEquals(stopped, list(on(root, disk))));
        assertEquals(List.of("open .founders", "open members", "open vote"),
            disk.calls().stream().filter(call -> call.startsWith("open")).distinct().sorted().toList());
    }

    @Test
    void aLoopOfLinksHidesNoOtherGroup() throws IOException {
        found(FIRST);
        Files.createSymbolicLink(root.resolve("loop"), Path.of("loop"));
        Files.createSymbolicLink(Files.createDirectory(root.resolve("inner")).resolve("log"), Path.of("log"));
        assertEquals(List.of("inner", "loop", "t"), list(groups).stream().map(GroupFolder::name).toList());
        assertFalse(assertTrouble("loop", "cannot be read").isDescribed());
        assertDescribes(FIRST);
    }
}
