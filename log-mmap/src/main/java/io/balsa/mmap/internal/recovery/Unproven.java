package io.balsa.mmap.internal.recovery;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.internal.segment.SegmentView;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Records that were read from the page cache and that the disk may lack. Pages that the kernel failed to write stay in
 * the cache as if they had been written, and every later force leaves them out, also in the next process.
 *
 * @param from where the word before the first of them lies
 * @param end  where the last of them ends, or the file does
 */
record Unproven(Path file, int from, int end) {
    private static final int PAGE = 4096;
    /** Longer than any record with its first page. */
    private static final int STEP = 4 << 20;

    /**
     * Writes them to their places once more, from the beginning of a page on, and forces them. The bytes stay the same,
     * so a crash meanwhile leaves what a crash of the run itself would have left.
     *
     * @return false if the page cache has dropped some since they were read, and the disk never had them
     */
    boolean writeAnew(Disk disk) throws IOException {
        // Freed here: a long log has many files, and the collector may not look at memory outside of the heap in time.
        final ByteBuffer bytes =
            ByteBuffer.allocateDirect(Math.min(STEP, end - from + PAGE)).order(ByteOrder.LITTLE_ENDIAN);
        try (FileChannel channel = disk.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            int word = from;
            while (word < end) {
                final int next = writeStep(channel, bytes, word, disk);
                if (next == word) {
                    return false;
                }
                word = next;
            }
            disk.force(channel, true);
            return true;
        } finally {
            BufferUtil.free(bytes);
        }
    }

    private int writeStep(FileChannel channel, ByteBuffer bytes, int word, Disk disk) throws IOException {
        final int start = word - word % PAGE;
        bytes.clear().limit(Math.min(bytes.capacity(), end - start));
        while (bytes.hasRemaining()) {
            if (disk.read(channel, bytes, start + bytes.position()) < 0) {
                return word;
            }
        }
        final int soundTo = soundTo(bytes, word - start);
        bytes.position(0).limit(Math.min(soundTo, bytes.limit()));
        while (bytes.hasRemaining()) {
            disk.write(channel, bytes, start + bytes.position());
        }
        return start + soundTo;
    }

    /**
     * Walks from word to word as long as whole records follow, and the library's own data.
     *
     * @return where the next word would lie: behind the last bytes, if a file was cut off in front of it
     */
    private static int soundTo(ByteBuffer bytes, int first) {
        final UnsafeBuffer buffer = new UnsafeBuffer(bytes, 0, bytes.limit());
        final ByteBuffer summed = bytes.duplicate();
        final CRC32C crc = new CRC32C();
        int word = first;
        while (word + SegmentView.WORD < buffer.capacity()) {
            final int framed = buffer.getInt(word, ByteOrder.LITTLE_ENDIAN);
            final int payload = word + SegmentView.WORD;
            final int length = framed & SegmentView.LENGTH;
            if (framed <= 0 || length > buffer.capacity() - payload
                || (framed & SegmentView.META_DATA) == 0 && !isRecord(buffer, summed, crc, payload, length)) {
                return word;
            }
            word = payload + length + 3 & ~3;
        }
        return word;
    }

    private static boolean isRecord(UnsafeBuffer buffer, ByteBuffer summed, CRC32C crc, int payload, int framed) {
        return framed >= Records.HEADER && Records.recordLength(buffer, payload) <= framed
            && Records.storedCrc(buffer, payload) == Records.crc(crc, summed, payload,
                (int) Records.recordLength(buffer, payload));
    }
}
