package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.recovery.Rebuild;
import io.balsa.mmap.shared.RebuildGuard;
import io.balsa.raft.shared.StateMark;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage.Standing;
import io.balsa.raft.spi.StorageException;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The directory of a member whose state is on disk: what a rebuild makes of it, and the room that it leaves. */
class StateOnDiskTest {
    private static final long CLUSTER = Directories.IDENTITY.clusterId();
    private static final int NODE = Directories.IDENTITY.nodeId();
    private static final long STORE = Directories.IDENTITY.storeId();

    @TempDir
    private Path temp;
    private Path dir;

    @BeforeEach
    void theLogBeginsBehindEntryTen() {
        dir = Directories.formatted(temp.resolve("node"));
        Directories.use(dir, storage -> {
            storage.noteStateOnDisk(true);
            storage.votes().persist(7, 2);
            storage.log().reset(10, 7);
        });
    }

    private Optional<Standing> rebuild(long storeId, long index, long term, Disk disk) {
        return Rebuild.prepareIfDamaged(dir, CLUSTER, NODE, Durability.FORCED, Optional.of(new StateMark(CLUSTER, NODE,
            storeId, index, term, 0, 0, 0, Optional.empty(), new UnsafeBuffer(new byte[0]))), RebuildGuard.NONE, disk);
    }

    @Test
    void aMarkStandsForTheFrontOfTheLogIfItReachesIt() {
        assertEquals(Optional.empty(), rebuild(STORE, 10, 7, RealDisk.REAL));
        assertEquals(Optional.of(Standing.REBUILDING), rebuild(STORE, 9, 7, RealDisk.REAL));
    }

    @Test
    void aMarkOfAnotherStoreCostsTheVote() {
        assertEquals(Optional.of(Standing.VOTE_LOST), rebuild(STORE + 1, 10, 7, RealDisk.REAL));
        assertEquals(Optional.empty(), rebuild(STORE + 1, 10, 7, RealDisk.REAL), "what was set aside stays");
    }

    @Test
    void aMarkOfALaterTermCostsTheVote() {
        assertEquals(Optional.of(Standing.VOTE_LOST), rebuild(STORE, 10, 8, RealDisk.REAL));
    }

    @Test
    void aRebuildThatIsNotShownTheStateIsRefusedUntilTheMemberHasGoneBackToSnapshots() {
        final String said =
            assertThrows(RaftException.class, () -> MmapStorage.rebuildIfDamaged(dir, CLUSTER, NODE)).getMessage();
        assertTrue(said.contains("whose state is on disk"), said);
        Directories.use(dir, storage -> {
            assertEquals(Standing.VOTER, storage.identity().standing());
            assertEquals(11, storage.log().firstIndex());
            storage.noteStateOnDisk(false);
        });
        assertEquals(Optional.of(Standing.REBUILDING), MmapStorage.rebuildIfDamaged(dir, CLUSTER, NODE));
    }

    @Test
    void anUnreadableSnapshotIsSetAsideIfTheMarkCoversItAndIsDamageOtherwise() {
        Directories.use(dir, storage -> Snapshots.save(storage.snapshots(), 10));
        final Disk disk = new BadSector().at(Snapshots.files(dir).getLast(), 500_000);
        assertThrows(StorageException.class, () -> MmapStorage.open(dir, Directories.SMALL, disk).close());
        assertEquals(Optional.empty(), rebuild(STORE, 10, 7, disk));
        try (MmapStorage storage = MmapStorage.open(dir, Directories.SMALL, disk)) {
            assertEquals(Standing.VOTER, storage.identity().standing());
            Snapshots.save(storage.snapshots(), 12);
        }
        assertEquals(Optional.of(Standing.REBUILDING),
            rebuild(STORE, 10, 7, new BadSector().at(Snapshots.files(dir).getLast(), 500_000)));
    }

    @Test
    void anUnreadableOlderSnapshotIsSetAsideWithoutAMarkToo() {
        Directories.use(dir, storage -> {
            storage.noteStateOnDisk(false);
            Snapshots.save(storage.snapshots(), 8);
            Snapshots.save(storage.snapshots(), 10);
        });
        final Disk disk = new BadSector().at(Snapshots.files(dir).getFirst(), 0);
        assertEquals(Optional.empty(), MmapStorage.rebuildIfDamaged(dir, CLUSTER, NODE, disk));
        try (MmapStorage storage = MmapStorage.open(dir, Directories.SMALL, disk)) {
            Snapshots.assertNewest("afterwards", storage.snapshots(), 10L);
        }
    }

    @Test
    void snapshotsLeaveRoomForTheDatabase() {
        final AtomicLong usable = new AtomicLong(100 << 20);
        final Disk disk = new PlainDisk() {
            @Override
            public long usableBytes(Path file) {
                return usable.get();
            }
        };
        final Snapshots.Sent sent = Snapshots.sent(temp.resolve("other"), 12);
        try (MmapStorage storage = MmapStorage.open(dir, Directories.SMALL, disk)) {
            storage.noteStateOnDisk(true);
            final String said =
                assertThrows(StorageException.class, () -> Snapshots.save(storage.snapshots(), 10)).getMessage();
            assertTrue(said.contains("stay free for the log and the state on disk"), said);
            assertThrows(StorageException.class, () -> Snapshots.receive(storage.snapshots(), sent));
            assertEquals(List.of(), Snapshots.files(dir));
            storage.noteStateOnDisk(false); // then only a snapshot frees the log
            Snapshots.save(storage.snapshots(), 10);
            storage.noteStateOnDisk(true);
            usable.set(1 << 30);
            Snapshots.save(storage.snapshots(), 11);
            assertTrue(Snapshots.receive(storage.snapshots(), sent));
        }
    }
}
