package io.balsa.mapreduce.data.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Ends a file of segments with an index, so that one checksum vouches for all of them and a reader needs one entry.
 * <pre>
 *   file:   segment ...  entry ...
 *   entry:  position (8 bytes)  bytes (8)  crc (4)  check (4)                      big-endian
 * </pre>
 * The file's checksum is the CRC32C of all entries without their checks. A check is the CRC32C of that checksum, the
 * entry's number and its other fields, so it fits only this place in this file.
 */
public final class SegmentIndex {
    private static final int FIELDS = 2 * Long.BYTES + Integer.BYTES;
    private static final int ENTRY = FIELDS + Integer.BYTES;

    private SegmentIndex() {
    }

    /** Writes the index where the channel stands, and returns the file's checksum. */
    public static int append(FileChannel file, List<Segment> segments) throws IOException {
        final ByteBuffer index = ByteBuffer.allocate(Math.multiplyExact(segments.size(), ENTRY));
        final CRC32C all = new CRC32C();
        for (final Segment segment : segments) {
            all.update(index.putLong(segment.position()).putLong(segment.bytes()).putInt(segment.crc()).array(),
                index.position() - FIELDS, FIELDS);
            index.putInt(0);
        }
        final int checksum = (int) all.getValue();
        for (int number = 0; number < segments.size(); number++) {
            index.putInt(number * ENTRY + FIELDS, check(checksum, number, index.array(), number * ENTRY));
        }
        index.flip();
        while (index.hasRemaining()) {
            file.write(index);
        }
        return checksum;
    }

    /**
     * Returns where a segment lies.
     *
     * @param bytes the length of all segments, behind which the index begins
     * @throws DamagedRunException if the file is missing, or differs from the one with this checksum
     */
    public static Segment find(Path path, long bytes, int checksum, int number) throws IOException {
        final ByteBuffer entry = read(path, bytes + (long) number * ENTRY, ENTRY);
        if (entry.getInt(FIELDS) != check(checksum, number, entry.array(), entry.arrayOffset())) {
            throw new DamagedRunException(path + " has another index than was written");
        }
        return new Segment(entry.getLong(), entry.getLong(), entry.getInt());
    }

    /**
     * Reads a part of a file.
     *
     * @throws DamagedRunException if the file is missing or ends before
     */
    public static ByteBuffer read(Path path, long position, int length) throws IOException {
        final ByteBuffer part = ByteBuffer.allocate(length);
        try (FileChannel file = open(path)) {
            while (part.hasRemaining()) {
                if (readAt(path, file, part, position + part.position()) < 0) {
                    throw new DamagedRunException(path + " has fewer bytes than it had");
                }
            }
        }
        return part.flip();
    }

    private static FileChannel open(Path path) throws IOException {
        try {
            return FileChannel.open(path, StandardOpenOption.READ);
        } catch (final IOException e) {
            throw DamagedRunException.ifDamage(path + " cannot be opened", e);
        }
    }

    /** Reads as {@link FileChannel#read(ByteBuffer, long)} does, and reports a device's error as damage. */
    static int readAt(Path path, FileChannel file, ByteBuffer into, long position) throws IOException {
        try {
            return file.read(into, position);
        } catch (final IOException e) {
            throw DamagedRunException.ifDamage(path + " cannot be read", e);
        }
    }

    private static int check(int checksum, int number, byte[] entries, int offset) {
        final CRC32C check = new CRC32C();
        check.update(ByteBuffer.allocate(2 * Integer.BYTES).putInt(checksum).putInt(number).flip());
        check.update(entries, offset, FIELDS);
        return (int) check.getValue();
    }
}
