package exchange;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import exchange.Tally.Add;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.testkit.Simulation;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Test;

/** Compares {@link LargeTally} and its views with a persistent map that gets the same commands. */
class LargeTallyTest {
    private final LargeTally tally = new LargeTally();
    private final HashedTally model = new HashedTally();

    @Test
    void anEmptyStateHasAHash() {
        assertEquals(1, tally.stateHash());
        assertEquals(1, model.stateHash());
    }

    @Test
    void everyLongIsALegalSum() {
        for (final long sum : List.of(0L, -1L, Long.MIN_VALUE, Long.MAX_VALUE)) {
            assertNull(tally.sum("n" + sum));
            add("n" + sum, sum);
            tally.restore(tally.snapshot());
            assertEquals(sum, tally.sum("n" + sum));
            assertHolds(model.snapshot(), tally.snapshot());
            add("n" + sum, 1);
            assertEquals(model.stateHash(), tally.stateHash());
        }
    }

    @Test
    void aViewOutlastsCommandsASecondSnapshotAndARestore() {
        addToNames(5_000);
        final Map<String, Long> first = tally.snapshot();
        final Map<String, Long> expectedFirst = model.snapshot();
        addToNames(10_000);
        final Map<String, Long> second = tally.snapshot();
        final Map<String, Long> expectedSecond = model.snapshot();
        addToNames(1_000); // some parts are copied, and the rest is still shared

        model.restore(model.snapshot().minus("n1"));
        tally.restore(model.snapshot());
        addToNames(15_000);

        assertHolds(expectedFirst, first);
        assertHolds(expectedSecond, second);
        assertHolds(model.snapshot(), tally.snapshot());
        assertEquals(model.stateHash(), tally.stateHash());
    }

    @Test
    void aPartIsCopiedAndGrowsBetweenTwoOfItsEntries() {
        addToNames(100);
        IntStream.range(0, 50).forEach(number -> add(colliding(number), number));
        final Map<String, Long> expected = model.snapshot();
        final Map<String, Long> seen = new HashMap<>();
        for (final Map.Entry<String, Long> entry : tally.snapshot().entrySet()) {
            assertNull(seen.put(entry.getKey(), entry.getValue()));
            if (entry.getKey().equals(colliding(10))) {
                IntStream.range(0, 200).forEach(number -> add(colliding(number), 1));
                addToNames(200);
            }
        }
        assertEquals(expected, seen);
        assertHolds(model.snapshot(), tally.snapshot());
    }

    @Test
    void twoThreadsIterateOverAPartWhileCommandsCopyIt() {
        IntStream.range(0, 100).forEach(number -> add(colliding(number), number));
        final Map<String, Long> expected = model.snapshot();
        final Map<String, Long> view = tally.snapshot();
        final CompletableFuture<Void> writer =
            CompletableFuture.runAsync(() -> IntStream.range(0, 50).forEach(round -> assertHolds(expected, view)));
        for (int number = 75; number < 125; number++) {
            add(colliding(number), 1);
            assertHolds(model.snapshot(), tally.snapshot());
        }
        writer.join();
    }

    @Test
    void aViewRefusesChanges() {
        add("ada", 5);
        final Map<String, Long> view = tally.snapshot();
        assertThrows(UnsupportedOperationException.class, () -> view.put("ada", 6L));
        assertThrows(UnsupportedOperationException.class, () -> view.replaceAll((name, sum) -> 6L));
        assertThrows(UnsupportedOperationException.class, view::clear);
    }

    @Test
    void equalStatesGiveEqualBytesWhateverTheirHistory() throws IOException {
        final LargeTally backwards = new LargeTally();
        for (int number = 0; number < 100; number++) {
            add(colliding(number), number);
            backwards.apply(new Add(colliding(99 - number), 99 - number));
        }
        assertArrayEquals(bytesOf(tally), bytesOf(backwards));
    }

    @Test
    void membersAgreeUnderCrashesAndPartitions() {
        final Codec<Add> codec = RecordCodec.of(Add.class);
        Simulation.of(() -> TypedNode.stateMachine(new LargeTally()),
            (random, number, maxLength) -> codec.encode(new Add("n" + random.nextInt(200), random.nextLong())))
            .withSessions(Codec.LONG).run(1);
    }

    private void add(String name, long amount) {
        final Add add = new Add(name, amount);
        assertEquals(model.apply(add), tally.apply(add));
    }

    private void addToNames(int count) {
        IntStream.range(0, count).forEach(number -> add("n" + number, number));
    }

    /** Returns one of 256 names that share a part, since "Aa" and "BB" have the same hash code. */
    private static String colliding(int number) {
        return Integer.toBinaryString(256 + number).replace("0", "Aa").replace("1", "BB");
    }

    private static void assertHolds(Map<String, Long> expected, Map<String, Long> view) {
        assertEquals(expected, view, "by look-up");
        assertEquals(expected, new HashMap<>(view), "by iteration");
    }

    private static byte[] bytesOf(LargeTally machine) throws IOException {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        TypedNode.stateMachine(machine).freeze().orElseThrow().writeTo(out);
        return out.toByteArray();
    }
}
