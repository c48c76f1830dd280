import java.nio.charset.StandardCharsets;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import io.balsa.mmap.LogDump;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Storage.Identity;
import io.balsa.raft.spi.Storage.Standing;
import io.balsa.raft.spi.VoteStore;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes directories through the interface of the storage, with the version on the class path. They hold every kind of
 * record. Entry {@code i} has {@code 1000 * (i % 30)} bytes that are all {@code i}, or is a no-op where that is none.
 * <pre>
 *   first  DIR          1 to 100 of term 1, from 91 on replaced by 91 to 95 of term 2, a snapshot of 80, a clean stop
 *   second DIR          where the name ends in "killed": 96 to 99 of term 3, a vote in term 5, and no clean stop;
 *                       in "reset": a snapshot of 1000 in place of the log, 1001 and 1002 of term 6
 *   pack   DIR FILE
 * </pre>
 */
final class StorageRecorder {
    private static final List<String> NAMES = List.of("forced-killed", "forced-stopped", "forced-reset",
        "memory-quorum-killed", "memory-quorum-stopped");
    private static final MmapConfig SMALL = new MmapConfig(256 << 10, 512 << 10);
    private static final Set<Integer> MEMBERS = Set.of(1, 2, 3);

    private StorageRecorder() {
    }

    public static void main(String[] arguments) throws IOException {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        final Path dir = Path.of(arguments[1]).toAbsolutePath();
        switch (arguments[0]) {
            case "first" -> NAMES.forEach(name -> found(dir.resolve(name)));
            case "second" -> NAMES.forEach(name -> goOn(dir.resolve(name)));
            case "pack" -> pack(dir, Path.of(arguments[2]));
            default -> throw new IllegalArgumentException(arguments[0]);
        }
        // as by kill -9: nothing is closed, no hook runs
        Runtime.getRuntime().halt(0);
    }

    private static void found(Path dir) {
        final Durability durability =
            dir.getFileName().toString().startsWith("forced") ? Durability.FORCED : Durability.MEMORY_QUORUM;
        MmapStorage.format(dir, new Identity(0xC105, 2, 0x5704E, Standing.VOTER).with(durability));
        try (MmapStorage storage = MmapStorage.open(dir, SMALL)) {
            storage.votes().persist(1, 2);
            append(storage.log(), 1, 1, 100);
            storage.log().truncateFrom(91);
            storage.votes().persist(2, 3);
            append(storage.log(), 2, 91, 95);
            snapshot(storage, 80, 1);
            while (!storage.log().compact(80, 0)) {
                LockSupport.parkNanos(1_000_000);
            }
            await(() -> {
                storage.log().pollPersisted((index, term) -> { });
                return storage.log().firstIndex() == 81;
            });
        }
    }

    private static void goOn(Path dir) {
        if (dir.toString().endsWith("killed")) {
            final MmapStorage storage = MmapStorage.open(dir, SMALL);
            storage.votes().persist(3, VoteStore.NOBODY);
            append(storage.log(), 3, 96, 99);
            storage.votes().persist(5, 1);
        } else if (dir.toString().endsWith("reset")) {
            try (MmapStorage storage = MmapStorage.open(dir, SMALL)) {
                storage.votes().persist(6, 3);
                snapshot(storage, 1000, 4);
                storage.log().reset(1000, 4);
                append(storage.log(), 6, 1001, 1002);
            }
        }
    }

    private static void append(RaftLog log, long term, int from, int to) {
        for (int i = from; i <= to; i++) {
            final byte[] command = new byte[1000 * (i % 30)];
            Arrays.fill(command, (byte) i);
            while (log.roomFor(command.length) != RaftLog.Room.YES) {
                log.pollPersisted((index, entryTerm) -> { });
            }
            log.append(term, command.length == 0 ? RaftLog.NO_OP : RaftLog.COMMAND, new UnsafeBuffer(command), 0,
                command.length);
        }
        await(() -> {
            log.pollPersisted((index, entryTerm) -> { });
            return log.forcedIndex() == to;
        });
    }

    private static void snapshot(MmapStorage storage, long index, long term) {
        storage.snapshots().save(index, term, 0xD16E57, new TreeSet<>(MEMBERS),
            out -> out.write(("state at " + index).getBytes(StandardCharsets.UTF_8)));
    }

    private static void await(BooleanSupplier condition) {
        final long deadlineNs = System.nanoTime() + 30_000_000_000L;
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IllegalStateException("not within 30 s");
            }
            LockSupport.parkNanos(1_000_000);
        }
    }

    private static void pack(Path dir, Path archive) throws IOException {
        for (final String name : NAMES) {
            final List<String> lines = new ArrayList<>();
            LogDump.dump(dir.resolve(name), line -> lines.add(line.replace(dir.resolve(name) + "/", "")));
            Files.write(dir.resolve(name + ".dump"), lines);
        }
        try (OutputStream out = Files.newOutputStream(archive)) {
            DirectoryArchive.pack(dir, out);
        }
    }
}
