package io.balsa.kv.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Commands, replies, digests and snapshots as commit f1143fa wrote them. */
class StoredCommandsTest {
    private final List<String> recorded = recorded();

    private static List<String> recorded() {
        try (InputStream lines = StoredCommandsTest.class.getResourceAsStream("/f1143fa/commands.txt")) {
            return new String(lines.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    @DisplayName("commands, snapshots and digests are written as before, byte for byte")
    void theyAreWrittenAsBefore() throws IOException {
        assertEquals(String.join("\n", recorded), String.join("\n", StoredCommands.written()));
    }

    @Test
    @DisplayName("recorded commands have the same replies and lead to the same state as the recorded snapshot")
    void theyAreReadAsBefore() throws IOException {
        final KvStateMachine machine = new KvStateMachine();
        long index = 0;
        for (final String line : recorded.subList(0, recorded.size() - 2)) {
            final String[] words = line.split(" ", 3);
            assertEquals(words[2], StoredCommands.applied(machine, ++index, HexFormat.of().parseHex(words[1])),
                words[0]);
        }
        assertEquals(21, index);
        final byte[] snapshot =
            HexFormat.of().parseHex(recorded.get(recorded.size() - 2).substring("snapshot ".length()));
        final KvStateMachine restored = new KvStateMachine();
        restored.restore(new ByteArrayInputStream(snapshot));
        assertEquals(machine.view(), restored.view());
        assertEquals(machine.stateHash(), restored.stateHash());
        assertArrayEquals(snapshot, StoredCommands.snapshot(restored));
    }
}
