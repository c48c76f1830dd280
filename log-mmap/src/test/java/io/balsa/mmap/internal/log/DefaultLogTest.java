package io.balsa.mmap.internal.log;

import java.nio.channels.FileChannel;
import java.nio.file.Path;

import io.balsa.harness.RealPart;
import io.balsa.mmap.Form;
import io.balsa.mmap.StalledDisk;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.ForwardingDisk;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.io.TempDir;

/** The default form of the log keeps the contract with a batch for each cycle, as under a node's loop. */
@RealPart("the mapped log")
class DefaultLogTest extends MmapLogContract {
    private int cycles;

    DefaultLogTest(@TempDir(factory = MemoryDir.class) Path temp) {
        super(Form.MAPPED_BATCHES, false, temp);
    }

    /**
     * Forces the records alone. The other forces take most of the time on a real disk, and a crash of this contract
     * keeps the page cache. {@link MmapRaftLogTest} makes them all.
     */
    @Override
    Disk above(StalledDisk stalled) {
        return new ForwardingDisk(stalled) {
            @Override
            public void force(FileChannel channel, boolean metaData) {
            }

            @Override
            public void forceDirectory(Path directory) {
            }
        };
    }

    @Override
    protected RaftLog open() {
        final RaftLog log = super.open();
        log.beginBatch();
        return log;
    }

    @Override
    protected void work() {
        if (cycles++ % 2 == 0) {
            log().forceBatch(() -> {});
        } else {
            log().endBatch();
        }
        super.work();
        log().beginBatch();
    }

    @Override
    protected void awaitHeldForce() {
        nextBatch();
        super.awaitHeldForce();
    }

    @Override
    protected void endHeldForce() {
        nextBatch();
        super.endHeldForce();
    }

    private void nextBatch() {
        log().endBatch();
        log().beginBatch();
    }
}
