package io.balsa.mmap.internal.log;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.balsa.mmap.Directories;
import io.balsa.mmap.Form;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.Seams;
import io.balsa.mmap.StalledDisk;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.testkit.contract.RaftLogCompactionContract;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;

/** Runs the contract of a log on real files, in one form. */
abstract class MmapLogContract extends RaftLogCompactionContract {
    private final Form form;
    private final boolean isPooled;
    private final Path temp;
    private Path dir;
    private final StalledDisk disk = new StalledDisk();
    private MmapStorage storage;
    private final List<MmapStorage> killed = new ArrayList<>();

    MmapLogContract(Form form, boolean isPooled, Path temp) {
        this.form = form;
        this.isPooled = isPooled;
        this.temp = temp;
    }

    /** Returns the disk that the log gets. */
    Disk above(StalledDisk stalled) {
        return stalled;
    }

    @Override
    protected RaftLog open() {
        if (dir == null) {
            dir = Directories.formatted(temp.resolve("node"));
        }
        if (storage != null) {
            storage.close();
        }
        storage = Seams.open(dir, form.of(Directories.SMALL), above(disk), isPooled);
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
        Directories.awaitNextSegment(storage.log());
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
            Directories.awaitNextSegment(storage.log());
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
