package io.balsa.mmap.internal.log;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.balsa.mmap.Directories;
import io.balsa.mmap.Form;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.Seams;
import io.balsa.mmap.StalledDisk;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.testkit.contract.RaftLogCompactionContract;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The memory-mapped log keeps the contract of a log. */
@ParameterizedClass
@MethodSource("io.balsa.mmap.Form#withAndWithoutPools")
class MmapRaftLogTest extends RaftLogCompactionContract {
    @Parameter(0)
    private Form form;
    @Parameter(1)
    private boolean isPooled;
    @TempDir
    private Path temp;
    private Path dir;
    private final StalledDisk disk = new StalledDisk();
    private MmapStorage storage;
    private final List<MmapStorage> killed = new ArrayList<>();

    @Override
    protected RaftLog open() {
        if (dir == null) {
            dir = form.formatted(temp.resolve("node"));
        }
        if (storage != null) {
            storage.close();
        }
        storage = Seams.open(dir, Directories.SMALL.withWriter(form.writer()), disk, isPooled);
        return storage.log();
    }

    @Override
    protected void crash() {
        killed.add(storage);
        storage = null;
        dir = Directories.asKilledNow(dir, temp.resolve("copy-" + killed.size()), disk);
    }

    @Override
    protected void holdForcesBack() {
        disk.stall();
    }

    @Override
    protected void awaitHeldForce() {
        disk.awaitHeld();
    }

    @Override
    protected void endHeldForce() {
        disk.letOneThrough();
    }

    @Override
    protected void letForcesEnd() {
        disk.goOn();
    }

    @Override
    protected void failForces() {
        Directories.awaitNextSegment(dir);
        disk.failAfter(0);
    }

    @Override
    protected void mendForces() {
        disk.failAfter(Integer.MAX_VALUE);
    }

    /** Nothing to do: this log takes the caller's word for it. */
    @Override
    protected void snapshot(long index, long term) {
    }

    @Override
    protected void setDiskFull(boolean full) {
        if (full) {
            Directories.awaitNextSegment(dir);
        }
        disk.full(full);
    }

    /** All other tests begin with the small tail of a pooled log. */
    @BeforeEach
    void growTheTailThatIsToBeFilled(TestInfo test) {
        if (test.getTestMethod().orElseThrow().getName().equals("aFullMemoryIsSaidAndPasses")) {
            Directories.awaitGrownTail(storage.log());
        }
    }

    @AfterEach
    void closeAll() {
        disk.goOn(); // a test that failed may have left it held back
        storage.close();
        killed.forEach(MmapStorage::close);
    }
}
