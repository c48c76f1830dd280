package io.balsa.mmap.internal.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.balsa.mmap.Directories;
import io.balsa.mmap.Directories.Place;
import io.balsa.mmap.LogLines;
import io.balsa.mmap.PlainDisk;
import io.balsa.mmap.Seams;
import io.balsa.mmap.StepDisk;
import io.balsa.mmap.internal.directory.LogLength;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.segment.SegmentView;
import io.balsa.raft.spi.StorageException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A start writes anew what the disk may lack: here the whole log, since nothing is noted of what the disk has. */
@Tag("system")
class UnprovenTest {
    private static final int COUNT = 30;
    /** Of a command whose record ends between two words. */
    private static final int LENGTH = 50_001;

    @TempDir
    private Path temp;
    private Path killed;

    @BeforeEach
    void kill() {
        final Path dir = Directories.formatted(temp.resolve("node"));
        Directories.use(dir, storage -> {
            Directories.appendDurably(storage.log(), 1, COUNT, LENGTH);
            killed = Directories.copy(dir, temp.resolve("killed"));
        });
        Directories.loseNotesOfLength(killed);
    }

    private void assertOpens() {
        Directories.use(killed, storage -> assertEquals(COUNT, Directories.terms(storage.log()).size()));
    }

    @Test
    void itIsSaidOnceAndNotDoneAgain() {
        try (LogLines told = new LogLines(Housekeeping.class)) {
            assertOpens();
            assertEquals(1, told.all().size(), () -> told.all().toString());
            assertTrue(told.all().getFirst().contains(Directories.segments(killed).getFirst().toString()),
                told.all()::getFirst);
            assertOpens();
            assertEquals(1, told.all().size(), () -> told.all().toString());
        }
    }

    @Test
    void aFileMayEndWithTheLastByteOfARecord() throws IOException {
        final Place last = Directories.records(killed).getLast();
        try (FileChannel file = FileChannel.open(last.file(), StandardOpenOption.WRITE)) {
            file.truncate(last.payload() + last.length());
        }
        assertTrue(Files.size(last.file()) % SegmentView.WORD > 0, "between two words");
        assertOpens();
    }

    @Test
    void recordsThatAreSoundAtEverySecondLookEndTheStart() {
        final Set<FileChannel> writable = ConcurrentHashMap.newKeySet();
        final PlainDisk forgetful = new PlainDisk() {
            @Override
            public FileChannel open(Path file, OpenOption... options) throws IOException {
                final FileChannel channel = super.open(file, options);
                if (List.of(options).contains(StandardOpenOption.WRITE)) {
                    writable.add(channel);
                }
                return channel;
            }

            @Override
            public int read(FileChannel channel, ByteBuffer target, long position) throws IOException {
                final int from = target.position();
                final int read = super.read(channel, target, position);
                for (int i = from; i < from + read && writable.contains(channel); i++) {
                    target.put(i, (byte) 0);
                }
                return read;
            }
        };
        final StorageException refused =
            assertThrows(StorageException.class, () -> Seams.open(killed, Directories.SMALL, forgetful));
        assertTrue(refused.getMessage().contains(killed + " ") && refused.getMessage().contains("something else"),
            refused.getMessage());
        assertOpens();
    }

    @Test
    void aStartThatFindsNoSpaceDoesNotLeaveItToTheNext() throws IOException {
        final StepDisk full = new StepDisk();
        full.failNext("create directory run-0000000002");
        assertThrows(StorageException.class, () -> Seams.open(killed, Directories.SMALL, full));
        final int records = Directories.records(killed).size();
        assertEquals(new LogLength.Noted(records, false), LogLength.noted(killed, 2, RealDisk.REAL));
        assertOpens();
    }

    @Test
    void itsMemoryIsGivenBackFileByFile() throws IOException {
        final BufferPoolMXBean direct = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
            .filter(pool -> pool.getName().equals("direct")).findFirst().orElseThrow();
        final Place first = Directories.records(killed).getFirst();
        final Unproven records = new Unproven(first.file(), 0, first.payload() + first.length());
        final long before = direct.getMemoryUsed();
        assertTrue(records.writeAnew(RealDisk.REAL), "written");
        assertTrue(direct.getMemoryUsed() <= before, () -> direct.getMemoryUsed() + " bytes, " + before + " before");
    }
}
