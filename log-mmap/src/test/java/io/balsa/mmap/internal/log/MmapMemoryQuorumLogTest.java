package io.balsa.mmap.internal.log;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

import io.balsa.mmap.Directories;
import io.balsa.mmap.Form;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.Seams;
import io.balsa.mmap.StalledDisk;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.testkit.contract.MemoryQuorumLogContract;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The memory-mapped log keeps the contract of a log whose entries count in memory. */
@ParameterizedClass
@MethodSource("io.balsa.mmap.Form#withAndWithoutPools")
@Tag("system")
class MmapMemoryQuorumLogTest extends MemoryQuorumLogContract {
    @Parameter(0)
    private Form form;
    @Parameter(1)
    private boolean isPooled;
    @TempDir
    private Path temp;
    private Path dir;
    private final StalledDisk disk = new StalledDisk();
    private final List<MmapStorage> opened = new ArrayList<>();

    @Override
    protected RaftLog open() {
        if (dir == null) {
            dir = temp.resolve("node");
            Directories.formatted(dir, Directories.IDENTITY.with(Durability.MEMORY_QUORUM));
        }
        opened.add(Seams.open(dir, form.of(Directories.SMALL), disk, isPooled));
        return opened.getLast().log();
    }

    @Override
    protected void crash() {
        dir = Directories.asKilledNow(dir, temp.resolve("copy-" + opened.size()), disk);
    }

    @Override
    protected void work() {
        LockSupport.parkNanos(50_000);
    }

    @Override
    protected void holdForcesBack() {
        disk.stall();
    }

    @Override
    protected void letForcesEnd() {
        disk.goOn();
    }

    @AfterEach
    void closeAll() {
        disk.goOn();
        opened.forEach(MmapStorage::close);
    }
}
