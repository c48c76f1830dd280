package io.balsa.mmap.internal.writer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.balsa.mmap.PlainDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a failing disk costs no file descriptor. */
final class SegmentByCallsTest {
    /** Opens channels whose {@code close} throws. A channel closes the stream that it came from. */
    private static final class FailingDisk extends PlainDisk {
        private final List<FileChannel> opened = new ArrayList<>();

        @Override
        public FileChannel open(Path file, OpenOption... options) throws IOException {
            opened.add(new FileOutputStream(file.toFile()) {
                @Override
                public void close() throws IOException {
                    super.close();
                    throw new IOException("Input/output error");
                }
            }.getChannel());
            return opened.getLast();
        }
    }

    @Test
    void bothChannelsAreClosedThoughTheFirstFails(@TempDir Path dir) throws IOException {
        final FailingDisk disk = new FailingDisk();
        final SegmentByCalls segment = new SegmentByCalls(disk, null, null);
        segment.begin(dir.resolve("segment"), 0, 0);
        assertThrows(IOException.class, segment::close);
        assertEquals(List.of(false, false), disk.opened.stream().map(FileChannel::isOpen).toList());
    }
}
