package io.balsa.mapreduce.data.segment;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.zip.CRC32C;

/** Writes segments, one behind the other. */
public final class SegmentWriter {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int MAX_HEAD = 10;

    private final CRC32C blockCrc = new CRC32C();
    private final CRC32C headsCrc = new CRC32C();
    private byte[] block = new byte[Segment.BLOCK + 256];
    private int used = Segment.BLOCK_HEAD;
    private long start;
    private long written;

    /** Begins a segment at {@code position} of a file that {@link #append} and {@link #finish} are then given. */
    public void begin(long position) {
        start = position;
        written = 0;
        headsCrc.reset();
    }

    public void append(FileChannel file, byte[] key, int keyOffset, int keyLength, byte[] value, int valueOffset,
                       int valueLength)
        throws IOException {
        final long needed = (long) MAX_HEAD + keyLength + valueLength;
        if (used + needed > Segment.BLOCK && used > Segment.BLOCK_HEAD) {
            writeBlock(file);
        }
        if (used + needed > block.length) {
            block = Arrays.copyOf(block, Math.toIntExact(used + needed));
        }
        used = Varint.put(block, used, keyLength);
        used = Varint.put(block, used, valueLength);
        System.arraycopy(key, keyOffset, block, used, keyLength);
        used += keyLength;
        System.arraycopy(value, valueOffset, block, used, valueLength);
        used += valueLength;
    }

    /** Writes what is left, and ends the segment. */
    public Segment finish(FileChannel file) throws IOException {
        if (used > Segment.BLOCK_HEAD) {
            writeBlock(file);
        }
        return written == 0 ? Segment.EMPTY : new Segment(start, written, (int) headsCrc.getValue());
    }

    private void writeBlock(FileChannel file) throws IOException {
        blockCrc.reset();
        blockCrc.update(block, Segment.BLOCK_HEAD, used - Segment.BLOCK_HEAD);
        INT.set(block, 0, used - Segment.BLOCK_HEAD);
        INT.set(block, Integer.BYTES, (int) blockCrc.getValue());
        headsCrc.update(block, 0, Segment.BLOCK_HEAD);
        final ByteBuffer bytes = ByteBuffer.wrap(block, 0, used);
        while (bytes.hasRemaining()) {
            file.write(bytes);
        }
        written += used;
        used = Segment.BLOCK_HEAD;
    }

    /** Forgets a segment that was begun. */
    public void abandon() {
        used = Segment.BLOCK_HEAD;
    }
}
