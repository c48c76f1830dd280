package locks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Map;

import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedNode;
import locks.Locks.Acquire;
import org.junit.jupiter.api.Test;

/** Compares the snapshots of {@link Locks} with those that it wrote under Balsa 1.6.0, from a {@code TreePMap}. */
class StoredLocksTest {
    private static final String FORMER_FORM =
        "bf636e6f771903e864656e6473bf6561747469631a0001155864646f6f721905dc64736166651905dcffff";
    private static final String EXACT_FORM =
        "e4bf636e6f771903e864656e6473bf6561747469631a0001155864646f6f721905dc64736166651905dcffff";

    private final Locks locks = new Locks();

    @Test
    void itWritesTheSameBytes() throws IOException {
        acquireThree(locks);
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        TypedNode.stateMachine(locks).freeze().orElseThrow().writeTo(out);
        assertEquals(EXACT_FORM, HexFormat.of().formatHex(out.toByteArray()));
        assertEquals(FORMER_FORM,
            HexFormat.of().formatHex(RecordCodec.of(Locks.State.class).encode(locks.snapshot())));
    }

    @Test
    void itOpensBothForms() throws IOException {
        acquireThree(locks);
        for (final String stored : new String[] {FORMER_FORM, EXACT_FORM}) {
            final Locks restored = new Locks();
            TypedNode.stateMachine(restored).restore(new ByteArrayInputStream(HexFormat.of().parseHex(stored)));
            assertEquals(Map.of("attic", 71_000L, "door", 1_500L, "safe", 1_500L), restored.snapshot().ends());
            assertEquals(1_500, restored.wakeAt());
            assertEquals(locks.stateHash(), restored.stateHash());
        }
    }

    private static void acquireThree(Locks locks) {
        locks.onTime(1, 1_000);
        locks.apply(new Acquire("door", 500));
        locks.apply(new Acquire("attic", 70_000));
        locks.apply(new Acquire("safe", 500));
    }
}
