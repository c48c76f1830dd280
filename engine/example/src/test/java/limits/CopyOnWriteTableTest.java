package limits;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;

import com.sun.management.ThreadMXBean;
import io.balsa.raft.spi.StateMachine.View;
import org.agrona.collections.Hashing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Checks that a view never changes, and that its bytes depend only on the entries. */
class CopyOnWriteTableTest {
    /** These keys crowd into two maps, so they collide, and writes meet the map that a view's writer is in. */
    private static final long[] KEYS =
        LongStream.iterate(0, key -> key + 1).filter(key -> CopyOnWriteTable.indexOf(key) < 2).limit(500).toArray();

    private final CopyOnWriteTable table = fill(new CopyOnWriteTable(), 1);

    @Test
    void aViewOutlastsWritesAndASecondFreezeWhileItIsWritten() throws IOException {
        assertArrayEquals(bytesOfAll(1), writtenAround(table.freeze(), () -> {
            table.remove(KEYS[KEYS.length - 1]);
            final View second = fill(table, 2).freeze();
            assertArrayEquals(bytesOfAll(2), writtenAround(second, () -> fill(table, 3)));
        }));
        assertArrayEquals(bytesOfAll(3), written(table.freeze()));
    }

    @Test
    void aViewOutlastsARestoreWhileItIsWritten() throws IOException {
        assertArrayEquals(bytesOfAll(1), writtenAround(table.freeze(), () -> {
            table.restore(input(bytesOfAll(2)));
            assertEquals(2, table.get(KEYS[0]));
            fill(table, 3);
        }));
        assertArrayEquals(bytesOfAll(3), written(table.freeze()));
    }

    @Test
    void twoWritersIterateTheMapsThatTheLoopCopies() throws Exception {
        try (ExecutorService writers = Executors.newFixedThreadPool(2)) {
            for (int value = 1; value <= 200; value++) {
                final View first = table.freeze();
                final View second = table.freeze();
                final Future<byte[]> one = writers.submit(() -> written(first));
                final Future<byte[]> other = writers.submit(() -> written(second));
                fill(table, value + 1);
                assertArrayEquals(bytesOfAll(value), one.get());
                assertArrayEquals(one.get(), other.get());
            }
        }
    }

    @Test
    void equalEntriesGiveEqualBytesAndHashesWhateverTheirHistory() throws IOException {
        final CopyOnWriteTable direct = new CopyOnWriteTable();
        for (int i = 49; i >= 0; i--) {
            direct.put(KEYS[i], 2);
        }
        fill(table, 2);
        Arrays.stream(KEYS).skip(50).forEach(table::remove); // its maps stay large
        assertArrayEquals(written(direct.freeze()), written(table.freeze()));
        assertEquals(direct.hash(), table.hash());

        table.put(KEYS[0], 1);
        table.put(KEYS[1], 3);
        assertNotEquals(direct.hash(), table.hash(), "only the sum of the values is equal");
    }

    @Test
    void regularKeysSpreadOverTheMapsAndOverTheSlotsOfEach() {
        for (final long step : new long[] {1, 1000, 4096, 1L << 32}) {
            final long[] keys = LongStream.range(0, 1 << 20).map(i -> i * step)
                .filter(key -> CopyOnWriteTable.indexOf(key) == 0).toArray();
            assertEquals(256, keys.length, 64, "keys in one map, at a step of " + step);
            final long slots = Arrays.stream(keys).map(key -> Hashing.evenHash(key, 1023)).distinct().count();
            assertTrue(slots > keys.length * 2 / 3, keys.length + " keys share " + slots + " slots");
        }
    }

    @Test
    void aWriterAllocatesLessThanAByteForAnEntry() throws IOException {
        final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        written(table.freeze()); // loads the classes
        LongStream.range(0, 1_000_000).forEach(key -> table.put(key, key));
        final long before = threads.getCurrentThreadAllocatedBytes();
        table.freeze().writeTo(OutputStream.nullOutputStream());
        final long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(allocated < table.size(), allocated + " bytes");
    }

    @Test
    void aSecondTableCanFollowInTheSameSnapshot() throws IOException {
        final ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        snapshot.write(bytesOfAll(2));
        snapshot.write(bytesOfAll(3));
        final DataInputStream in = input(snapshot.toByteArray());
        final CopyOnWriteTable second = new CopyOnWriteTable();
        table.restore(in);
        second.restore(in);
        assertArrayEquals(bytesOfAll(2), written(table.freeze()));
        assertArrayEquals(bytesOfAll(3), written(second.freeze()));
        assertEquals(-1, in.read());
    }

    @Test
    void aSnapshotOfAnotherFormatIsRefused() throws IOException {
        final byte[] state = bytesOfAll(1);
        state[3] = 2;
        assertEquals("the snapshot has the unknown format 2; run the release that wrote it",
            assertThrows(IOException.class, () -> table.restore(input(state))).getMessage());
    }

    private static DataInputStream input(byte[] bytes) {
        return new DataInputStream(new ByteArrayInputStream(bytes));
    }

    private static CopyOnWriteTable fill(CopyOnWriteTable target, long value) {
        Arrays.stream(KEYS).forEach(key -> target.put(key, value));
        return target;
    }

    private static byte[] bytesOfAll(long value) throws IOException {
        return written(fill(new CopyOnWriteTable(), value).freeze());
    }

    private static byte[] written(View view) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        view.writeTo(bytes);
        return bytes.toByteArray();
    }

    /** Writes a view, and runs {@code meanwhile} when the writer is a few entries into the first map. */
    private static byte[] writtenAround(View view, Executable meanwhile) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        view.writeTo(new FilterOutputStream(bytes) {
            @Override
            public void write(int oneByte) {
                if (bytes.size() == 100) {
                    assertDoesNotThrow(meanwhile);
                }
                bytes.write(oneByte);
            }
        });
        return bytes.toByteArray();
    }
}
