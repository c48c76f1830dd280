package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;

/**
 * Carries the records of an {@code SSLSocket} with few system calls. That class reads the header and the body of each
 * record apart, and writes each record alone. Like it, this one allows a reader beside a writer.
 */
final class RecordSocket extends Socket {
    /** The most plain bytes in one record. */
    static final int RECORD_BYTES = 16 << 10;

    private final byte[] received = new byte[2 * RECORD_BYTES];
    private int position;
    private int limit;
    /** Collects the records during {@link #writeTogether}, and is null otherwise. */
    private ByteArrayOutputStream held;

    /** Tells whether the last read began with the RESP error {@code words}, which a node has sent instead of TLS. */
    boolean hasPlainError(String words) {
        return new String(received, 0, limit, US_ASCII).startsWith("-ERR " + words);
    }

    /**
     * Writes {@code bytes} to {@code tls}, and sends all their records at once. A node would take the first record for
     * a whole batch, and commit it before it reads the rest. No other thread may write meanwhile.
     */
    void writeTogether(OutputStream tls, byte[] bytes) throws IOException {
        final ByteArrayOutputStream records = new ByteArrayOutputStream(bytes.length + bytes.length / 64);
        held = records;
        try {
            tls.write(bytes);
        } finally {
            held = null;
        }
        super.getOutputStream().write(records.toByteArray());
    }

    /** Returns a buffered stream. {@code BufferedInputStream} would ask the kernel how much is available. */
    @Override
    public InputStream getInputStream() throws IOException {
        final InputStream in = super.getInputStream();
        return new InputStream() {
            @Override
            public int read() throws IOException {
                return fill(in) ? received[position++] & 0xFF : -1;
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                if (length > 0 && !fill(in)) {
                    return -1;
                }
                final int count = Math.min(length, limit - position);
                System.arraycopy(received, position, into, offset, count);
                position += count;
                return count;
            }
        };
    }

    /** Blocks until {@code received} has an unread byte. Returns false at the end of input. */
    private boolean fill(InputStream in) throws IOException {
        if (position == limit) {
            final int length = in.read(received);
            if (length < 0) {
                return false;
            }
            position = 0;
            limit = length;
        }
        return true;
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        final OutputStream out = super.getOutputStream();
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                (held == null ? out : held).write(bytes, offset, length);
            }
        };
    }
}
