package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.zip.CRC32C;

import io.balsa.mmap.Directories.Place;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.record.RecordHeaderDecoder;
import io.balsa.mmap.shared.tools.MembershipText;
import io.balsa.mmap.shared.tools.SnapshotCopy;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.Storage.Standing;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The formats of level 2, by a directory that was recorded when they began. */
class LevelTwoTest {
    private static final int VERSION = RecordHeaderDecoder.versionEncodingOffset();
    private static final int KIND = Records.HEADER + 16;

    @TempDir
    private Path temp;
    private Path dir;

    @BeforeEach
    void unpack() throws IOException {
        dir = temp.resolve("node");
        try (InputStream archive = LevelTwoTest.class.getResourceAsStream("/level-2/directory")) {
            DirectoryArchive.unpack(archive, dir);
        }
    }

    private static List<String> dump(Path dir) {
        final List<String> lines = new ArrayList<>();
        LogDump.dump(dir, line -> lines.add(line.replace(dir + "/", "")));
        return lines;
    }

    private static byte[] snapshotFile(Path dir) throws IOException {
        return Files.readAllBytes(Snapshots.files(dir).getFirst());
    }

    @Test
    void aRecordedDirectoryOpensWhole() {
        assertEquals(List.of(), LogVerify.verify(dir));
        assertEquals(List.of(), SnapshotVerify.verify(dir));
        Directories.use(dir, storage -> {
            assertEquals(Levels.newest(), storage.newestLevel());
            assertEquals(LevelTwoDirectory.IDENTITY.with(Standing.VOTER), storage.identity());
            final List<Membership.Entry> found = new ArrayList<>();
            storage.log().recoveredConfigurations((index, term, kind, buffer, offset, length) -> found
                .add(new Membership.Entry(index, Membership.decode(buffer, offset, length))));
            assertEquals(List.of(new Membership.Entry(2, LevelTwoDirectory.LEARNING),
                new Membership.Entry(4, LevelTwoDirectory.JOINT)), found);
            final Snapshot snapshot = storage.snapshots().newest().orElseThrow();
            assertEquals(3, snapshot.index());
            assertEquals(Optional.of(found.getFirst()), storage.snapshots().membersOf(snapshot));
            assertArrayEquals("state at 3".getBytes(StandardCharsets.UTF_8),
                Snapshots.stateOf(storage.snapshots(), snapshot));
        });
    }

    /** The dump names each record's checksum, so equal lines are equal bytes. */
    @Test
    @Tag("system")
    void theSameBytesAreWrittenAsEver() throws IOException {
        final Path today = temp.resolve("today");
        LevelTwoDirectory.write(today);
        assertEquals(dump(dir), dump(today));
        assertArrayEquals(snapshotFile(dir), snapshotFile(today));
    }

    @Test
    void aConfigurationIsShownReadably() throws IOException {
        final String learning = "level 2: 1 voter and future voter 10.0.0.1:9000 store 51, "
            + "2 voter and future voter b.example:9000 store any, 3 voter store 53, "
            + "4 future voter 10.0.0.4:9000 store 5704e";
        final List<String> lines = dump(dir);
        assertTrue(lines.stream().anyMatch(line -> line.endsWith(
            "entry index 2 term 1 configuration " + LevelTwoDirectory.LEARNING.encode().length + " bytes, "
                + learning)),
            lines.toString());
        final SnapshotList.Whole snapshot = (SnapshotList.Whole) SnapshotList.list(dir).getFirst();
        assertEquals(learning, MembershipText.of(snapshot.membership().orElseThrow().membership()));
        assertEquals(new TreeSet<>(List.of(1, 2, 3, 4)), snapshot.members());
        assertEquals("level 1: nobody", MembershipText.of(Membership.of(1, List.of())));
        assertEquals("level 3: 9 learner store any", MembershipText.of(Membership.of(3,
            List.of(new Membership.Member(9, false, false, false, Membership.ANY_STORE, "", 0)))));
        assertEquals("level 5, lease 250ms: 9 voter priority 2 store any", MembershipText.of(Membership.of(5,
            List.of(new Membership.Member(9, true, false, false, Membership.ANY_STORE, "", 2)))
            .withLease(Duration.ofMillis(250))));
    }

    /**
     * Programs that know no configurations read records up to version 2, and refuse a later one by name. So they open a
     * log without configurations, whoever wrote it, and none with any.
     */
    @Test
    @Tag("system")
    void onlyConfigurationsAreOfAVersionThatOlderProgramsRefuse() throws IOException {
        final Path today = temp.resolve("today");
        LevelTwoDirectory.write(today);
        int configurations = 0;
        for (final Place place : Directories.records(today)) {
            final UnsafeBuffer record = new UnsafeBuffer(Directories.bytes(place));
            final boolean isConfiguration =
                Records.isEntry(record, 0) && Records.entryKind(record, 0) == RaftLog.CONFIGURATION;
            assertEquals(isConfiguration ? 3 : 2, record.getShort(VERSION, ByteOrder.LITTLE_ENDIAN));
            configurations += isConfiguration ? 1 : 0;
        }
        assertEquals(2, configurations);
        assertEquals(2, ByteBuffer.wrap(snapshotFile(today)).order(ByteOrder.LITTLE_ENDIAN).getInt(8),
            "they read snapshots of version 1");
    }

    @Test
    void aRecordOfALaterVersionIsRefusedByName() {
        change(VERSION, 5);
        assertRefused("version 5, this program reads schema 702 up to version 4; start the program that wrote it");
    }

    @Test
    void anEntryOfAnUnknownKindIsRefusedByName() {
        change(KIND, 5);
        assertRefused("entry 2 of unknown kind 5; start the program that wrote it");
    }

    /** Makes another record of the first configuration, a sound one. */
    private void change(int offset, int value) {
        final Place place = Directories.records(dir).get(2);
        final byte[] bytes = Directories.bytes(place);
        bytes[offset] = (byte) value;
        Records.setCrc(new UnsafeBuffer(bytes), 0, Records.crc(new CRC32C(), ByteBuffer.wrap(bytes), 0, bytes.length));
        Directories.overwrite(place.file(), place.payload(), bytes);
    }

    private void assertRefused(String why) {
        final LogCorruptException refused =
            assertThrows(LogCorruptException.class, () -> MmapStorage.open(dir, Directories.SMALL).close());
        assertTrue(refused.getMessage().contains(why), refused.getMessage());
        assertEquals(List.of(refused.getMessage()), LogVerify.verify(dir));
    }

    @Test
    void aCopyKeepsTheConfiguration() throws IOException {
        final SnapshotCopy found = SnapshotCopy.of(Snapshots.files(dir).getFirst());
        assertEquals(new TreeSet<>(List.of(1, 2, 3, 4)), found.members());
        assertEquals(Optional.of(new Membership.Entry(2, LevelTwoDirectory.LEARNING)), found.membership());
        final SnapshotCopy copy = SnapshotCopy.write(temp.resolve("copy"), found.clusterId(),
            found.membership().orElseThrow(), found.snapshot(), out -> {
                try (InputStream state = found.open()) {
                    state.transferTo(out);
                }
            });
        assertEquals(found.snapshot(), copy.snapshot());
        final SnapshotCopy published = copy.publish(temp.resolve("published"));
        assertEquals(found.membership(), published.membership());
        assertEquals(found.membership(), SnapshotCopy.of(published.file()).membership());
        assertArrayEquals(snapshotFile(dir), Files.readAllBytes(published.file()));
    }
}
