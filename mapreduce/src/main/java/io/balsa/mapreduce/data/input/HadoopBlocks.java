package io.balsa.mapreduce.data.input;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/**
 * Unpacks Hadoop's {@code .snappy} and {@code .lz4}. They have no header and no checksum. Big endian:
 *
 * <pre>
 *  block | length of its text 4 | chunks, until they hold that much text |
 *  chunk | its length 4 | bytes that are packed by themselves |
 * </pre>
 */
final class HadoopBlocks extends InputStream {
    private final Chunks chunks;
    private final Unpacker unpacker;
    /** The text of the present chunk. */
    private InputStream text = InputStream.nullInputStream();
    /** How much text the present block still has. */
    private int owed;

    /** Opens the text of one chunk. */
    @FunctionalInterface
    interface Unpacker {
        InputStream open(InputStream chunk) throws IOException;
    }

    HadoopBlocks(InputStream packed, Unpacker unpacker) {
        chunks = new Chunks(packed);
        this.unpacker = unpacker;
    }

    @Override
    public int read() throws IOException {
        final byte[] one = new byte[1];
        return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        int count = text.read(bytes, offset, length);
        while (count < 0) {
            if (!beginChunk()) {
                return -1;
            }
            count = text.read(bytes, offset, length);
        }
        owed -= count;
        require(owed >= 0);
        return count;
    }

    /** Returns false at the end of the file. */
    private boolean beginChunk() throws IOException {
        require(chunks.left == 0);
        while (owed == 0) {
            if (!chunks.hasByte()) {
                return false;
            }
            owed = chunks.readLength();
        }
        chunks.left = chunks.readLength();
        text = unpacker.open(chunks);
        return true;
    }

    private static void require(boolean isSound) throws IOException {
        if (!isSound) {
            throw new IOException("it is damaged: the length of a block differs from its content");
        }
    }

    @Override
    public void close() throws IOException {
        chunks.in.close();
    }

    /** Gives the bytes of one chunk at a time. It buffers without a lock, since the unpackers read byte by byte. */
    private static final class Chunks extends InputStream {
        private static final int BUFFER = 1 << 16;

        private final InputStream in;
        private final byte[] buffer = new byte[BUFFER];
        private int at;
        private int end;
        /** How many bytes the present chunk still has. */
        private int left;

        Chunks(InputStream in) {
            this.in = in;
        }

        boolean hasByte() throws IOException {
            if (at == end) {
                at = 0;
                end = in.readNBytes(buffer, 0, BUFFER);
            }
            return at < end;
        }

        private void requireByte() throws IOException {
            if (!hasByte()) {
                throw new EOFException("it is cut off");
            }
        }

        int readLength() throws IOException {
            int length = 0;
            for (int i = 0; i < Integer.BYTES; i++) {
                requireByte();
                length = (length << Byte.SIZE) | (buffer[at++] & 0xff);
            }
            require(length >= 0);
            return length;
        }

        @Override
        public int read() throws IOException {
            if (left == 0) {
                return -1;
            }
            requireByte();
            left--;
            return buffer[at++] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (left == 0) {
                return -1;
            }
            requireByte();
            final int count = Math.min(length, Math.min(left, end - at));
            System.arraycopy(buffer, at, bytes, offset, count);
            at += count;
            left -= count;
            return count;
        }
    }
}
