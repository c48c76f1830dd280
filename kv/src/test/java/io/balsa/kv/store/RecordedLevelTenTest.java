package io.balsa.kv.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.kv.data.KvReply;
import io.balsa.raft.Feed;
import io.balsa.raft.spi.Levels;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Holds the store to the entry and the snapshot that level 10 adds, as version 2.0.0 wrote them. */
class RecordedLevelTenTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final long NOON = 1_800_000_000_000L;
    private static final long HASH = -7_082_094_490_491_662_261L;
    /** A session is named by the index of the entry that opened it. */
    private static final long SESSION = 2;

    private final List<String> recorded = Files.readAllLines(Path.of("src/test/resources/level-10/store.txt"));
    private final KvStateMachine machine = new KvStateMachine();
    private long index = 1;

    RecordedLevelTenTest() throws IOException {
        machine.onLevel(Levels.GAPS);
        new Feed.Time<>(index, 1, NOON, 0, NOON + 7).tell(machine);
        apply(Commands.open());
    }

    private KvReply apply(DirectBuffer entry) {
        return machine.apply(++index, 1, entry, 0, entry.capacity());
    }

    private static DirectBuffer entry(long sequence, Command command) {
        return Commands.execute(SESSION, sequence, 0, command.allowing(1 << 20));
    }

    private static Command call(String... words) {
        return Command.call(Stream.of(words).map(Commands::bytes).toList());
    }

    @Test
    void onlyTheMarkedEntryRefusesADumpThatRedisWouldMisread() {
        final byte[] marked = HEX.parseHex(recorded.getFirst());
        assertArrayEquals(marked, entry(2, call("DUMP", "s").checkingDumps()).byteArray());
        apply(entry(1, call("XADD", "s", "1-1", "a", "x".repeat(16_378))));
        final String refusal = assertInstanceOf(KvReply.Failure.class, apply(new UnsafeBuffer(marked))).line();
        assertTrue(refusal.contains("no dump suits every Redis"), refusal);
        assertInstanceOf(KvReply.Bulk.class, apply(entry(3, call("DUMP", "s"))));
    }

    @Test
    void theSnapshotKeepsTheBoundAndTheLifetime() throws IOException {
        final byte[] snapshot = HEX.parseHex(recorded.getLast());
        apply(entry(1, call("SET", "token", "valid", "PX", "8000")));
        assertArrayEquals(snapshot, StoredCommands.snapshot(machine));
        final KvStateMachine restored = new KvStateMachine();
        restored.restore(new ByteArrayInputStream(snapshot));
        assertEquals(NOON + 7, restored.latestDate());
        assertEquals(machine.wakeAt(), restored.wakeAt());
        assertEquals(HASH, restored.stateHash());
    }
}
