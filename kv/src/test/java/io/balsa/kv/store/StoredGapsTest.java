package io.balsa.kv.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;

import io.balsa.raft.Feed;
import io.balsa.raft.shared.CountsGaps;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.Test;

/** Holds the stored bound of the date, from which a gap is measured, to its recorded form. */
class StoredGapsTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final long NOON = 1_800_000_000_000L;
    private static final String WITHOUT_BOUND = "424b560480a0f1c2b13480a0f1c2b13401010000010000";
    private static final String WITH_BOUND = "424b560587a0f1c2b134" + "0480a0f1c2b13480a0f1c2b13401010000010000";
    private static final long HASH_WITH_BOUND = -175_849_020_078_121_255L;

    private static KvStateMachine toldAt(int level) {
        final KvStateMachine machine = new KvStateMachine();
        machine.onLevel(level);
        new Feed.Time<>(1, 1, NOON, 0, NOON + 7).tell(machine);
        return machine;
    }

    @Test
    void aStoreBelowTheLevelKeepsNoBound() throws IOException {
        assertEquals(WITHOUT_BOUND, snapshotOf(toldAt(Levels.FLOOR)));
        assertEquals(CountsGaps.UNBOUNDED, restored(WITHOUT_BOUND).latestDate());
        assertNotEquals(HASH_WITH_BOUND, restored(WITHOUT_BOUND).stateHash());
    }

    @Test
    void theLogAndTheSnapshotGiveTheRecordedState() throws IOException {
        for (final KvStateMachine machine : new KvStateMachine[] {toldAt(Levels.GAPS), restored(WITH_BOUND)}) {
            assertEquals(WITH_BOUND, snapshotOf(machine));
            assertEquals(NOON + 7, machine.latestDate());
            assertEquals(HASH_WITH_BOUND, machine.stateHash());
        }
    }

    @Test
    void anEntryWithoutABoundDropsTheStoredOne() throws IOException {
        final KvStateMachine machine = toldAt(Levels.GAPS);
        new Feed.Time<>(2, 1, Long.MIN_VALUE, 1, Long.MAX_VALUE).tell(machine);
        assertEquals(CountsGaps.UNBOUNDED, restored(snapshotOf(machine)).latestDate());
    }

    @Test
    void aBoundWithoutADateIsRefused() {
        assertThrows(MalformedStateException.class, () -> restored("424b56" + "0501" + "010000"));
    }

    private static String snapshotOf(KvStateMachine machine) throws IOException {
        final ByteArrayOutputStream written = new ByteArrayOutputStream();
        machine.freeze().orElseThrow().writeTo(written);
        return HEX.formatHex(written.toByteArray());
    }

    private static KvStateMachine restored(String snapshot) throws IOException {
        final KvStateMachine machine = new KvStateMachine();
        machine.restore(new ByteArrayInputStream(HEX.parseHex(snapshot)));
        return machine;
    }
}
