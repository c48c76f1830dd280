package limits;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the commands, replies and snapshot that releases wrote for {@link StoredLimits}. */
@ParameterizedClass
@ValueSource(strings = {"d2ab1c2f", "89ba38e8", "4245c61a"})
class RecordedLimitsTest {
    private final List<String> recorded;

    RecordedLimitsTest(String commit) throws IOException {
        recorded = Files.readAllLines(Path.of("src/test/resources", commit, "limits.txt"));
    }

    @Test
    void theSameCommandsGiveTheSameBytes() throws IOException {
        assertEquals(recorded, StoredLimits.written());
    }

    @Test
    void theSnapshotIsRestoredWithItsHash() throws IOException {
        final String[] words = recorded.getLast().split(" ", -1);
        final Limits limits = new Limits(StoredLimits.MAX_ACCOUNTS);
        limits.restore(new ByteArrayInputStream(HexFormat.of().parseHex(words[1])));
        assertEquals(List.of(Long.MAX_VALUE, 300L, CopyOnWriteTable.MISSING, 0L),
            List.of(limits.limit(-1), limits.limit(7), limits.limit(8), limits.limit(9)));
        assertEquals(Long.parseLong(words[2]), limits.stateHash());
    }
}
