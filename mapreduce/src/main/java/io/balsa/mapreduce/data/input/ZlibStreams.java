package io.balsa.mapreduce.data.input;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipException;

/**
 * Unpacks Hadoop's {@code .deflate} with all zlib streams that were appended to it. The library's own stream ends with
 * the first.
 */
final class ZlibStreams extends InflaterInputStream {
    private static final int BUFFER = 1 << 16;

    ZlibStreams(InputStream packed) {
        super(packed);
        buf = new byte[BUFFER];
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        try {
            int count = super.read(bytes, offset, length);
            while (count < 0 && beginNext()) {
                count = super.read(bytes, offset, length);
            }
            return count;
        } catch (final EOFException e) {
            throw new IOException("it is cut off", e);
        } catch (final ZipException e) {
            throw new IOException("it is damaged, or not all of it is packed with deflate: " + e.getMessage(), e);
        }
    }

    /** Returns false at the end of the file. */
    private boolean beginNext() throws IOException {
        if (!inf.finished()) {
            throw new ZipException("a part asks for a dictionary");
        }
        int left = inf.getRemaining();
        if (left == 0) {
            len = Math.max(0, in.read(buf));
            left = len;
        }
        if (left > 0) {
            inf.reset();
            inf.setInput(buf, len - left, left);
        }
        return left > 0;
    }
}
