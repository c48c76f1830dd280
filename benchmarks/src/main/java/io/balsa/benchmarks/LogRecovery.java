package io.balsa.benchmarks;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Storage;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Opens and closes a log that lies in the page cache. A million entries should add less than a second. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class LogRecovery {
    private static final int BYTES = 64;
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(100);

    /** Entries in the log. */
    @Param({"0", "1000000"})
    public int entries;

    private Scratch scratch;
    private Path dir;

    @Setup
    public void fill() {
        NodeLogs.warningsOnly();
        scratch = new Scratch();
        dir = scratch.resolve("node");
        MmapStorage.format(dir, new Storage.Identity(1, 0, 1, Storage.Standing.VOTER));
        final UnsafeBuffer command = new UnsafeBuffer(new byte[BYTES]);
        try (MmapStorage storage = MmapStorage.open(dir, MmapConfig.defaults())) {
            final RaftLog log = storage.log();
            for (int i = 0; i < entries; i++) {
                while (log.roomFor(BYTES) != RaftLog.Room.YES) {
                    log.pollPersisted((index, term) -> {});
                    LockSupport.parkNanos(PAUSE_NS);
                }
                log.append(1, RaftLog.COMMAND, command, 0, BYTES);
            }
        }
    }

    @TearDown
    public void delete() {
        scratch.close();
    }

    @Benchmark
    @Call("MmapStorage.open")
    public void open() {
        try (MmapStorage storage = MmapStorage.open(dir, MmapConfig.defaults())) {
            final long found = storage.log().lastIndex();
            if (found != entries) {
                throw new IllegalStateException("the log has " + found + " of " + entries + " entries");
            }
        }
    }
}
