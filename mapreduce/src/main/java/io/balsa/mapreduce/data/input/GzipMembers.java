package io.balsa.mapreduce.data.input;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;

/**
 * Unpacks a gzip file with all members that were appended to it. The library's own stream takes a damaged member for
 * the end of the file; here what is left must be zeros, with which some tools fill their blocks.
 */
final class GzipMembers extends GZIPInputStream {
    private static final int BUFFER = 1 << 16;
    /** Behind the packed bytes of a member: a checksum and a length. */
    private static final int TRAILER = 8;

    private boolean ended;

    GzipMembers(InputStream packed) throws IOException {
        super(new NeverDry(packed), BUFFER);
    }

    /** The library looks for a further member only where bytes are available, which many streams never say. */
    private static final class NeverDry extends FilterInputStream {
        NeverDry(InputStream in) {
            super(in);
        }

        @Override
        public int available() {
            return 1;
        }
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        final int count = super.read(bytes, offset, length);
        if (count < 0 && !ended) {
            ended = true;
            requireNothingLeft();
        }
        return count;
    }

    private void requireNothingLeft() throws IOException {
        for (int i = len - inf.getRemaining() + TRAILER; i < len; i++) {
            requireZero(buf[i]);
        }
        int count = in.read(buf, 0, buf.length);
        // What of the trailer was not in the buffer has been read by now.
        while (count >= 0) {
            for (int i = 0; i < count; i++) {
                requireZero(buf[i]);
            }
            count = in.read(buf, 0, buf.length);
        }
    }

    private static void requireZero(byte left) throws IOException {
        if (left != 0) {
            throw new IOException("it is damaged, or something else was appended to it: what follows a part that is "
                + "whole is not packed with gzip");
        }
    }
}
