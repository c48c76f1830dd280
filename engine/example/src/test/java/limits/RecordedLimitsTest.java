package limits;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

import org.junit.jupiter.api.Test;

/** Checks the commands, replies and snapshot that commit d2ab1c2f wrote for {@link StoredLimits}. */
class RecordedLimitsTest {
    private static final Path RECORDED = Path.of("src/test/resources/d2ab1c2f/limits.txt");

    @Test
    void theSameCommandsGiveTheSameBytes() throws IOException {
        assertEquals(Files.readAllLines(RECORDED), StoredLimits.written());
    }

    @Test
    void theSnapshotIsRestoredWithItsHash() throws IOException {
        final String[] words = Files.readAllLines(RECORDED).getLast().split(" ", -1);
        final Limits limits = new Limits(StoredLimits.MAX_ACCOUNTS);
        limits.restore(new ByteArrayInputStream(HexFormat.of().parseHex(words[1])));
        assertEquals(List.of(Long.MAX_VALUE, 300L, CopyOnWriteTable.MISSING, 0L),
            List.of(limits.limit(-1), limits.limit(7), limits.limit(8), limits.limit(9)));
        assertEquals(Long.parseLong(words[2]), limits.stateHash());
    }
}
