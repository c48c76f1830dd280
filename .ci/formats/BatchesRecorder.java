import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

import io.balsa.mmap.LogDump;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Storage.Identity;
import io.balsa.raft.spi.Storage.Standing;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes two logs of level 6 with the version on the class path: {@code DIR}, on a file system whose segments are used
 * again, such as ext4. Entry {@code i} has 1,000 bytes that are all {@code i}, and ten entries make a batch. A snapshot
 * of 305 and a truncation from 596 each cut a batch; 596 to 605 are of term 2. The last segment is a reused file with
 * stale records. Log 0 is written through the mapping and ends as by {@code kill -9}, log 1 by calls and is stopped.
 */
final class BatchesRecorder {
    private static final int SEGMENT = 256 << 10;
    private static final int LENGTH = 1_000;

    public static void main(String[] arguments) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        write(Path.of(arguments[0], "0"), MmapConfig.Writer.MAPPED);
        write(Path.of(arguments[0], "1"), MmapConfig.Writer.CALLS).close();
        Runtime.getRuntime().halt(0);
    }

    private static MmapStorage write(Path dir, MmapConfig.Writer writer) throws Exception {
        MmapStorage.format(dir, new Identity(0xC105, 2, 0x5704E, Standing.VOTER));
        final MmapStorage storage = MmapStorage.open(dir, new MmapConfig(SEGMENT, SEGMENT).withWriter(writer));
        final RaftLog log = storage.log();
        storage.votes().persist(2, 3);
        log.onLevel(Levels.BATCHES);
        log.expectBytes(3L * SEGMENT);
        appendUpTo(log, 1, 320);
        storage.snapshots().save(305, 1, 0xD16E57, new TreeSet<>(Set.of(1, 2, 3)), out -> out.write(1));
        while (!log.compact(305, 0)) {
            Thread.sleep(1);
        }
        appendUpTo(log, 1, 600);
        log.truncateFrom(596);
        appendUpTo(log, 2, 605);

        final List<String> lines = new ArrayList<>();
        LogDump.dump(dir, lines::add);
        final String segment = lines.stream().filter(line -> line.startsWith("segment ")).toList().getLast();
        if (Files.readAllBytes(Path.of(segment.split(" ")[2]))[SEGMENT * 3 / 4] == 0) {
            throw new IllegalStateException("the last segment of " + dir + " is a new file; set TMPDIR to a disk");
        }
        return storage;
    }

    private static void appendUpTo(RaftLog log, long term, long last) throws InterruptedException {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[LENGTH]);
        while (log.lastIndex() < last) {
            log.beginBatch();
            for (int i = 0; i < 10; i++) {
                command.setMemory(0, LENGTH, (byte) (log.lastIndex() + 1));
                log.append(term, RaftLog.COMMAND, command, 0, LENGTH);
            }
            log.endBatch();
            do {
                Thread.sleep(20); // the log's threads have prepared the files, and sleep again
                log.pollPersisted((index, entryTerm) -> { });
            } while (log.forcedIndex() < log.lastIndex() || log.roomFor(11 * LENGTH) != RaftLog.Room.YES);
        }
    }
}
