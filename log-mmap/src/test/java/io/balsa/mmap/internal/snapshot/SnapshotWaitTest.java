package io.balsa.mmap.internal.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;

import io.balsa.harness.OwnThread;
import io.balsa.harness.Poll;
import io.balsa.mmap.PlainDisk;
import io.balsa.mmap.Snapshots;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients fetch snapshots on virtual threads: while one waits for a disk that hangs, the others must not. */
@OwnThread
class SnapshotWaitTest {
    @TempDir
    private Path dir;

    @Test
    void aSnapshotIsOpenedWhileTheDiskHangsInTheRenameOfTheNextOne() throws Exception {
        final CountDownLatch hangs = new CountDownLatch(1);
        final CountDownLatch goOn = new CountDownLatch(1);
        final Disk disk = new PlainDisk() {
            @Override
            public void rename(Path from, Path to) throws IOException {
                hangs.countDown();
                try {
                    goOn.await();
                } catch (InterruptedException e) {
                    throw new IOException(e);
                }
                super.rename(from, to);
            }
        };
        try (SnapshotFiles before = Snapshots.open(dir, RealDisk.REAL)) {
            Snapshots.save(before, 5);
        }
        try (SnapshotFiles store = Snapshots.open(dir, disk)) {
            final Thread saver = Thread.ofPlatform().daemon().start(() -> Snapshots.save(store, 9));
            hangs.await();
            final Snapshot newest = store.newest().orElseThrow();
            assertEquals(5, newest.index());
            assertArrayEquals(Snapshots.state(5), Snapshots.stateOf(store, newest));
            goOn.countDown();
            assertTrue(saver.join(Poll.PATIENCE));
            Snapshots.assertNewest("gone on", store, 9L);
            assertArrayEquals(Snapshots.state(5), Snapshots.stateOf(store, newest), "the one before is kept");
        }
    }
}
