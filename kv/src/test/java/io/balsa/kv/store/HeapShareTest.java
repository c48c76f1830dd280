package io.balsa.kv.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

import io.balsa.harness.Jvm;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.wire.OpCode;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.StorageException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A state stays within its share of the heap, whatever is restored, replaced or written down. */
final class HeapShareTest {
    private static final int KIB = 1 << 10;
    private static final HeapShare SMALL = new HeapShare(60 * KIB, 100 * KIB);

    private final Writer writer = new Writer(new KvStateMachine(Sessions.Bounds.DEFAULT, SMALL));

    /** Executes commands under one session. */
    private static final class Writer {
        private final KvStateMachine machine;
        private final CommandEncoder encoder = new CommandEncoder();
        private final long client;
        private long index;
        private long sequence;

        Writer(KvStateMachine machine) {
            this.machine = machine;
            this.client = ((KvReply.Int) apply(encoder.open())).value();
        }

        KvReply set(String key, int length) {
            return execute(OpCode.SET, key, length);
        }

        private KvReply execute(OpCode op, String key, int length) {
            sequence++;
            final List<byte[]> arguments =
                op == OpCode.DEL ? List.of(bytes(key)) : List.of(bytes(key), new byte[length]);
            return apply(encoder.execute(client, sequence, sequence - 1, new Command(op, arguments)));
        }

        void getUnacknowledged(String key) {
            sequence++;
            apply(encoder.execute(client, sequence, 0, new Command(OpCode.GET, List.of(bytes(key)))));
        }

        private KvReply apply(int length) {
            return machine.apply(++index, 1, encoder.buffer(), 0, length);
        }
    }

    @Test
    void aHeapIsSharedWithAllElseThatANodeNeeds() {
        final long mib = 1 << 20;
        assertEquals(new HeapShare(160 * mib, 208 * mib), HeapShare.of(256 * mib, 256 * mib));
        assertEquals(new HeapShare(138 * mib, 154 * mib), HeapShare.of(256 * mib, 170 * mib), "old objects apart");
        assertEquals(new HeapShare(12 * mib, 16 * mib), HeapShare.of(48 * mib, 32 * mib), "a node takes some itself");
    }

    @Test
    void fewLargeRegionsLimitGrowthAndSnapshotsAsTheSerialCollectorDoes() {
        final long mib = 1 << 20;
        assertEquals(new HeapShare(224 * mib, 312 * mib, 240 * mib), HeapShare.inRegions(384 * mib, 8 * mib));
        assertEquals(new HeapShare(240 * mib, 312 * mib), HeapShare.inRegions(384 * mib, mib), "G1's own size");
        assertEquals(new HeapShare(10_240 * mib, 13_312 * mib), HeapShare.inRegions(16_384 * mib, 8 * mib),
            "G1's own size for that heap");
    }

    @Test
    @Tag("system")
    void theLongestValuesOfAFullStoreUnderTheSerialCollectorFitIntoLargeRegions() throws Exception {
        Jvm.withFlags(FullUnderSerial.class, "-Xmx256m", "-XX:+UseG1GC", "-XX:G1HeapRegionSize=8m").run().expect(0);
    }

    /**
     * Stores as much as that collector admits in 256 MiB, and replaces it all while a snapshot keeps it alive. Then it
     * adds the rest of the 160 MiB that release 1.3.0 admitted in these regions.
     */
    static final class FullUnderSerial {
        private FullUnderSerial() {
        }

        public static void main(String[] args) {
            final Writer full = new Writer(new KvStateMachine(Sessions.Bounds.DEFAULT, HeapShare.ofThisJvm()));
            final int values = 138;
            assertEquals(values, full.machine.share().growth() >> 20);
            IntStream.range(0, values).forEach(i -> full.set("k" + i, 1 << 20));
            final StateMachine.View snapshot = full.machine.freeze().orElseThrow();
            IntStream.range(0, values).forEach(i -> full.set("k" + i, 1 << 20));
            assertFalse(snapshot.canWait());
            IntStream.range(values, 160).forEach(i -> full.set("k" + i, 1 << 20));
            assertEquals(160, full.machine.heapBytes() >> 20);
        }
    }

    @Test
    void theStateSaysWhatItTakesAndWhatItWouldTakeMore() {
        final long empty = writer.machine.heapBytes();
        writer.set("a", 10_000);
        final long full = writer.machine.heapBytes();
        assertTrue(full - empty > 10_000 && full - empty < 10_200, () -> empty + " to " + full);
        assertEquals(0, growth(OpCode.SET, 9_000), "a shorter value");
        assertEquals(1_000, growth(OpCode.SET, 11_000));
        assertEquals(1_000, growth(OpCode.APPEND, 1_000));
        assertEquals(0, Footprint.growth(writer.machine.view(),
            new Command(OpCode.DEL, List.of(bytes("a")))));
        assertEquals(0, Footprint.growth(writer.machine.view(),
            new Command(OpCode.INCRBY, List.of(bytes("a")), 1)));
        writer.execute(OpCode.DEL, "a", 0);
        assertTrue(writer.machine.heapBytes() <= empty + 100, "what is deleted takes nothing");
    }

    @Test
    void aStateThatOutgrowsTheHeapStopsTheNodeBeforeTheJvmMust() {
        for (int i = 0; i < 9; i++) {
            writer.set("k" + i, 10 * KIB);
        }
        assertTrue(assertThrows(OutOfMemoryError.class, () -> writer.set("one more", 10 * KIB)).getMessage()
            .contains("more than the 0 MiB"));
    }

    @Test
    void aSnapshotGivesWayToWhatReplacesItsState() throws IOException {
        for (int i = 0; i < 7; i++) {
            writer.set("k" + i, 10 * KIB);
        }
        final StateMachine.View written = writer.machine.freeze().orElseThrow();
        final long before = writer.machine.heapBytes();
        writer.set("k0", 10 * KIB);
        assertTrue(writer.machine.heapBytes() > before + 10 * KIB, "the old value is kept alive");
        writer.set("k0", 10 * KIB);
        assertTrue(writer.machine.heapBytes() < before + 11 * KIB, "the one in between is not");
        final OutputStream disk = new OutputStream() {
            private int next = 1;

            @Override
            public void write(int part) {
                // Everything is replaced while the first bytes are written.
                while (next < 7) {
                    writer.set("k" + next++, 10 * KIB);
                }
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                write(0);
            }
        };
        assertTrue(assertThrows(StorageException.class, () -> written.writeTo(disk)).getMessage().contains("-Xmx"));
        assertTrue(writer.machine.heapBytes() < before + KIB, "what it kept alive is free");
        writer.machine.freeze().orElseThrow().writeTo(new ByteArrayOutputStream());
    }

    @Test
    void aSnapshotGivesWayToTheMemoryThatClientsHold() {
        writer.set("k", 10 * KIB);
        final StateMachine.View written = writer.machine.freeze().orElseThrow();
        writer.machine.shareHeapWith(() -> 85 * KIB);
        writer.set("k", 10 * KIB);
        assertFalse(written.canWait(), "the node must learn it at once");
        assertThrows(StorageException.class, () -> written.writeTo(OutputStream.nullOutputStream()));
    }

    @Test
    void aSnapshotGivesWayAtItsOwnLimitBelowTheCapacity() {
        final Writer tight =
            new Writer(new KvStateMachine(Sessions.Bounds.DEFAULT, new HeapShare(60 * KIB, 200 * KIB, 70 * KIB)));
        tight.set("k", 40 * KIB);
        final StateMachine.View written = tight.machine.freeze().orElseThrow();
        tight.set("k", 40 * KIB);
        assertThrows(StorageException.class, () -> written.writeTo(OutputStream.nullOutputStream()));
    }

    @Test
    void aSnapshotEndsItsWaitWhileMostOfTheRoomIsLeft() throws IOException {
        for (int i = 0; i < 30; i++) {
            writer.set("k" + i, KIB);
        }
        final StateMachine.View waiting = writer.machine.freeze().orElseThrow();
        final long room = SMALL.growth() - writer.machine.heapBytes();
        int replaced = 0;
        while (replaced < 30 && waiting.canWait()) {
            writer.set("k" + replaced++, KIB);
        }
        assertTrue(replaced > 1, "one small change ends no wait");
        assertTrue(SMALL.growth() - writer.machine.heapBytes() > room * 3 / 4, "replaced: " + replaced);
        waiting.writeTo(OutputStream.nullOutputStream());
    }

    @Test
    void aSnapshotThatIsReleasedUnwrittenTakesNothing() {
        writer.set("k", 10 * KIB);
        final StateMachine.View dropped = writer.machine.freeze().orElseThrow();
        final long before = writer.machine.heapBytes();
        writer.set("k", 10 * KIB);
        dropped.release();
        assertEquals(before, writer.machine.heapBytes());
    }

    @Test
    void aWrittenSnapshotTakesNothingThoughNoCommandFollows() throws IOException {
        writer.set("k", 10 * KIB);
        final StateMachine.View written = writer.machine.freeze().orElseThrow();
        final long before = writer.machine.heapBytes();
        writer.set("k", 10 * KIB);
        assertTrue(writer.machine.heapBytes() > before + 10 * KIB, "the old value is kept alive");
        written.writeTo(OutputStream.nullOutputStream());
        assertEquals(before, writer.machine.heapBytes(), "or growth is refused until something else is executed");
    }

    @Test
    void aSnapshotThatGaveWayBeforeItWasBegunFailsAsALaterOne() {
        for (int i = 0; i < 7; i++) {
            writer.set("k" + i, 10 * KIB);
        }
        final StateMachine.View written = writer.machine.freeze().orElseThrow();
        for (int i = 0; i < 7; i++) {
            writer.set("k" + i, 10 * KIB);
        }
        assertTrue(assertThrows(StorageException.class, () -> written.writeTo(OutputStream.nullOutputStream()),
            "anything else stops the node").getMessage().contains("-Xmx"));
    }

    /** Each is a value that the pairs hold too. All nodes would stop, and again at each start. */
    @Test
    void repliesThatClientsHaveNotAcknowledgedStopNoNode() throws IOException {
        writer.set("k", 10 * KIB);
        for (int i = 0; i < 20; i++) {
            writer.getUnacknowledged("k");
        }
        assertTrue(writer.machine.heapBytes() > SMALL.capacity(), "they count where the state would grow");
        final KvStateMachine restarted = new KvStateMachine(Sessions.Bounds.DEFAULT, SMALL);
        restarted.restore(new ByteArrayInputStream(written(writer.machine)));
        assertEquals(writer.machine.view(), restarted.view());
    }

    @Test
    void aStateIsRestoredWhereThereIsRoomForOneOnly() throws IOException {
        final Writer other = new Writer(new KvStateMachine());
        for (int i = 0; i < 9; i++) {
            writer.set("k" + i, 10 * KIB);
            other.set("o" + i, 10 * KIB);
        }
        writer.machine.restore(new ByteArrayInputStream(written(other.machine)));
        assertEquals(other.machine.view(), writer.machine.view());
        assertArrayEquals(written(other.machine), written(writer.machine));

        other.set("o9", 1 << 20);
        final byte[] tooLarge = written(other.machine);
        assertThrows(OutOfMemoryError.class, () -> writer.machine.restore(new ByteArrayInputStream(tooLarge)));
        assertSame(KvView.REPLACED, writer.machine.view(), "nothing is read from half a state");
    }

    private long growth(OpCode op, int length) {
        return Footprint.growth(writer.machine.view(),
            new Command(op, List.of(bytes("a"), new byte[length])));
    }

    private static byte[] written(KvStateMachine machine) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.freeze().orElseThrow().writeTo(bytes);
        return bytes.toByteArray();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
