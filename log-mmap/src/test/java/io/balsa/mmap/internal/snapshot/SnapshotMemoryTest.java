package io.balsa.mmap.internal.snapshot;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.balsa.mmap.ChildJvm;
import io.balsa.mmap.Snapshots;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots free their direct memory themselves. */
@Tag("system")
class SnapshotMemoryTest {
    @Test
    void snapshotsAreSavedFailedSentAndReceivedWithoutACollector(@TempDir(factory = MemoryDir.class) Path dir)
        throws IOException, InterruptedException {
        ChildJvm.of(ManySnapshots.class, dir, "-XX:+UnlockExperimentalVMOptions", "-XX:+UseEpsilonGC",
            "-XX:MaxDirectMemorySize=1400k").errorsApart().run().expect(0);
    }

    static final class ManySnapshots {
        private ManySnapshots() {
        }

        public static void main(String[] args) {
            try (SnapshotFiles leader = Snapshots.open(Path.of(args[0], "leader"), RealDisk.REAL);
                 SnapshotFiles follower = Snapshots.open(Path.of(args[0], "follower"), RealDisk.REAL)) {
                for (int index = 1; index <= 10; index++) {
                    failToSave(leader);
                    final Snapshot saved = Snapshots.save(leader, index);
                    assertTrue(Snapshots.receive(follower, new Snapshots.Sent(saved, Snapshots.bytes(leader, saved))));
                }
                Snapshots.assertNewest("at the end", follower, 10L);
            }
        }

        /** The view keeps its stream, which must not lead to the freed memory. */
        private static void failToSave(SnapshotFiles files) {
            final List<OutputStream> kept = new ArrayList<>();
            final byte[] state = Snapshots.state(99);
            assertThrows(StorageException.class, () -> files.save(99, 2, 0, Snapshots.MEMBERS, out -> {
                kept.add(out);
                out.write(state);
                throw new IOException("planted");
            }));
            assertThrows(IOException.class, () -> kept.getFirst().write(state));
        }
    }
}
