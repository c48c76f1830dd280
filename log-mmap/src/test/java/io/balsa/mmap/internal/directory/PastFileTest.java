package io.balsa.mmap.internal.directory;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;

import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.raft.spi.StorageException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PastFileTest {
    private static final long STORE = 7;
    private static final byte[] RECORD = {1, 2, 3};
    private static final byte[] NOTHING = {};

    @TempDir
    private Path dir;

    private PastFile open(long bootCounter) {
        return PastFile.open(dir, STORE, bootCounter, RealDisk.REAL);
    }

    @Test
    void eachRunPassesTheRecordOnToTheNext() {
        assertArrayEquals(NOTHING, open(1).record());
        open(2).keep(new byte[100]);
        open(3).keep(RECORD);
        assertArrayEquals(RECORD, open(4).record());
        assertArrayEquals(RECORD, open(5).record());
    }

    @Test
    void aStartThatFailsBeforeItRaisesTheBootCounterLosesNothing() {
        open(1).keep(RECORD);
        open(2);
        assertArrayEquals(RECORD, open(2).record());
    }

    @Test
    void aRunOfTheLastReleaseInBetweenVoidsIt() {
        open(1).keep(RECORD);
        assertArrayEquals(NOTHING, open(3).record());
    }

    @Test
    void theRecordOfAnotherStoreIsIgnored() {
        open(1).keep(RECORD);
        assertArrayEquals(NOTHING, PastFile.open(dir, STORE + 1, 2, RealDisk.REAL).record());
    }

    @Test
    void aTornFileIsIgnored() throws IOException {
        open(1).keep(RECORD);
        final Path file = dir.resolve(".past");
        final byte[] whole = Files.readAllBytes(file);
        assertEquals("000000000000000700000000000000010003010203",
            HexFormat.of().formatHex(whole, 0, whole.length - 4));
        for (int at = 0; at < whole.length; at++) {
            Files.write(file, Arrays.copyOf(whole, at));
            assertArrayEquals(NOTHING, open(2).record());
            final byte[] flipped = whole.clone();
            flipped[at] ^= (byte) 0x80;
            Files.write(file, flipped);
            assertArrayEquals(NOTHING, open(2).record());
        }
    }

    @Test
    void noBytesDeleteTheFile() {
        open(1).keep(RECORD);
        open(2).keep(NOTHING);
        assertFalse(Files.exists(dir.resolve(".past")));
    }

    @Test
    void aFileThatCannotBeUsedStopsNoStart() throws IOException {
        Files.createDirectory(dir.resolve(".past"));
        final PastFile file = open(1);
        assertArrayEquals(NOTHING, file.record());
        assertThrows(StorageException.class, () -> file.keep(RECORD));
    }
}
