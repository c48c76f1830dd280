package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** Opens logs of former versions that hold batches and end in a reused file. Log 0 was killed, and log 1 stopped. */
@ParameterizedClass
@CsvSource({"5df88623, 0", "5df88623, 1", "b8e52cdb, 0", "b8e52cdb, 1", "25bf9b79, 0", "25bf9b79, 1", "e4ef2f68, 0",
    "e4ef2f68, 1", "7d278b01, 0", "7d278b01, 1", "c795d7e9, 0", "c795d7e9, 1", "d2ab1c2f, 0", "d2ab1c2f, 1",
    "89ba38e8, 0", "89ba38e8, 1", "4245c61a, 0", "4245c61a, 1"})
final class RecordedBatchesTest {
    private static final long FIRST = 306;
    private static final long FIRST_OF_TERM_2 = 596;
    private static final long LAST = 605;
    private static final int BATCH = 10;
    private static final int LENGTH = 1_000;

    @Parameter(0)
    private String commit;
    @Parameter(1)
    private String name;
    @TempDir
    private Path temp;
    private Path dir;

    @BeforeEach
    void unpack() throws IOException {
        try (InputStream archive = Files.newInputStream(Path.of("src/test/resources", commit, "batches"))) {
            DirectoryArchive.unpack(archive, temp);
        }
        dir = temp.resolve(name);
    }

    @Test
    void recordsAndEntriesAreReadAsBefore() throws IOException {
        final List<String> lines = new ArrayList<>();
        LogDump.dump(dir, line -> lines.add(line.replace(dir + "/", "")));
        assertEquals(Files.readAllLines(temp.resolve(name + ".dump")), lines);
        assertHoldsUpTo(LAST);
    }

    @Test
    @Tag("system")
    void anotherBatchFollowsThem() {
        Directories.use(dir, storage -> {
            final RaftLog log = storage.log();
            log.beginBatch();
            for (long index = LAST + 1; index <= LAST + BATCH; index++) {
                log.append(2, RaftLog.COMMAND, new UnsafeBuffer(commandOf(index)), 0, LENGTH);
            }
            log.endBatch();
            Directories.awaitPersisted(log, LAST + BATCH);
        });
        assertHoldsUpTo(LAST + BATCH);
    }

    private void assertHoldsUpTo(long last) {
        assertEquals(List.of(), LogVerify.verify(dir));
        Directories.use(dir, storage -> {
            final RaftLog log = storage.log();
            assertEquals(List.of(FIRST, last), List.of(log.firstIndex(), log.lastIndex()));
            assertEquals(last, log.read(FIRST, last, (index, term, kind, buffer, offset, length) -> {
                final byte[] command = new byte[length];
                buffer.getBytes(offset, command);
                assertArrayEquals(commandOf(index), command, () -> "entry " + index);
                assertEquals(index < FIRST_OF_TERM_2 ? 1 : 2, term, () -> "entry " + index);
                return true;
            }));
        });
    }

    private static byte[] commandOf(long index) {
        final byte[] command = new byte[LENGTH];
        Arrays.fill(command, (byte) index);
        return command;
    }
}
