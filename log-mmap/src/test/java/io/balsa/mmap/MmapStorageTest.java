package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.mmap.internal.directory.FoundersFile;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.StorageException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node's directory as a whole: who may open it, what it remembers, what a person is told. */
class MmapStorageTest {
    @TempDir
    private Path temp;

    @Test
    void aDirectoryIsFormattedOnce() {
        final Path dir = temp.resolve("a/b/node");
        assertTrue(MmapStorage.isEmpty(dir));
        assertFalse(MmapStorage.isFormatted(dir));
        MmapStorage.format(dir, Directories.IDENTITY);
        assertFalse(MmapStorage.isEmpty(dir));
        assertTrue(MmapStorage.isFormatted(dir));
        assertRefused("not empty", () -> MmapStorage.format(dir, Directories.IDENTITY));
        Directories.use(dir, storage -> assertEquals(Directories.IDENTITY, storage.identity()));
    }

    @Test
    void theDirectoryIsUnlockedThoughTheVoteFileFailsToClose() {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final AtomicBoolean closeFails = new AtomicBoolean();
        final MmapStorage storage = MmapStorage.open(dir, Directories.SMALL, new PlainDisk() {
            @Override
            public FileChannel open(Path file, OpenOption... options) throws IOException {
                if (!file.equals(VoteFile.path(dir)) || List.of(options).contains(StandardOpenOption.READ)) {
                    return super.open(file, options);
                }
                return new RandomAccessFile(file.toFile(), "rw") { // its channel closes it
                    @Override
                    public void close() throws IOException {
                        super.close();
                        if (closeFails.get()) {
                            throw new IOException("Input/output error");
                        }
                    }
                }.getChannel();
            }
        });
        closeFails.set(true);
        assertThrows(StorageException.class, storage::close);
        Directories.use(dir, again -> assertEquals(Directories.IDENTITY, again.identity()));
    }

    @Test
    void aSecondFoundingIsRememberedForItsDirectoryAlone() throws IOException {
        final Path second = Directories.formatted(temp.resolve("second"));
        Directories.use(second, storage -> {
            assertFalse(storage.isSecondFounding());
            storage.markSecondFounding();
        });
        Directories.use(second, storage -> assertTrue(storage.isSecondFounding()));

        final Path next = Files.createDirectory(temp.resolve("next"));
        Files.move(second.resolve(".second-founding"), next.resolve(".second-founding")); // as rm * leaves it
        final Storage.Identity former = Directories.IDENTITY;
        MmapStorage.format(next,
            new Storage.Identity(former.clusterId(), former.nodeId(), former.storeId() + 1, Storage.Standing.VOTER));
        Directories.use(next, storage -> assertFalse(storage.isSecondFounding()));
    }

    @Test
    void aKeptNamingOutlastsALostLogButNotItsStoreId() throws IOException {
        final Storage.Identity former = Directories.IDENTITY;
        final Path named = Directories.formatted(temp.resolve("named"));
        Directories.use(named, storage -> storage.keepNaming(true));
        assertEquals(Storage.Standing.REBUILDING,
            MmapStorage.prepareRebuild(named, former.clusterId(), former.nodeId()));
        Directories.use(named, storage -> assertTrue(storage.isNamingKept()));

        final Path next = Files.createDirectory(temp.resolve("next"));
        Files.copy(named.resolve(".named"), next.resolve(".named")); // as rm * leaves it
        MmapStorage.prepareRebuild(next, former.clusterId(), former.nodeId());
        Directories.use(next, storage -> assertFalse(storage.isNamingKept()));

        Directories.use(named, storage -> storage.keepNaming(false));
        Directories.use(named, storage -> assertFalse(storage.isNamingKept()));
    }

    @Test
    void onlyAFoundersDirectoryUpgradesByItself() throws IOException {
        final Path founder = Directories.formatted(temp.resolve("founder"));
        assertTrue(MmapStorage.upgradesByItself(founder));
        Directories.use(founder, storage -> assertTrue(storage.upgradesByItself()));

        final Path newcomer = Files.createDirectory(temp.resolve("newcomer"));
        Files.move(founder.resolve(".founder"), newcomer.resolve(".founder")); // as rm * leaves it
        assertFalse(MmapStorage.upgradesByItself(newcomer));
        MmapStorage.format(newcomer,
            new Storage.Identity(1, 1, Directories.IDENTITY.storeId() + 1, Storage.Standing.FOLLOWER));
        assertFalse(MmapStorage.upgradesByItself(newcomer));
        Directories.use(founder, storage -> assertFalse(storage.upgradesByItself(), "as an older version left it"));
    }

    @Test
    void aDemotedDirectoryIsNoFoundersAnyMore() {
        final Path dir = Directories.formatted(temp.resolve("founder"));
        Directories.use(dir, storage -> {
            storage.votes().demote(1);
            assertEquals(Storage.Standing.VOTE_LOST, storage.identity().standing());
        });
        Directories.use(dir, storage -> assertFalse(storage.upgradesByItself()));
    }

    @Test
    void aDirectoryOfSomethingElseIsNotFormatted() throws IOException {
        Files.writeString(temp.resolve("letter.txt"), "mine");
        assertRefused("not empty", () -> MmapStorage.format(temp, Directories.IDENTITY));
        assertEquals(List.of(temp.resolve("letter.txt")), list(temp));
    }

    @Test
    void aFormattingCutShortCanBeDoneAgain() throws IOException {
        Files.createDirectory(temp.resolve("log"));
        Files.write(temp.resolve("vote.new"), new byte[7]);
        assertTrue(MmapStorage.isEmpty(temp));
        MmapStorage.format(temp, Directories.IDENTITY);
        Directories.use(temp, storage -> assertEquals(0, storage.log().lastIndex()));
    }

    @Test
    void anUnformattedDirectoryIsNotOpened() {
        assertRefused("holds no server", () -> MmapStorage.open(temp.resolve("nowhere"), Directories.SMALL).close());
    }

    @Test
    @Tag("system")
    void aMissingVoteFileIsNoNewServer() throws IOException {
        final Path dir = Directories.formatted(temp.resolve("node"));
        Directories.use(dir, storage -> Directories.appendDurably(storage.log(), 1, 1, 100));
        Files.delete(VoteFile.path(dir));
        assertFalse(MmapStorage.isEmpty(dir));
        final LogCorruptException refused = assertThrows(LogCorruptException.class,
            () -> MmapStorage.open(dir, Directories.SMALL).close());
        assertTrue(refused.getMessage().contains("term and vote are lost; start it with BalsaNode.rebuild(true)"),
            refused.getMessage());
        assertEquals(1, LogVerify.verify(dir).size());
    }

    @Test
    void aDirectoryKeepsTheMembersItWasMadeFor() throws IOException {
        final Path dir = Directories.formatted(temp.resolve("node"));
        Directories.use(dir, storage -> storage.requireFounders(Set.of(2, 0, 1)));
        Directories.use(dir, storage -> {
            assertRefused("was made for the members 0,1,2, not for 2", () -> storage.requireFounders(Set.of(2)));
            storage.requireFounders(Set.of(0, 1, 2));
        });
        assertEquals("0,1,2\n", Files.readString(dir.resolve("members")));
        Files.writeString(dir.resolve("members"), "0,1,");
        Directories.use(dir,
            storage -> assertRefused("members is damaged", () -> storage.requireFounders(Set.of(0, 1, 2))));
    }

    @Test
    void theFoundersAreKeptForOneStoreAndCheckedForDamage() throws IOException {
        final Path dir = Directories.formatted(temp.resolve("node"));
        Directories.use(dir, storage -> {
            assertEquals(Set.of(), storage.founders());
            storage.keepFounders(Set.of(7));
            storage.keepFounders(Set.of());
            assertEquals(Set.of(), storage.founders());
            storage.keepFounders(Set.of(65535, 0, 1));
        });
        Directories.use(dir, storage -> {
            assertEquals(Set.of(0, 1, 65535), storage.founders());
            assertEquals(Set.of(), FoundersFile.read(dir, storage.identity().storeId() + 1, RealDisk.REAL));
        });
        final Path file = dir.resolve(".founders");
        Files.writeString(file, Files.readString(file).replace(",1,", ",3,"));
        Directories.use(dir, storage -> assertRefused(".founders is damaged", storage::founders));
    }

    @Test
    void anInterruptedThreadOpensAndClosesItAsAnyOther() throws IOException {
        final Path dir = Directories.formatted(temp.resolve("node"));
        Thread.currentThread().interrupt();
        try (MmapStorage storage = MmapStorage.open(dir, Directories.SMALL)) {
            assertEquals(0, storage.log().lastIndex());
        } finally {
            assertTrue(Thread.interrupted(), "the interrupt flag stays");
        }
        assertEquals(Directories.records(dir).size(), VoteFile.read(dir).durableRecords());
    }

    @Test
    void everyOpenIsALaterBoot() {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final List<Long> boots = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            Directories.use(dir, storage -> boots.add(storage.boot()));
        }
        assertTrue(boots.get(0) < boots.get(1) && boots.get(1) < boots.get(2), boots.toString());
        assertEquals(boots.get(0) >>> 32, (boots.get(2) >>> 32) - 2);
        final Path copy = Directories.copy(dir, temp.resolve("copy"));
        Directories.use(dir, original -> Directories.use(copy, twin -> {
            assertEquals(original.boot() >>> 32, twin.boot() >>> 32);
            assertNotEquals(original.boot(), twin.boot());
        }));
    }

    @Test
    @Tag("system")
    void snapshotsLieBesideTheLogAndOutliveTheProcess() throws IOException {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final byte[] state = {1, 2, 3};
        Directories.use(dir, storage -> {
            Directories.appendDurably(storage.log(), 1, 3, 100);
            final SnapshotStore snapshots = storage.snapshots();
            final Snapshot saved = snapshots.save(2, 1, 9, new TreeSet<>(List.of(3)), out -> out.write(state));
            assertEquals(Optional.of(saved), snapshots.newest());
            Directories.appendDurably(storage.log(), 1, 3, 100);
        });
        try (MmapStorage storage = MmapStorage.open(dir, Directories.SMALL)) {
            final Snapshot newest = storage.snapshots().newest().orElseThrow();
            assertEquals(2, newest.index());
            assertArrayEquals(state, storage.snapshots().open(newest).readAllBytes());
            assertEquals(6, storage.log().lastIndex());
        }
    }

    @Test
    @Tag("system")
    void aSecondOpenInThisProcessIsRefusedAndDoesNotLoosenTheLock() throws Exception {
        final Path dir = Directories.formatted(temp.resolve("node"));
        try (MmapStorage storage = MmapStorage.open(dir, Directories.SMALL)) {
            assertRefused(dir.toString(), () -> MmapStorage.open(dir, Directories.SMALL).close());
            final String other = openInAnotherProcess(true, dir);
            assertTrue(other.startsWith("RaftException: directory " + dir + " is in use"), other);
            Directories.appendDurably(storage.log(), 1, 1, 100);
        }
        assertTrue(openInAnotherProcess(true, dir).startsWith("opened"));
    }

    @Test
    @Tag("system")
    void closingAgainDoesNotLoosenTheLockOfWhoeverOpenedItSince() {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final MmapStorage first = MmapStorage.open(dir, Directories.SMALL);
        first.close();
        try (MmapStorage second = MmapStorage.open(dir, Directories.SMALL)) {
            first.close();
            assertRefused(dir.toString(), () -> MmapStorage.open(dir, Directories.SMALL).close());
            Directories.appendDurably(second.log(), 1, 1, 100);
        }
    }

    @Test
    @Tag("system")
    void withoutTheJvmFlagsNothingIsOpenedAndTheFlagsAreNamed() throws Exception {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final String said = openInAnotherProcess(false, dir);
        assertTrue(said.startsWith("RaftException"), said);
        assertTrue(said.contains("--add-exports java.base/sun.nio.ch=ALL-UNNAMED"), said);
        assertTrue(said.contains("--add-opens java.base/java.lang.reflect=ALL-UNNAMED"), said);
        Directories.use(dir, storage -> assertEquals(1, storage.boot() >>> 32));
    }

    @Test
    @Tag("system")
    void aJvmThatRefusesUnsafeIsToldInOneLineHowToAllowIt() throws Exception {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final String said =
            ChildJvm.of(ChildJvm.Opener.class, dir, "--sun-misc-unsafe-memory-access=deny").run().lines().getFirst();
        assertTrue(said.startsWith("RaftException"), said);
        assertTrue(said.contains("start java with --sun-misc-unsafe-memory-access=allow"), said);
    }

    @Test
    @Tag("system")
    void theDumpSaysEveryRecordAndDoesNotDisturbARunningNode() throws IOException {
        final Path dir = Directories.formatted(temp.resolve("node"));
        try (MmapStorage storage = MmapStorage.open(dir, Directories.SMALL)) {
            storage.votes().persist(4, 2);
            Directories.appendDurably(storage.log(), 4, 3, 100);
            storage.log().truncateFrom(3);
            Directories.appendDurably(storage.log(), 5, 1, 100);
            final List<Path> before = list(dir);
            final List<String> lines = new ArrayList<>();
            LogDump.dump(dir, lines::add);
            assertEquals(List.of(), LogVerify.verify(dir));
            assertEquals(before, list(dir));

            assertTrue(lines.getFirst().contains("term 4 votedFor 2 boot 1"), lines.getFirst());
            assertEquals(List.of("segment header", "entry index 1 term 4 command 100 bytes",
                "entry index 2 term 4 command 100 bytes", "entry index 3 term 4 command 100 bytes", "truncate from 3",
                "entry index 3 term 5 command 100 bytes"), kinds(lines.subList(2, lines.size())));
            Directories.appendDurably(storage.log(), 5, 1, 100);
        }
        final List<String> lines = new ArrayList<>();
        LogDump.dump(dir, lines::add);
        assertTrue(lines.getLast().endsWith("close at index 4"), lines.getLast());
    }

    private static List<String> kinds(List<String> lines) {
        return lines.stream()
            .map(line -> line.replaceFirst(".* durable \\d+ ", "").replaceFirst("(segment header).*", "$1")).toList();
    }

    @Test
    @Tag("system")
    void theDumpShowsWhatIsDamagedAndWhatComesAfter() {
        final Path dir = Directories.formatted(temp.resolve("node"));
        Directories.use(dir, storage -> Directories.appendDurably(storage.log(), 1, 5, 100));
        final Directories.Place third = Directories.records(dir).get(3);
        Directories.flipBit(third.file(), third.payload() + 70);
        final List<String> lines = new ArrayList<>();
        LogDump.dump(dir, lines::add);
        assertEquals(1, lines.stream().filter(line -> line.endsWith("damaged")).count(), lines.toString());
        assertTrue(lines.stream().anyMatch(line -> line.contains("entry index 4 ")), lines.toString());
        assertFalse(lines.stream().anyMatch(line -> line.contains("entry index 3 ")), lines.toString());
    }

    private static String openInAnotherProcess(boolean withFlags, Path dir) throws IOException, InterruptedException {
        final Launch opener = withFlags ? ChildJvm.of(ChildJvm.Opener.class, dir)
            : Jvm.withoutFlags(ChildJvm.Opener.class, "-Xmx256m").with(dir).errorsApart();
        return opener.run().lines().getFirst();
    }

    private static List<Path> list(Path dir) throws IOException {
        try (Stream<Path> files = Files.walk(dir)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private static void assertRefused(String mention, Runnable attempt) {
        final RaftException refused = assertThrows(RaftException.class, attempt::run);
        assertTrue(refused.getMessage().contains(mention), refused.getMessage());
        assertFalse(refused.getMessage().contains("\n"), "one line");
    }

    @Test
    @Tag("system")
    void theLogGoesOnWhenTheNamesOfItsSegmentsReachTheYear10000(@TempDir Path old) throws IOException {
        final int border = 70_389_528;
        Directories.use(Directories.formatted(old), storage -> Directories.appendDurably(storage.log(), 1, 1, 8));
        Files.createFile(SegmentFiles.segmentFile(Directories.segments(old).getLast().getParent(), border - 2));
        Directories.use(old, storage -> Directories.appendDurably(storage.log(), 1, 60, 30_000));
        assertTrue(SegmentFiles.list(old).keySet().containsAll(List.of(border - 1, border, border + 1)));
        Directories.use(old, storage -> assertEquals(61, Directories.terms(storage.log()).size()));
    }
}
