package io.balsa.mapreduce.data.input;

import java.io.IOException;
import java.io.InputStream;

/** Reads a file up to the length that it had when its job was submitted, and fails if it ends earlier. */
final class SubmittedBytes extends InputStream {
    private final InputStream in;
    private final long least;
    private final long most;
    private long position;

    /**
     * @param position where in the file {@code in} stands
     * @param least    the length that the file must have
     * @param most     where reading ends
     */
    SubmittedBytes(InputStream in, long position, long least, long most) {
        this.in = in;
        this.position = position;
        this.least = least;
        this.most = most;
    }

    @Override
    public int read() throws IOException {
        final byte[] one = new byte[1];
        return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        final int count = position >= most ? -1 : in.read(bytes, offset, (int) Math.min(length, most - position));
        if (count < 0 && position < least) {
            throw Stamps.changed("truncated");
        }
        position += Math.max(0, count);
        return count;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
